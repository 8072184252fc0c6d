import { type ControlMessage, controlMessage } from '../../events/control/control-message.ts';
import { controlStep } from '../../shared/dispatch/control-step.ts';
import { modeTraits } from '../../shared/model/run/mode.ts';
import type { Log } from '../../shared/ports/log.ts';
import type { Ports } from '../../shared/runtime/ports.ts';
import { isCommandId } from '../../shared/table/keys.ts';
import { controlBackoff, queueJob, type Requeue } from '../runtime/queue-job.ts';

/** Processes each control message with its own set of ports. */
export const controlJob = (open: () => Promise<Ports>, requeue: Requeue, log: () => Log) =>
  queueJob({
    message: controlMessage,
    open,
    log,
    requeue,
    work: controlStep,
    claimDelay: controlBackoff,
    failureDelay,
    isSwept,
  });

/** A local command waits for its run, and a CI job's count of receives ends with it. Its ten receives take a minute. */
const failureDelay = ({ mode }: Ports, receives: number): number | undefined =>
  modeTraits[mode].hasTimers ? undefined : receives;

/** A CLI command is left out, because its caller stops waiting and it must not take effect hours later. A step stores a task token before it asks GitHub. */
const isSwept = (message: ControlMessage): boolean => 'run' in message && !isCommandId(message.run);
