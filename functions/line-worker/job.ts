import { lineMessage } from '../../events/line-message.ts';
import type { Log } from '../../shared/ports/log.ts';
import { workLine } from '../../shared/run/work-line.ts';
import type { WorkerPorts } from '../../shared/run/world.ts';
import { queueJob, type Requeue } from '../queue-job.ts';

/** Processes each line message with its own set of ports. */
export const lineJob = (open: () => Promise<WorkerPorts>, handBack: Requeue, log: () => Log) =>
  queueJob({ message: lineMessage, open, log, handBack, work: workLine });
