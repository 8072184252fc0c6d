import { z } from 'zod';
import { controlMessage } from '../../events/control/control-message.ts';
import { lineMessage } from '../../events/line-message.ts';
import { handleDeadLine, handleDeadStep } from '../../shared/dispatch/dead-letter.ts';
import type { Log } from '../../shared/ports/log.ts';
import type { BasePorts, WorkerPorts } from '../../shared/runtime/ports.ts';
import { queueJob, type Requeue } from '../runtime/queue-job.ts';

export const deadLetterJob = (
  open: () => BasePorts & Pick<WorkerPorts, 'redactor'>,
  requeue: Requeue,
  log: () => Log,
) =>
  queueJob({
    message: z.union([lineMessage, controlMessage]),
    open,
    log,
    requeue,
    work: async (ports, message) =>
      'line' in message ? handleDeadLine(ports, message) : handleDeadStep(ports, message),
  });
