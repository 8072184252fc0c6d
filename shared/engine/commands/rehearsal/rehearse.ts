/**
 * Plans a command line, and rehearses its pending migrations (P20). Each delivery takes one step, from what the line's item holds:
 *
 *     no record ──find the source──▶ record ──create──▶ logins ──job──▶ result ──remove the copy──▶ the line's plan
 */

import { RetryLater } from '../../../errors/error.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import { sha256 } from '../../../json/sha256.ts';
import { commandJobOf, commandSettingsOf } from '../../../model/kinds/command.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import type { CommandJobRecord } from '../../../model/run/lines/command-job.ts';
import type { JobOutcome, LineResult, Requeue } from '../../../model/run/lines/line-result.ts';
import {
  type AllowedRehearsal,
  type NoRehearsal,
  noRehearsal,
  type RehearsalRecord,
  rehearsalOf,
} from '../../../model/run/lines/rehearsal.ts';
import type { PendingMigrations } from '../../../model/schema/forecast.ts';
import { newerOpenRun } from '../../../store/runs/open-runs.ts';
import { claimLine, readRunLine, saveLine } from '../../../store/runs/run-store.ts';
import { listed } from '../../../text/quoted.ts';
import { emptyResult } from '../../values/job-outcomes.ts';
import { type CommandEvaluation, evaluateCommand } from '../evaluate.ts';
import { pendingMigrations } from '../forecast.ts';
import { planEvaluated } from '../plan.ts';
import type { RehearsalContext } from './context.ts';
import { advanceCopy, askProvider, removeCopy } from './copy.ts';
import { limitOf, runOnCopy } from './job.ts';
import { judgeRehearsal, type Verdict, withVerdict, withWarnings } from './outcome.ts';
import { findSource } from './source.ts';

interface Task {
  readonly settings: AllowedRehearsal;
  readonly command: CommandLine;
  readonly planned: LineResult;
  /** Undefined if the line has stopped being due during its rehearsal. */
  readonly pending: PendingMigrations | undefined;
  readonly inputs: string;
}

export async function planAndRehearse(job: RehearsalContext): Promise<JobOutcome> {
  const evaluation = await evaluateCommand(job);
  const outcome = await planEvaluated(job, evaluation);
  const settings = commandSettingsOf(job.line.spec)?.rehearsal;
  if (!settings || 'later' in outcome) return outcome;
  const { line } = job;
  const planned = outcome.result;
  const pending = planned.status === 'run' ? pendingMigrations(job, evaluation) : undefined;
  const inputs = digestOf(evaluation, pending);
  if (!rehearsalOf(line)) {
    if (!pending) return outcome;
    const earlier = line.rehearsal?.inputs === inputs ? line.rehearsal.forecast : undefined;
    if (earlier) return { result: withVerdict(job, planned, pending, { is: 'passed', forecast: earlier }) };
    if (settings.is === 'impossible') return { result: withVerdict(job, planned, pending, settings) };
  }
  const task = { settings: settings as AllowedRehearsal, command: evaluation.command, planned, pending, inputs };
  const stepped = await underClaim(job, (claimed) => step(claimed, task));
  return 'later' in stepped ? stepped : { ...outcome, result: stepped };
}

const digestOf = ({ inputs, last }: CommandEvaluation, pending: PendingMigrations | undefined): string =>
  sha256(
    canonicalJson([
      inputs.definition,
      inputs.tree ?? inputs.commit,
      inputs.env,
      last?.run ?? '',
      pending?.migrations ?? '',
    ]),
  );

const claimPollSeconds = 5;

/** Unlike other planning, a rehearsal writes to a provider. The last step keeps its claim, so that no duplicate makes another copy. */
async function underClaim(
  job: RehearsalContext,
  work: (claimed: RehearsalContext) => Promise<Requeue | LineResult>,
): Promise<Requeue | LineResult> {
  const { ports, run, line } = job;
  // mutation-point: rehearsal.claim
  const claim = await claimLine(ports, line);
  if (claim === 'moved' || 'live' in claim) return { later: claimPollSeconds };
  const release = () => saveLine(ports, claim.claimed, { until: 0 });
  try {
    // The line may have been read while the last holder was still writing to it.
    const current = await readRunLine(ports.table, run.id, line.spec.id);
    if (current?.attempt !== claim.claimed.attempt) return { later: claimPollSeconds };
    const outcome = await work({ ...job, line: current });
    if ('later' in outcome) await release();
    return outcome;
  } catch (error) {
    await release();
    throw error;
  }
}

async function step(job: RehearsalContext, task: Task): Promise<Requeue | LineResult> {
  const ending = await whyEnds(job, task);
  const record = rehearsalOf(job.line) ?? ending ?? (await askProvider(job, () => recordCopy(job, task)));
  if ('later' in record) return record;
  if ('why' in record) return resultOf(job, task, record);
  const ended =
    record.takenAt === undefined
      ? (ending ?? (await askProvider(job, () => prepareCopy(job, task, record))))
      : await runOnCopy(job, task.command, record, ending !== undefined);
  if ('later' in ended) return ended;
  // mutation-point: rehearsal.remove-copy
  const warnings = await removeCopy(job, record);
  const verdict =
    ended.is === 'ended' ? (ending ?? judgeRehearsal(job, task.pending as PendingMigrations, record, ended)) : ended;
  if (verdict.is === 'passed') await saveRecord(job, { ...record, forecast: verdict.forecast });
  return withWarnings(resultOf(job, task, verdict, ended.is === 'ended' ? ended.stored : {}), warnings);
}

const resultOf = (
  job: RehearsalContext,
  { planned, pending }: Task,
  verdict: Verdict,
  stored: CommandJobRecord = {},
): LineResult =>
  job.run.progress.stopping
    ? { ...emptyResult, status: 'skipped' }
    : pending
      ? withVerdict(job, planned, pending, verdict, stored.toolOutput)
      : planned;

/** Why no copy is made, or its job is stopped. */
async function whyEnds({ ports, run }: RehearsalContext, { pending }: Task): Promise<NoRehearsal | undefined> {
  if (run.progress.stopping || !pending) return noRehearsal('the line will not run');
  return (await newerOpenRun(ports, run)) && noRehearsal('a newer run has taken this one’s place');
}

/** Covers the wait for the copy, and for a free build. */
const lifetimeMarginMs = 2 * 3_600_000;

/** The record comes first, so that whoever continues after a crash removes the copy. */
async function recordCopy(job: RehearsalContext, task: Task): Promise<RehearsalRecord | NoRehearsal> {
  if (job.pending.length > 0)
    return noRehearsal(
      `${listed(job.pending)} will be known only after the approval`,
      'Release the lines that it comes from first, to have later migrations rehearsed.',
    );
  const source = await findSource(job, task.command, task.settings.accounts);
  if (source.is === 'impossible') return source;
  const before = await findEarlierLine(job, task.settings, source.id);
  if (before !== undefined)
    return noRehearsal(
      `a copy would lack the pending migrations of line ${before}, which runs first`,
      'To have both rehearsed, run them in one line, or release their migrations one after the other.',
    );
  const expiresAt = job.ports.clock.now() + limitOf(job).timeLimitMs + lifetimeMarginMs;
  const record = { round: job.line.round, inputs: task.inputs, account: source.account, source: source.id, expiresAt };
  await saveRecord(job, record);
  return record;
}

/** A line that this one depends on, and that has pending migrations for what may be the same database. */
async function findEarlierLine(
  { ports, run }: RehearsalContext,
  { follows }: AllowedRehearsal,
  source: string,
): Promise<string | undefined> {
  for (const id of follows) {
    const other = await readRunLine(ports.table, run.id, id);
    if (commandJobOf(other?.result)?.forecast && (other?.rehearsal?.source ?? source) === source) return id;
  }
  return undefined;
}

async function prepareCopy(job: RehearsalContext, task: Task, record: RehearsalRecord): Promise<Requeue | NoRehearsal> {
  const source = await findSource(job, task.command, [record.account]);
  const copy = source.is === 'found' ? await advanceCopy(job, record, source) : source;
  if (!('takenAt' in copy)) return copy;
  await saveRecord(job, { ...record, ...copy });
  return { later: 1 };
}

async function saveRecord({ ports, line }: RehearsalContext, rehearsal: RehearsalRecord): Promise<void> {
  if (!(await saveLine(ports, line, { rehearsal }))) throw new RetryLater(`line ${line.spec.id} was claimed again`, 1);
}
