import { isPlanLine, withRedeployResult } from '../../engine/redeploy/line-results.ts';
import { withRestoreRedeploy } from '../../engine/restore/report.ts';
import type { Advice, Step } from '../../errors/advice.ts';
import { hasOwnAdvice, type Problem, withAdvice } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { commandJobOf } from '../../model/kinds/command.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { isRollingBack } from '../../model/phase/phase.ts';
import { cancelledAdvice, supersededAdvice } from '../../model/run/advice/ended-hint.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import { schemasOf } from '../../model/run/lines/line-schemas.ts';
import { isAppliedWhole, type LineSpec } from '../../model/run/lines/line-spec.ts';
import { overwritesOf } from '../../model/run/lines/overwrites.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { continuesOnFailure, hasFailed, isHeldByDependency } from '../../model/run/on-failure.ts';
import {
  appliesPlan,
  dashboardRequestOf,
  hasPurpose,
  isRemoval,
  purposeIf,
  selectionOf,
} from '../../model/run/purpose/purpose.ts';
import { isVerification } from '../../model/run/purpose/selection.ts';
import {
  isIncompleteLine,
  type LineReport,
  type ManualTodo,
  type RunReport,
  type RunStatus,
} from '../../model/run/report.ts';
import { reportedHotfixes } from '../../model/run/reported-hotfixes.ts';
import { hasCrashed, kindOf, type Run } from '../../model/run/run.ts';
import { protectedIn } from '../../model/run/run-settings.ts';
import { previewsIn, withPreviews } from '../../plan/preview-address.ts';
import { type LineDrift, mergeLineDrift } from './drift-of-lines.ts';
import { withJointAdoption } from './joint-adoption.ts';
import { withJointReconcile } from './joint-reconcile.ts';
import { withPreviewToRemove } from './owner-hint.ts';
import { withScopeToRecover } from './recover-hint.ts';
import { withRollback } from './rollback-report.ts';
import { collectWarnings } from './warnings.ts';

/** Combines a line's apply result with its rollback result. */
export function mergedResult(line: RunLine): LineResult {
  const now = line.result ?? { status: 'skipped', changes: [], outputs: {} };
  const before = line.applied;
  if (!isRollingBack(line) || !before) return now;
  const notes = { ...before.notes, ...now.notes };
  const next = [...(before.next ?? []), ...(now.next ?? [])];
  const left = { ...definedFields({ kept: now.kept }), ...(next.length > 0 && { next }) };
  if (now.status === 'rollback_failed')
    return { ...before, status: 'rollback_failed', notes, ...left, ...(now.problem ? { problem: now.problem } : {}) };
  const reverted = 'restored' in notes || 'undone' in notes;
  const untouched = 'unrestored' in notes && !reverted;
  // A line reads as unchanged when an earlier attempt or round made its changes.
  const wrote = before.status === 'applied' || (before.status === 'unchanged' && reverted);
  const canRevert = before.record === undefined || 'restored' in notes;
  const undone = now.status === 'rolled_back' && wrote && canRevert && !untouched;
  return { ...before, status: undone ? 'rolled_back' : before.status, notes, ...left };
}

function lineReport(line: RunLine, redeploys: readonly RunLine[], { inputs: all, earlier }: ReportInput): LineReport {
  const { spec } = line;
  const { status, changes, outputs, problem, waitingFor, waitingOn, upstream, removed, manual, notes } =
    withRestoreRedeploy(line, withRedeployResult(line, mergedResult(line), redeploys), redeploys);
  // A line goes back before its dependency, which can then block it in a later plan.
  const mayBeDone = status === 'unchanged' || (spec.rollback && isHeldByDependency(mergedResult(line)));
  const [inputs, before] = [all?.get(spec.id), mayBeDone ? earlier?.get(spec.id) : undefined];
  const [schema, forecast] = [schemasOf(line).at(-1), commandJobOf(mergedResult(line))?.forecast];
  const base = { id: spec.id, adapter: spec.adapter, op: spec.op, status, changes, outputs };
  return {
    ...base,
    ...(spec.recipe && { recipe: spec.recipe.name, changes: withParamNames(spec, changes) }),
    ...(spec.override && { provider: spec.override }),
    ...(inputs ? { inputs } : {}),
    ...(problem ? { problem } : {}),
    ...definedFields({ waitingFor, waitingOn, upstream, removed, schema, forecast }),
    ...(manual ? { manual: withoutFingerprint(manual) } : {}),
    ...(notes && Object.keys(notes).length > 0 ? { notes } : {}),
    ...(before ? { earlier: before } : {}),
  };
}

const withParamNames = ({ fieldParams = [] }: LineSpec, changes: LineReport['changes']): LineReport['changes'] =>
  changes.map((change) => ({
    ...change,
    fields: change.fields.map((field) => ({ ...field, ...fieldParams.find(({ path }) => path === field.path) })),
  }));

function withoutFingerprint({ shown: _, ...todo }: NonNullable<LineResult['manual']>): ManualTodo {
  return todo;
}

const endedUnsuccessfully = (status: RunStatus): boolean =>
  status !== 'partial' && status !== 'awaiting' && status !== 'complete';

/** Removes the confirm command from a manual step, since an ended run would refuse it. */
function withoutConfirm({ manual, problem, ...line }: LineReport): LineReport {
  if (!manual) return { ...line, ...(problem ? { problem } : {}) };
  const { confirm: _none, ...todo } = manual;
  const hint =
    'This run has ended, so the step cannot be confirmed. Fix the failure, then confirm the step in the next run.';
  return {
    ...line,
    manual: todo,
    ...(problem?.code === 'MANUAL_STEP_PENDING' ? { problem: withAdvice(problem, hint) } : problem ? { problem } : {}),
  };
}

/** The first failed line that has an error. Ignores waiting lines and skipped dependants. */
export function firstFailure(
  lines: readonly RunLine[],
): { readonly line: string; readonly problem: Problem } | undefined {
  for (const line of lines) {
    const result = mergedResult(line);
    if (result.problem && hasFailed(result)) return { line: line.spec.id, problem: result.problem };
  }
  return undefined;
}

/** Derives the round's status from its stop cause and line results. */
export function roundStatus(run: Run, lines: readonly RunLine[]): RunStatus {
  if (hasCrashed(run)) return 'failed';
  if (run.progress.stopping?.cause === 'superseded' || run.progress.stopping?.cause === 'cancelled')
    return run.progress.stopping.cause;
  const results = lines.map(mergedResult);
  const failed = results.some(
    (result) => hasFailed(result) || (isRemoval(run.kind) && result.status === 'skipped' && !result.planStale),
  );
  const waits = results.some((result) => result.status === 'waiting');
  // With `on_failure: continue`, the failure ends the run only when no other line can finish any more.
  if (failed && !(waits && continuesOnFailure(run))) return 'failed';
  // A repeated step can stop the run for a missing secret after an earlier attempt has stored its lines without a result.
  if (run.progress.stopping?.cause === 'failed') return 'failed';
  return waits ? 'partial' : 'complete';
}

/** A failed or blocked line triggers rollback. A failed external event does not. */
export function mustRollBack(run: Run, lines: readonly RunLine[]): boolean {
  // A crash while entering rollback may already have moved results to `applied`.
  const statuses = lines.map((line) => (line.applied ?? line.result)?.status);
  return appliesPlan(run.kind) && (statuses.includes('failed') || statuses.includes('blocked'));
}

export interface ReportInput {
  readonly status: RunStatus;
  readonly lines: readonly RunLine[];
  /** For plans: the source of each line's values. */
  readonly inputs?: ReadonlyMap<string, NonNullable<LineReport['inputs']>>;
  /** Labels of resources written in earlier rounds, by line. */
  readonly earlier?: ReadonlyMap<string, readonly string[]>;
  /** The scope's ledger at the end of a round. */
  readonly ledger?: readonly LedgerLine[];
  readonly managed: number;
  readonly finishedAt: string;
  readonly drift?: readonly DriftItem[];
  /** Updates that were not rolled back. */
  readonly notUndone?: readonly string[];
  /** What to do about them. */
  readonly next?: readonly Step[];
  readonly stays?: readonly string[];
  readonly approvalRequest?: RunReport['approvalRequest'];
  readonly decisions?: RunReport['decisions'];
  readonly stops?: RunReport['stops'];
  readonly problem?: Problem;
  readonly recovery?: RunReport['recovery'];
}

function dashboardRequestFields({ request }: Run): Pick<RunReport, 'dashboardRequest'> {
  const dashboardRequest = dashboardRequestOf({ request });
  if (dashboardRequest === undefined) return {};
  const { box, digest, by, at } = dashboardRequest;
  return { dashboardRequest: { box, digest, by, at } };
}

function selectionFields(run: Run): Pick<RunReport, 'selection'> {
  const selection = selectionOf(run);
  return selection
    ? { selection: { ...selection, ...definedFields({ leftOut: run.settings.coverage?.leftOut }) } }
    : {};
}

function overwriteFields(run: Run, { status, lines }: ReportInput): Pick<RunReport, 'overwrites'> {
  const overwrites = status === 'awaiting' || kindOf(run) === 'plan' ? overwritesOf(lines) : [];
  return overwrites.length > 0 ? { overwrites } : {};
}

const promotionFields = ({ settings: { promotion } }: Run): Pick<RunReport, 'promotion'> =>
  promotion?.from || promotion?.soak ? { promotion } : {};

function previewStateFields(run: Run, { managed }: ReportInput): Pick<RunReport, 'previewState'> {
  const { previewState, protects = [] } = run.settings;
  if (previewState?.state !== 'active') return definedFields({ previewState });
  // Nothing expires in an empty or protected scope.
  return { previewState: managed === 0 || protects.length > 0 ? { state: 'active' } : previewState };
}

const driftOf = (line: RunLine, result: LineResult | undefined): LineDrift => ({
  line,
  drift: result?.drift ?? [],
  wants: (result?.changes ?? []).map(({ key }) => key),
});

/** A run that continues after a failure was not stopped, so it has recorded no reason. */
const failureOfLine = (run: Run, { status, lines }: ReportInput): Problem | undefined =>
  continuesOnFailure(run) && status === 'failed'
    ? firstFailure(lines.filter((line) => !isHeldByDependency(mergedResult(line))))?.problem
    : undefined;

/** The next step after an error whose code alone does not tell it. */
function adviceOfRun(run: Run, reason: Problem, results: readonly LineResult[], { stays, lines }: ReportInput): Advice {
  const hasOnlyStacks = lines.every(({ spec }) => isAppliedWhole(spec));
  if (reason.code === 'CANCELLED') return cancelledAdvice(run, results, stays, hasOnlyStacks);
  return reason.code === 'SUPERSEDED' ? supersededAdvice(run, reason) : [];
}

/** Builds the report of a round, keeping the given line order. */
export function buildReport(run: Run, input: ReportInput): RunReport {
  const merged = input.lines.map((line) => ({ ...line, result: mergedResult(line) }));
  const redeploys = input.lines.filter((line) => !isPlanLine(line));
  const results = merged.map(({ result }) => result);
  const reason = input.problem ?? run.progress.problem ?? run.progress.stopping?.problem ?? failureOfLine(run, input);
  const problem =
    reason && (hasOwnAdvice(reason) ? reason : withAdvice(reason, ...adviceOfRun(run, reason, results, input)));
  const head = run.approval.consumed?.head ?? input.stops?.find((stop) => stop.head)?.head;
  const incomplete = merged.filter(({ result }) => isIncompleteLine(result)).map(({ spec }) => spec.id);
  const report: RunReport = {
    format: 1,
    run: run.id,
    kind: kindOf(run),
    status: input.status,
    round: run.round,
    repository: { id: run.repository.id, owner: run.repository.owner, name: run.repository.name },
    plan: { name: run.plan.name, path: run.plan.path, ...definedFields({ hash: run.plan.hash }) },
    environment: run.environment,
    scope: run.scope,
    commit: run.commit,
    ...definedFields({ commits: run.settings.commits }),
    ...(protectedIn(run.settings).length > 0 && { protected: true }),
    ...(run.pullRequest === undefined ? { branch: run.branch } : { pullRequest: run.pullRequest }),
    startedAt: run.request.startedAt,
    finishedAt: input.finishedAt,
    ...(problem && input.status !== 'complete' && input.status !== 'partial'
      ? { problem: withOtherScope(run, problem) }
      : {}),
    ...(continuesOnFailure(run) && { onFailure: 'continue' }),
    lines: input.lines
      .filter(isPlanLine)
      .map((line) => lineReport(line, redeploys, input))
      .map((line) => (line.problem ? { ...line, problem: withOtherScope(run, line.problem) } : line))
      .map((line) => (endedUnsuccessfully(input.status) ? withoutConfirm(line) : line)),
    ...(incomplete.length > 0 && { incomplete }),
    ...(results.some(({ status }) => status !== 'unchanged') &&
      definedFields({ earlierMerges: run.settings.earlierMerges })),
    drift: [...mergeLineDrift(input.lines.map((line, at) => driftOf(line, results[at]))), ...(input.drift ?? [])],
    ...overwriteFields(run, input),
    warnings: collectWarnings(run, merged, head),
    notUndone: listsNotUndone(run, input.status) ? (input.notUndone ?? []) : [],
    ...(input.stays && input.stays.length > 0 ? { stays: input.stays } : {}),
    kept: [...new Set(results.flatMap((result) => result.kept ?? []))],
    next: distinctSteps([...(input.next ?? []), ...results.flatMap((result) => result.next ?? [])]),
    ...(input.approvalRequest ? { approvalRequest: input.approvalRequest } : {}),
    ...(input.decisions && input.decisions.length > 0 ? { decisions: input.decisions } : {}),
    ...(input.stops && input.stops.length > 0 ? { stops: input.stops } : {}),
    ...(input.recovery ? { recovery: input.recovery } : {}),
    ...(head && { head }),
    ...definedFields({ undoes: purposeIf(run, 'undo')?.run }),
    ...(purposeIf(run, 'undo')?.restore && { restores: true }),
    ...(hasPurpose(run, 'forget', 'retire-forget') && { forgets: true }),
    ...definedFields({ movesTo: purposeIf(run, 'move')?.to.plan.name }),
    ...dashboardRequestFields(run),
    ...reportedHotfixes(run.approval, input.status === 'awaiting'),
    ...selectionFields(run),
    ...promotionFields(run),
    ...previewStateFields(run, input),
    ...definedFields({ tookOver: run.progress.tookOver }),
    managed: input.managed,
  };
  return withPreviews(
    withRollback(withJointAdoption(withJointReconcile(report, run), run), run, input.lines, input.ledger),
    previewsIn(report),
  );
}

const distinctSteps = (steps: readonly Step[]): Step[] => [
  ...new Map(steps.map((step) => [JSON.stringify(step), step])).values(),
];

/** A verification only runs checks, which leave nothing to undo. */
const listsNotUndone = (run: Run, status: RunReport['status']): boolean =>
  hasPurpose(run, 'undo') || (status === 'failed' && !isVerification(run));

const withOtherScope = (run: Run, problem: Problem): Problem =>
  withPreviewToRemove(run, withScopeToRecover(run, problem));
