import { holdFailedCheck } from '../../approvals/gate/automatic-holds.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { distinctConcerns } from '../../model/promotion/concern.ts';
import { type Candidate, isHeld, type PlannedSoak, type Stop } from '../../model/promotion/promotion.ts';
import { purposeIf } from '../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readStage, type Stage, updateStage } from '../../store/promotion/stage.ts';
import { wakeStage } from './advance.ts';
import { beginSoak, completeSoak, ledgerDigest, stopCandidate } from './candidate.ts';

/** A finalized round. `receipt` is its object key. */
interface Result {
  readonly run: Run;
  readonly report: RunReport;
  readonly receipt: string;
  readonly ledger: readonly LedgerLine[];
}

/** Records what a round in an upstream environment means for its candidate. Call under the lease. Idempotent. */
export async function recordStageResult(ports: Ports, result: Result): Promise<void> {
  const { soak, verifies } = result.run.settings.promotion ?? {};
  const hasVerdict = ['complete', 'failed'].includes(result.report.status);
  await holdDownstream(ports, result);
  await updateStage(ports, result.run, (stage) => {
    if (verifies !== undefined) return afterVerification(stage, result);
    return soak && hasVerdict ? afterApply(stage, result, soak) : afterOtherWrite(stage, result);
  });
  // Any other run wakes the stage when it has ended.
  if (!result.run.settings.promotion) await wakeStage(ports, result.run);
}

/** Comes before the stage's change, after which another commit can be promoted. */
async function holdDownstream(ports: Ports, result: Result): Promise<void> {
  const { run, report } = result;
  if (report.status !== 'failed') return;
  const { soak } = run.settings.promotion ?? {};
  const failed = failedChecks(result, soak?.lines ?? (await readStage(ports.table, run)).candidate?.lines ?? []);
  // mutation-point: gate.hold-failed-check
  if (failed.length > 0) await holdFailedCheck(ports, run, failed, soak?.for ?? []);
}

const failedChecks = ({ report }: Result, checks: readonly string[]): string[] =>
  checks.filter((id) => report.lines.some((line) => line.id === id && line.status === 'failed'));

/** What the run knew, what an earlier attempt with the same commit found, and its own failed checks. */
function concernsAfter(
  result: Result,
  before: Candidate | undefined,
  checks: readonly string[],
): Pick<Candidate, 'concerns'> {
  const { environment, commit, settings } = result.run;
  const lines = failedChecks(result, checks);
  const concerns = distinctConcerns([
    ...((before?.commit === commit && before.concerns) || []).filter(
      ({ is }) => is !== 'never-tip' || settings.promotion?.verifies,
    ),
    ...(settings.promotion?.concerns ?? []),
    ...(lines.length > 0 ? [{ is: 'failed-check', environment, lines } as const] : []),
  ]);
  return concerns.length > 0 ? { concerns } : {};
}

function afterApply(stage: Stage, result: Result, soak: PlannedSoak): Partial<Stage> | undefined {
  const { run, report, receipt } = result;
  const { candidate } = stage;
  if (candidate?.run === run.id) return undefined;
  const { soakMs, verify, lines, continues } = soak;
  const { name, path, object, hash = '' } = run.plan;
  const orphans = result.ledger.flatMap(({ line }) => (report.lines.some(({ id }) => id === line) ? [] : line));
  const applied = {
    ...{
      environment: run.environment,
      commit: run.commit,
      planHash: hash,
      run: run.id,
      receipt,
      soakMs,
      verify,
      lines,
    },
    ...definedFields({ triggeredBy: run.request.triggeredBy }),
    plan: { name, path, ...definedFields({ object }) },
    ...(orphans.length > 0 && { orphans }),
    ledger: ledgerDigest(result.ledger, { lines, orphans }),
    checks: [],
    ...concernsAfter(result, candidate, lines),
  };
  // mutation-point: promotion.failed-apply
  if (report.status !== 'complete')
    return stopCandidate(stage, { ...applied, state: 'stopped', since: report.finishedAt }, failureOf(result));
  if (!continues) return beginSoak(stage, { ...applied, checks: checkOf(result, lines) }, report.finishedAt);
  const isIntact = candidate?.state === 'soaked' || (isHeld(candidate) && candidate?.ledger === applied.ledger);
  return isIntact ? undefined : beginSoak(stage, applied, report.finishedAt);
}

function afterVerification(stage: Stage, result: Result): Partial<Stage> | undefined {
  const { run, report } = result;
  const before = stage.candidate;
  if (!before || before.run !== purposeIf(run, 'verification')?.run) return undefined;
  if (before.checks.some((check) => check.run === run.id)) return undefined;
  const candidate = {
    ...before,
    ledger: ledgerDigest(result.ledger, before),
    ...concernsAfter(result, before, before.lines),
  };
  // mutation-point: promotion.failed-check
  if (report.status !== 'complete')
    return before.stop?.run === run.id ? undefined : stopCandidate(stage, candidate, failureOf(result));
  const checks = checkOf(result, candidate.lines);
  // The commit was not healthy throughout, so a retry starts the soak again.
  if (candidate.stop || candidate.checks.length === 0)
    return beginSoak(stage, { ...candidate, checks }, report.finishedAt);
  return candidate.state === 'verifying' && candidate.verifier === run.id
    ? completeSoak(stage, { ...candidate, checks: [...candidate.checks, ...checks] }, report.finishedAt)
    : { candidate };
}

/** A partial apply, a dashboard request, a removal, or a whole apply that has not finished. */
function afterOtherWrite(stage: Stage, { run, report, ledger }: Result): Partial<Stage> | undefined {
  const { candidate } = stage;
  if (!candidate || !isHeld(candidate)) return undefined;
  const hasRemoved = report.lines.some(({ status }) => status === 'destroyed');
  // mutation-point: promotion.other-write
  const isIntact = report.status !== 'failed' && !hasRemoved && candidate.ledger === ledgerDigest(ledger, candidate);
  return isIntact ? undefined : stopCandidate(stage, candidate, { cause: 'changed', run: run.id });
}

const checkOf = ({ run, report, receipt }: Result, lines: readonly string[]): Candidate['checks'] =>
  lines.length === 0 ? [] : [{ run: run.id, receipt, lines, at: report.finishedAt }];

const maxNamedLines = 5;

function failureOf({ run, report }: Result): Stop {
  const failed = report.lines.filter(({ status }) => status === 'failed' || status === 'blocked');
  return { cause: 'failed', run: run.id, lines: failed.slice(0, maxNamedLines).map(({ id }) => id) };
}
