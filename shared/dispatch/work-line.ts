import { controlFormat } from '../../events/control/control-format.ts';
import type { LineMessage } from '../../events/line-message.ts';
import { together } from '../async/together.ts';
import { withoutSecretNames } from '../engine/inspect/effects.ts';
import { runLineJob } from '../engine/jobs/line-jobs.ts';
import { decryptLineOutputs, encryptOutputs } from '../engine/values/encrypted-outputs.ts';
import { emptyResult } from '../engine/values/job-outcomes.ts';
import { decryptRunSecrets, type RunSecrets } from '../engine/values/run-secrets.ts';
import { advised } from '../errors/advice.ts';
import { isPermanent, requestOf } from '../errors/details.ts';
import { hasCode, problemOf, RetryLater } from '../errors/error.ts';
import { definedFields } from '../json/defined-fields.ts';
import { busySeconds, deferIfPaused, runsTool } from '../lifecycle/control/busy-provider.ts';
import type { Scalar } from '../model/config/plan.ts';
import { isPlanning } from '../model/phase/phase.ts';
import type { JobOutcome, LineResult, Requeue } from '../model/run/lines/line-result.ts';
import { usesToolJob } from '../model/run/lines/line-spec.ts';
import type { RunLine } from '../model/run/lines/run-line.ts';
import { appliesPlan } from '../model/run/purpose/purpose.ts';
import type { Run } from '../model/run/run.ts';
import { ResponseLost } from '../ports/table.ts';
import { maskedResult } from '../reporting/report/mask-lines.ts';
import { maskProblem } from '../runtime/line-call.ts';
import type { BasePorts, Ports, WorkerPorts } from '../runtime/ports.ts';
import { overdueLine } from '../runtime/wait-limits.ts';
import { ParentBusy } from '../store/lease/parent-lock.ts';
import { LedgerConflict } from '../store/ledger/ledger-line.ts';
import { limitDeployWait } from '../store/runs/deploy-wait.ts';
import type { DetailPorts } from '../store/runs/lines/detail.ts';
import { detachResult, withApproved } from '../store/runs/lines/line-detail.ts';
import { completeLine, isReplacedPoll, queuePoll } from '../store/runs/phase.ts';
import {
  claimLine,
  readIntactLine,
  readIntactRun,
  readRunLine,
  saveLine,
  savePlannedLine,
} from '../store/runs/run-store.ts';
import { isToolRunning } from '../store/tool-jobs/running-tool.ts';
import { secondsUntil } from '../time/timestamps.ts';
import { failedResult, failedStatus, stopIfFailed } from './failed-line.ts';
import { withParentHint } from './parent-hint.ts';
import { readForLine } from './read-for-line.ts';
import { withSetupHints } from './setup-hints.ts';
import { withSimulatorHint } from './simulator-hint.ts';

/** The longest requeue delay in seconds: a third of the lease duration, capped at the SQS maximum. */
const longestDelay = ({ timing }: Pick<Ports, 'timing'>, { settings: { leaseTtlMs = timing.leaseTtl } }: Run): number =>
  Math.min(900, Math.floor(leaseTtlMs / 3000));

/**
 * Runs one line job (P1). Drops messages of another round or phase, and only repeats the completion step for a finished line. Reads the run
 * after claiming the line, so an earlier stop is always seen.
 * @throws RetryLater if the message must be redelivered.
 */
export async function workLine(ports: WorkerPorts, message: LineMessage): Promise<void> {
  try {
    await deliverLine(ports, message);
  } catch (error) {
    const { run, line, group } = message;
    if (!hasCode(error, 'RECEIPT_CORRUPT') || (await readIntactLine(ports.table, run, line))) throw error;
    const current = await readIntactRun(ports.table, run);
    if (!current || !isSameWork(current, message)) return;
    // No redelivery can heal the line's own item, and it can take no result. The controller fails the run.
    ports.log.error('a job failed permanently', { run, line, code: 'RECEIPT_CORRUPT', why: problemOf(error).message });
    await ports.queues.control({ format: controlFormat.wake, run, group });
  }
}

async function deliverLine(base: WorkerPorts, message: LineMessage): Promise<void> {
  const ports = { ...base, sensitiveOutputs: new Map<string, Scalar>() };
  const line = await readRunLine(ports.table, message.run, message.line);
  if (!line || !isSameWork(line, message) || isReplacedPoll(line, message)) return;
  const claimed = line.result || isPlanning(line) ? line : await claim(ports, line, message);
  if (!claimed) return;
  const [run, table] = await together([readIntactRun(ports.table, message.run), readForLine(ports, claimed)]);
  // mutation-point: line.phase-started
  if (!run || !isSameWork(run, message)) return;
  // mutation-point: line.repeat-tail
  if (claimed.result) return stopAndComplete(ports, run, claimed, claimed.result);
  const outcome = await workOrReleaseClaim({ ...ports, table }, run, claimed);
  if ('later' in outcome) return requeue(ports, run, claimed, outcome);
  if (await waitsBesideDamage(ports, run, claimed, outcome.result))
    return requeue(ports, run, claimed, { later: Math.min(toolPollSeconds, longestDelay(ports, run)) });
  await finish(ports, run, claimed, outcome);
}

const toolPollSeconds = 10;

/** A damaged item fails a line only once its tool has ended. Otherwise the tool would go on after the run has ended. */
const waitsBesideDamage = async (
  ports: WorkerPorts,
  run: Run,
  { spec }: RunLine,
  { problem }: LineResult,
): Promise<boolean> =>
  problem?.code === 'RECEIPT_CORRUPT' &&
  usesToolJob(spec) &&
  !isPlanning(run) &&
  (await isToolRunning(ports, run, spec.id));

// mutation-point: line.same-phase
const isSameWork = (at: { round: number; phase: string }, message: LineMessage): boolean =>
  at.round === message.round && at.phase === message.phase;

/** After this long, a line's next poll is soon enough for whatever a wake was meant to tell it. In ms. */
const longWaitMs = 60_000;
const claimPollSeconds = 5;

/** Returns the claimed or already finished line, or undefined if it is now in another round or phase, or was queued again. */
async function claim(ports: BasePorts, line: RunLine, message: LineMessage): Promise<RunLine | undefined> {
  const outcome = await claimLine(ports, line);
  if (outcome === 'moved') {
    const now = await readRunLine(ports.table, line.run, line.spec.id);
    return now?.result && now.round === line.round && now.phase === line.phase ? now : undefined;
  }
  if ('live' in outcome && line.poll !== undefined && ports.clock.now() - (line.deferredSince ?? 0) > longWaitMs) {
    // A new message has no deliveries that count towards a dead letter. The holder's next poll replaces it (P9).
    const poll = Math.max(line.poll, message.poll ?? 0);
    return void (await ports.queues.lines([{ ...message, format: 2, poll }], claimPollSeconds));
  }
  // mutation-point: line.retry-if-claimed
  if ('live' in outcome)
    throw new RetryLater(
      `line ${line.spec.id} is claimed by another worker`,
      (outcome.live - ports.clock.now()) / 1000 + 1,
      'claimed',
    );
  return outcome.claimed;
}

async function stopAndComplete(
  ports: Pick<Ports, 'table' | 'queues' | 'ids' | 'log'>,
  run: Run,
  line: RunLine,
  result: LineResult,
): Promise<void> {
  await stopIfFailed(ports, run, line.spec.id, result);
  await completeLine(ports, run, line);
}

/** Releases the claim before a retry, so the next delivery need not wait for it to expire. */
async function workOrReleaseClaim(ports: WorkerPorts, run: Run, line: RunLine): Promise<StorableOutcome> {
  try {
    return await work(ports, run, line);
  } catch (error) {
    if (error instanceof RetryLater && !isPlanning(run)) await saveLine(ports, line, { until: 0 });
    throw error;
  }
}

/** A job outcome with its sensitive outputs encrypted. */
type StorableOutcome =
  Exclude<JobOutcome, { result: LineResult }> | { readonly result: LineResult; readonly sealed?: string };

async function work(ports: WorkerPorts, run: Run, line: RunLine): Promise<StorableOutcome> {
  try {
    const held = await deferIfPaused(ports, run, line);
    if (held) return held;
    const secrets = await decryptRunSecrets(ports, run);
    const outcome = await runLineJob(ports, run, await withApproved(ports, line), secrets).catch((error: unknown) =>
      outcomeOfError(ports, run, line, error),
    );
    return 'later' in outcome
      ? outcome
      : { result: outcome.result, ...encryptedOutputsOf(ports, secrets, line, outcome.secret) };
  } catch (error) {
    return outcomeOfError(ports, run, line, error);
  }
}

/** Converts an error to a failed result or a requeue. @throws RetryLater for conflicts and store errors. */
function outcomeOfError(
  ports: Pick<Ports, 'redactor' | 'clock' | 'log'>,
  run: Run,
  line: RunLine,
  error: unknown,
): JobOutcome {
  if (error instanceof RetryLater) throw error;
  if (error instanceof ParentBusy) return parentBusy(ports, run, line, error);
  if (error instanceof LedgerConflict) throw new RetryLater(error.message, 1);
  if (error instanceof ResponseLost) throw new RetryLater(error.message, 1, 'unavailable');
  const problem = maskProblem(ports, problemOf(error));
  if (isPermanent(problem))
    ports.log.error('a job failed permanently', {
      run: run.id,
      line: line.spec.id,
      code: problem.code,
      why: problem.message,
    });
  else if (problem.code === 'STORE_UNREACHABLE') throw new RetryLater(problem.message, 2, 'unavailable');
  if (problem.code === 'PROVIDER_AGAIN') {
    const { at, busy } = requestOf(problem);
    return {
      later: at === undefined ? 5 : secondsUntil(at, ports.clock.now()),
      ...(busy && { busy: problem.message }),
    };
  }
  if (problem.code === 'INTERNAL')
    ports.log.error('a job failed unexpectedly', { run: run.id, line: line.spec.id, problem });
  return { result: failedResult(run, line, problem) };
}

/** Polling of a parent lock. The limit (ms) is far longer than one attempt holds the lock. */
const lockPollSeconds = 2;
const longestWaitForParent = 10 * 60_000;

/** Requeues the line while another line holds its parent lock, up to the limit. */
function parentBusy(ports: Pick<Ports, 'clock'>, run: Run, line: RunLine, { holder }: ParentBusy): JobOutcome {
  const since = line.pollingSince ?? ports.clock.now();
  if (ports.clock.now() - since <= longestWaitForParent) return { later: lockPollSeconds, pollingSince: since };
  const message = `Line ${line.spec.id} waited ${longestWaitForParent / 60_000} minutes for the lock on its parent object, last held by ${holder}.`;
  return { result: { ...emptyResult, status: failedStatus(run), problem: { code: 'LOCK_HELD', message } } };
}

/**
 * Requeues the job with a delay and releases its claim. A pause longer than a third of the lease ends an apply's round (P3). Plans, rollbacks
 * and removals cannot resume, so they wait across several messages, up to their deadline.
 */
async function requeue(
  ports: BasePorts & DetailPorts & Pick<Ports, 'redactor' | 'registry' | 'mode'>,
  run: Run,
  line: RunLine,
  outcome: Requeue,
): Promise<void> {
  const now = ports.clock.now();
  // A wait for memory ends with the jobs ahead, which have their own limits. The line's time begins after it.
  const deferredSince = line.lockWait?.forMemory ? now : (line.deferredSince ?? now);
  const waited = now - deferredSince;
  const waitsFor = runsTool(ports, line) ? 'tool' : 'provider';
  const requested = outcome.busy ? busySeconds(run.id, line.spec.id, waited) : Math.max(1, outcome.later);
  const seconds = Math.min(requested, longestDelay(ports, run));
  const isLongPause = requested > seconds && !outcome.busy;
  if (isLongPause && (isResumable(run) || overdueLine(line.spec.id, waitsFor, waited + (requested - 1) * 1000)))
    return finish(ports, run, line, { result: longPauseResult(ports, run, requested) });
  const overdue = overdueLine(line.spec.id, waitsFor, waited, outcome.busy);
  if (overdue)
    return finish(ports, run, line, {
      result: { ...failedResult(run, line, overdue), ...definedFields({ notes: outcome.notes, next: outcome.next }) },
    });
  // Time lost to a busy provider does not count towards the shorter limit of a poll.
  const pollingSince = outcome.busy && line.pollingSince !== undefined ? now : outcome.pollingSince;
  const polling = pollingSince === undefined ? {} : { pollingSince };
  const times = {
    deferredSince,
    ...(isLongPause && (line.notBefore ?? 0) <= now ? { notBefore: now + requested * 1000 } : {}),
  };
  // The message comes first: after a crash, a saved number without its message would end the only chain.
  let poll: number;
  try {
    poll = await queuePoll(ports, run, line, seconds);
  } catch (error) {
    const problem = maskProblem(ports, problemOf(error));
    if (isPermanent(problem)) return finish(ports, run, line, { result: failedResult(run, line, problem) });
    await saveWait(ports, line, { ...times, ...polling });
    throw error;
  }
  await saveWait(ports, line, { ...times, ...polling, poll });
}

/** Also gives up the claim, which a planning job does not hold. */
function saveWait(
  ports: BasePorts,
  line: RunLine,
  wait: Pick<RunLine, 'deferredSince' | 'notBefore' | 'pollingSince' | 'poll'>,
): Promise<boolean> {
  const { pollingSince: _polling, ...planned } = wait;
  return isPlanning(line) ? savePlannedLine(ports, line, planned) : saveLine(ports, line, { ...wait, until: 0 });
}

const isResumable = (run: Run): boolean => run.phase === 'applying' && appliesPlan(run.kind);

/** An apply pauses and resumes later. Other work fails. */
function longPauseResult(ports: Pick<Ports, 'clock'>, run: Run, seconds: number): LineResult {
  if (isResumable(run))
    return { ...emptyResult, status: 'waiting', waitingFor: 'provider', resumeAt: ports.clock.now() + seconds * 1000 };
  const message = `The provider asks for a pause of ${seconds} s, which ends after the line's deadline.`;
  return {
    ...emptyResult,
    status: failedStatus(run),
    problem: { code: 'PROVIDER_AGAIN', message, ...advised({ verb: 'retry', run: run.id, when: 'After the pause' }) },
  };
}

/** Saves the result, stops the run on failure, then completes the line. After a crash, redelivery repeats the last two steps. */
async function finish(
  ports: BasePorts & DetailPorts & Pick<Ports, 'redactor' | 'simulated' | 'mode'>,
  run: Run,
  line: RunLine,
  outcome: { result: LineResult; sealed?: string },
): Promise<void> {
  const advised = await withParentHint(ports, run, line.spec, outcome.result);
  const explained = ports.simulated
    ? withSimulatorHint(line.spec, advised)
    : withSetupHints(ports, run, line.spec, advised);
  const result = masked(ports, limitDeployWait(run, explained, ports.clock.now()));
  const change = { ...outcome, result: await detachResult(ports, line, result) };
  const saved = isPlanning(run) ? await savePlannedLine(ports, line, change) : await saveLine(ports, line, change);
  if (!saved && !isPlanning(run)) return;
  await stopAndComplete(ports, run, line, result);
}

/**
 * Encrypts every sensitive output the job saw, even on failure, so other jobs can mask them. Keeps earlier outputs, since one-time outputs
 * cannot be read again.
 */
function encryptedOutputsOf(
  ports: Pick<Ports, 'redactor' | 'sensitiveOutputs'>,
  secrets: RunSecrets,
  line: RunLine,
  needed: Extract<JobOutcome, { result: LineResult }>['secret'],
): { sealed?: string } {
  const sensitive = Object.fromEntries(ports.sensitiveOutputs ?? []);
  if (needed === undefined && Object.keys(sensitive).length === 0) return {};
  return {
    sealed: encryptOutputs(
      secrets.ofOutputs,
      line.run,
      line.spec.id,
      needed ?? { ...decryptLineOutputs(ports, secrets, line), ...sensitive },
    ),
  };
}

/** Masks a result for storage and drops effects whose names contain a secret. Sensitive outputs were already removed. */
function masked(ports: Pick<Ports, 'redactor'>, result: LineResult): LineResult {
  const { effects, unchangedEffects } = result;
  const named = {
    ...(effects ? { effects: withoutSecretNames(ports, effects) } : {}),
    ...(unchangedEffects ? { unchangedEffects: withoutSecretNames(ports, unchangedEffects) } : {}),
  };
  return { ...maskedResult(ports, result), ...named };
}
