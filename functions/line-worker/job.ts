import { lineMessage } from '../../events/line-message.ts';
import { workLine } from '../../shared/dispatch/work-line.ts';
import type { Log } from '../../shared/ports/log.ts';
import type { WorkerPorts } from '../../shared/runtime/ports.ts';
import { queueJob, type Requeue } from '../runtime/queue-job.ts';

/** Processes each line message with its own set of ports. */
export const lineJob = (open: () => Promise<WorkerPorts>, requeue: Requeue, log: () => Log) =>
  queueJob({ message: lineMessage, open, log, requeue, work: workLine });
