/** Records what a line's job waits for: a tool's lock, another job or memory. The terminal reads the record, and a control step copies it to the check. */

import type { ToolRecord } from '../../../model/iac/tool-record.ts';
import type { ToolFailure } from '../../../model/iac/tool-work.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import { modeOf } from '../../../model/run/mode.ts';
import { all, equal, lacks } from '../../../ports/table.ts';
import { queueStep } from '../../../store/runs/phase.ts';
import { logEvent } from '../../../store/runs/run-log.ts';
import { lineKey } from '../../../table/keys.ts';
import { write } from '../../../table/write.ts';
import { foreignText } from '../../../text/quoted.ts';
import type { StackContext } from './job.ts';

type Waiting = Pick<RunLine, 'round' | 'phase' | 'spec' | 'lockWait'>;

/**
 * Records a new holder.
 * @param attempt the job that found the lock taken.
 * @param ahead the run that is applying the stack, if any.
 */
export async function noteLockWait(
  job: StackContext,
  line: Waiting,
  attempt: ToolRecord,
  { lock }: ToolFailure,
  ahead: string | undefined,
): Promise<void> {
  const { ports, run } = job;
  const holder = ahead === undefined ? ports.redactor.mask(lockText(lock)) : aheadText(ahead);
  // A worker may have crashed between saving the record and queuing the message.
  if (line.lockWait?.holder === holder)
    return line.lockWait.token === attempt.token ? queueStep(ports, run) : undefined;
  await logEvent(ports, run, 'stack locked', { detail: `${line.spec.id}: ${holder}` });
  await save(job, line, { holder, token: attempt.token, attemptMs: ports.clock.now() - attempt.started });
}

/** Records why a job is not started yet. */
export async function noteHeldBack(job: StackContext, line: Waiting, holder: string): Promise<void> {
  if (line.lockWait?.holder !== holder) await save(job, line, { holder });
}

export async function noteMemoryWait(job: StackContext, line: Waiting, holder: string): Promise<void> {
  if (line.lockWait?.holder !== holder) await save(job, line, { holder, forMemory: true });
}

/** A job does not report that it got the lock. Assume so once it has run much longer than the refused attempt did. */
export async function endLockWaitIfRunning(job: StackContext, line: Waiting, attempt: ToolRecord): Promise<void> {
  const refusedAfter = line.lockWait?.attemptMs;
  if (refusedAfter === undefined || job.ports.clock.now() - attempt.started > 2 * refusedAfter + 10_000)
    await endLockWait(job, line);
}

export async function endLockWait(job: StackContext, line: Waiting): Promise<void> {
  if (line.lockWait?.holder !== undefined) await save(job, line, {});
}

async function save(
  { ports, run }: StackContext,
  { round, phase, spec }: Waiting,
  lockWait: NonNullable<RunLine['lockWait']>,
): Promise<void> {
  await write(
    ports,
    lineKey(run.id, spec.id),
    { set: { lockWait } },
    all(equal('round', round), equal('phase', phase), lacks('result')),
  );
  if (modeOf(ports).publishes) await queueStep(ports, run);
}

/** Leaves out the lock's id, which is good only for forcing the lock. */
const aheadText = (run: string): string => `run ${run.slice(0, 12)} is still applying, and holds the state lock`;

/** Describes the holder of the state lock, as reported by the tool. */
export function lockText(lock: ToolFailure['lock']): string {
  const { who, since, operation, id } = lock ?? {};
  const by = who === undefined ? 'another process' : who;
  const more = [
    since === undefined ? '' : ` since ${since}`,
    operation === undefined ? '' : `, for ${operation}`,
    id === undefined ? '' : ` (${id})`,
  ];
  return foreignText(`the state lock is held by ${by}${more.join('')}`);
}
