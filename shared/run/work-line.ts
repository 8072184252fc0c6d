import type { LineMessage } from '../../events/line-message.ts';
import { applyPhaseLine } from '../engine/apply-job.ts';
import { withoutSecretNames } from '../engine/effects.ts';
import { isStack, maskProblem } from '../engine/line-call.ts';
import { planPhaseLine } from '../engine/plan-job.ts';
import { planRemovalLine } from '../engine/plan-removal.ts';
import { openSecrets, type RunSecrets } from '../engine/run-secrets.ts';
import { scanPhaseLine } from '../engine/scan-line.ts';
import { openSealed, sealOutputs } from '../engine/sealed-outputs.ts';
import { applyStackLine } from '../engine/stack-apply.ts';
import { hasBegunTool } from '../engine/stack-run.ts';
import { undoPhaseLine } from '../engine/undo-job.ts';
import { isPermanent, type Problem, problemOf } from '../errors/error.ts';
import { ParentBusy } from '../lease/parent-lock.ts';
import { LedgerMoved } from '../ledger/ledger-line.ts';
import type { Scalar } from '../plan/types.ts';
import { AnswerLost } from '../ports/table.ts';
import { redeployFailed } from '../redeploys/redeploy-failed.ts';
import { redeployLine } from '../redeploys/redeploy-job.ts';
import { redeployRestored } from '../restore/redeploy.ts';
import { Again } from './again.ts';
import { busySeconds, heldBack, runsTool } from './busy-provider.ts';
import { isCancelled } from './cancel.ts';
import { limitDeployWait } from './deploy-wait.ts';
import type { JobAnswer, LineResult, Requeue, Run, RunLine } from './items.ts';
import { maskedResult } from './masked-result.ts';
import { queueLines, tail } from './phase.ts';
import { isRemoval, type LineStatus } from './report.ts';
import { claimLine, readRun, readRunLine, saveLine, savePlannedLine } from './run-store.ts';
import { stopIfFailed } from './stop.ts';
import { overdueLine } from './wait-limits.ts';
import type { World } from './world.ts';

/** The longest requeue delay in seconds: a third of the lease duration, capped at the SQS maximum. */
const longestDelay = ({ timing }: World, { leaseTtlMs = timing.leaseTtl }: Run): number => Math.min(900, Math.floor(leaseTtlMs / 3000));

/**
 * Runs one line job (P1). Drops messages of another round or phase, and only repeats the completion step for a finished line. Reads the run
 * after claiming the line, so an earlier stop is always seen.
 * @throws RetryLater if the message must be redelivered.
 */
export async function workLine(base: World, message: LineMessage): Promise<void> {
  const world = { ...base, seen: new Map<string, Scalar>() };
  const line = await readRunLine(world.table, message.run, message.line);
  if (!line || !isSameWork(line, message)) return;
  const claimed = line.result || line.phase === 'planning' ? line : await claim(world, line);
  const run = await readRun(world.table, message.run);
  // mutation-point: line.phase-started
  if (!claimed || !run || !isSameWork(run, message)) return;
  // mutation-point: line.repeat-tail
  if (claimed.result) return repeatTail(world, run, claimed, claimed.result);
  const answer = await workOrFree(world, run, claimed);
  if ('later' in answer) return putOff(world, run, claimed, answer);
  await finish(world, run, claimed, answer);
}

// mutation-point: line.same-phase
const isSameWork = (at: { round: number; phase: string }, message: LineMessage): boolean => at.round === message.round && at.phase === message.phase;

/** Returns the claimed or already finished line, or undefined if it is now in another round or phase. */
async function claim(world: World, line: RunLine): Promise<RunLine | undefined> {
  const answer = await claimLine(world, line);
  if (answer === 'moved') {
    const now = await readRunLine(world.table, line.run, line.spec.id);
    return now?.result && now.round === line.round && now.phase === line.phase ? now : undefined;
  }
  // mutation-point: line.retry-if-claimed
  if ('live' in answer) throw new Again(`line ${line.spec.id} is claimed by another worker`, (answer.live - world.clock.now()) / 1000 + 1, 'claimed');
  return answer.claimed;
}

async function repeatTail(world: World, run: Run, line: RunLine, result: LineResult): Promise<void> {
  await stopIfFailed(world, run, line.spec.id, result);
  await tail(world, run, line);
}

/** Releases the claim before a retry, so the next delivery need not wait for it to expire. */
async function workOrFree(world: World, run: Run, line: RunLine): Promise<SealedAnswer> {
  try {
    return await work(world, run, line);
  } catch (error) {
    if (error instanceof Again && run.phase !== 'planning') await saveLine(world, line, { until: 0 });
    throw error;
  }
}

/** A job outcome with its sensitive outputs encrypted. */
type SealedAnswer = Exclude<JobAnswer, { result: LineResult }> | { readonly result: LineResult; readonly sealed?: string };

async function work(world: World, run: Run, line: RunLine): Promise<SealedAnswer> {
  try {
    const held = await heldBack(world, run, line);
    if (held) return held;
    const secrets = await openSecrets(world, run);
    const answer = await jobOf(world, run, line)(world, run, line, secrets).catch((error: unknown) => failed(world, run, line, error));
    return 'later' in answer ? answer : { result: answer.result, ...sealedOf(world, secrets, line, answer.secret) };
  } catch (error) {
    return failed(world, run, line, error);
  }
}

function jobOf(base: World, run: Run, line: RunLine): (world: World, run: Run, line: RunLine, secrets: RunSecrets) => Promise<JobAnswer> {
  if (run.phase === 'planning') return isRemoval(run.kind) ? planRemovalLine : run.kind === 'drift' ? scanPhaseLine : planPhaseLine;
  // Cancelling stops a removal but never a rollback (P1).
  if (run.phase === 'applying' && isRemoval(run.kind) && isCancelled(run)) return stopRemoval;
  if (line.spec.redeploy?.afterRestore) return redeployRestored;
  if (run.phase === 'rolling-back' || isRemoval(run.kind)) return undoPhaseLine;
  if (line.spec.redeploy) return redeployLine;
  return isStack(base, line.spec) ? applyStackLine : applyPhaseLine;
}

/** Skips the line, unless it has a tool job that must be stopped and recorded. */
async function stopRemoval(world: World, run: Run, line: RunLine, secrets: RunSecrets): Promise<JobAnswer> {
  if (line.spec.stack && (await hasBegunTool(world, run, line))) return undoPhaseLine(world, run, line, secrets);
  return { result: { ...nothing, status: 'skipped' } };
}

/** Converts an error to a failed result or a requeue. @throws RetryLater for conflicts and store errors. */
function failed(world: World, run: Run, line: RunLine, error: unknown): JobAnswer {
  if (error instanceof Again) throw error;
  if (error instanceof ParentBusy) return parentBusy(world, run, line, error);
  if (error instanceof LedgerMoved) throw new Again(error.message, 1);
  if (error instanceof AnswerLost) throw new Again(error.message, 1, 'unavailable');
  const problem = maskProblem(world, problemOf(error));
  if (isPermanent(problem)) world.log.error('a job failed permanently', { run: run.id, line: line.spec.id, code: problem.code, why: problem.message });
  else if (problem.code === 'STORE_UNREACHABLE') throw new Again(problem.message, 2, 'unavailable');
  if (problem.code === 'PROVIDER_AGAIN') return { later: secondsUntil(world, problem), ...(problem.details?.['busy'] ? { busy: problem.message } : {}) };
  if (problem.code === 'INTERNAL') world.log.error('a job failed unexpectedly', { run: run.id, line: line.spec.id, problem });
  return { result: failedResult(run, line, problem) };
}

const failedResult = (run: Run, { spec }: RunLine, problem: Problem): LineResult =>
  spec.redeploy ? redeployFailed(spec, problem.message) : { ...nothing, status: failedStatus(run), problem };

/** Polling of a parent lock. The limit (ms) is far longer than one attempt holds the lock. */
const betweenLooks = 2;
const longestWaitForParent = 10 * 60_000;

/** Requeues the line while another line holds its parent lock, up to the limit. */
function parentBusy(world: World, run: Run, line: RunLine, { holder }: ParentBusy): JobAnswer {
  const since = line.pollingSince ?? world.clock.now();
  if (world.clock.now() - since <= longestWaitForParent) return { later: betweenLooks, pollingSince: since };
  const message = `Line ${line.spec.id} waited ${longestWaitForParent / 60_000} minutes for the lock on its parent object, last held by ${holder}.`;
  return { result: { ...nothing, status: failedStatus(run), problem: { code: 'LOCK_HELD', message } } };
}

/** The provider's requested retry delay. */
function secondsUntil(world: World, problem: Problem): number {
  const at = problem.details?.['at'];
  return typeof at === 'number' ? Math.ceil((at - world.clock.now()) / 1000) : 5;
}

const nothing = { changes: [], outputs: {} } as const;

function failedStatus(run: Run): LineStatus {
  if (run.phase === 'planning') return 'error';
  if (run.phase === 'rolling-back') return 'rollback_failed';
  return isRemoval(run.kind) ? 'destroy_failed' : 'failed';
}

/**
 * Requeues the job with a delay and releases its claim. A pause longer than a third of the lease ends an apply's round (P3). Plans, rollbacks
 * and removals cannot resume, so they wait across several messages, up to their deadline.
 */
async function putOff(world: World, run: Run, line: RunLine, answer: Requeue): Promise<void> {
  const now = world.clock.now();
  const deferredSince = line.deferredSince ?? now;
  const waited = now - deferredSince;
  const waitsFor = runsTool(world, line) ? 'tool' : 'provider';
  const asked = answer.busy ? busySeconds(run.id, line.spec.id, waited) : Math.max(1, answer.later);
  const seconds = Math.min(asked, longestDelay(world, run));
  const isLongPause = asked > seconds && !answer.busy;
  if (isLongPause && (isResumable(run) || overdueLine(line.spec.id, waitsFor, waited + (asked - 1) * 1000)))
    return finish(world, run, line, { result: notNow(world, run, asked) });
  const overdue = overdueLine(line.spec.id, waitsFor, waited, answer.busy);
  if (overdue) return finish(world, run, line, { result: { ...failedResult(run, line, overdue), ...(answer.notes ? { notes: answer.notes } : {}) } });
  // Time lost to a busy provider does not count towards the shorter limit of a poll.
  const pollingSince = answer.busy && line.pollingSince !== undefined ? now : answer.pollingSince;
  const polling = pollingSince === undefined ? {} : { pollingSince };
  const times = { deferredSince, ...(isLongPause && (line.notBefore ?? 0) <= now ? { notBefore: now + asked * 1000 } : {}) };
  // A planning job holds no claim to give up, and writes only to start its deadline or a pause.
  if (run.phase === 'planning' && (line.deferredSince === undefined || 'notBefore' in times)) await savePlannedLine(world, line, times);
  if (run.phase !== 'planning' && !(await saveLine(world, line, { until: 0, ...times, ...polling }))) return;
  try {
    await queueLines(world, run, [line.spec.id], seconds);
  } catch (error) {
    const problem = maskProblem(world, problemOf(error));
    if (!isPermanent(problem)) throw error;
    await finish(world, run, line, { result: failedResult(run, line, problem) });
  }
}

const isResumable = (run: Run): boolean => run.phase === 'applying' && run.kind === 'apply';

/** An apply pauses and resumes later. Other work fails. */
function notNow(world: World, run: Run, seconds: number): LineResult {
  if (isResumable(run)) return { ...nothing, status: 'waiting', waitingFor: 'provider', resumeAt: world.clock.now() + seconds * 1000 };
  const message = `The provider asks for a pause of ${seconds} s, which ends after the line's deadline.`;
  return { ...nothing, status: failedStatus(run), problem: { code: 'PROVIDER_AGAIN', message, hint: 'Run `lockkeeper retry` after the pause.' } };
}

/** Saves the result, stops the run on failure, then completes the line. After a crash, redelivery repeats the last two steps. */
async function finish(world: World, run: Run, line: RunLine, answer: { result: LineResult; sealed?: string }): Promise<void> {
  const result = masked(world, limitDeployWait(run, answer.result, world.clock.now()));
  const change = { ...answer, result };
  const saved = run.phase === 'planning' ? await savePlannedLine(world, line, change) : await saveLine(world, line, change);
  if (!saved && run.phase !== 'planning') return;
  await repeatTail(world, run, line, result);
}

/**
 * Encrypts every sensitive output the job saw, even on failure, so other jobs can mask them. Keeps earlier outputs, since one-time outputs
 * cannot be read again.
 */
function sealedOf(world: World, secrets: RunSecrets, line: RunLine, needed: Extract<JobAnswer, { result: LineResult }>['secret']): { sealed?: string } {
  const seen = Object.fromEntries(world.seen ?? []);
  if (needed === undefined && Object.keys(seen).length === 0) return {};
  return { sealed: sealOutputs(secrets.ofOutputs, line.run, line.spec.id, needed ?? { ...openSealed(world, secrets, line), ...seen }) };
}

/** Masks a result for storage and drops effects whose names contain a secret. Sensitive outputs were already removed. */
function masked(world: World, result: LineResult): LineResult {
  const { effects, seen } = result;
  const named = {
    ...(effects ? { effects: withoutSecretNames(world, effects) } : {}),
    ...(seen ? { seen: withoutSecretNames(world, seen) } : {}),
  };
  return { ...maskedResult(world, result), ...named };
}
