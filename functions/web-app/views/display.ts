/** Conversions that several pages share. */

import { anyReader, type Reader } from '../../../shared/advice/reader.ts';
import { hintOf } from '../../../shared/advice/sentences.ts';
import { detailsOf } from '../../../shared/errors/details.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import type { ShownField } from '../../../shared/model/op/resource.ts';
import { isAwaitingApproval, isIdle, phaseLabels } from '../../../shared/model/phase/phase.ts';
import { isHeldBack } from '../../../shared/model/promotion/promotion.ts';
import { hasPurpose } from '../../../shared/model/run/purpose/purpose.ts';
import { traitsOf } from '../../../shared/model/run/purpose/purpose-traits.ts';
import type { RunStatus } from '../../../shared/model/run/report.ts';
import { type Run, runAddress } from '../../../shared/model/run/run.ts';
import { scopeOwner } from '../../../shared/plan/scope.ts';
import { fileChangeOf, readableFields } from '../../../shared/render/text/command-fields.ts';
import { resourceType } from '../../../shared/render/text/group-changes.ts';
import { type ChangeType, isDestructive } from '../../../shared/render/text/planned-changes.ts';
import { shownValueText } from '../../../shared/render/text/shown-value.ts';
import { isToolLine } from '../../../shared/render/text/values-hint.ts';
import { approvalsOf, runKindOf } from '../../queries/approval-list.ts';
import type { Badge, FieldView, Pair, ProblemView, ScopeView, Tone } from '../model/views.ts';

export const problemView = (problem: Problem, reader: Reader = anyReader): ProblemView => ({
  code: problem.code,
  message: problem.message,
  hint: hintOf(problem, reader) || undefined,
});

export function placeOf({ plan, environment, scope }: Omit<ScopeView, 'title'>): ScopeView {
  const owner = scopeOwner(scope);
  const title =
    typeof owner !== 'object' ? scope : 'branch' in owner ? owner.branch : `Pull request #${owner.pullRequest}`;
  return { plan, environment, scope, title };
}

/** Merge previews all plan the default branch, so the pull request tells them apart. */
export function placeOfRun(run: Run): ScopeView {
  const place = placeOf(runAddress(run));
  const pull = run.approval.review?.pullRequest;
  const merged = pull === undefined ? 'a merge' : `pull request #${pull}`;
  return hasPurpose(run, 'merge-preview') ? { ...place, title: `${place.title} after ${merged}` } : place;
}

const statusTones: Partial<Record<RunStatus, Tone>> = {
  complete: 'good',
  partial: 'warn',
  awaiting: 'warn',
  failed: 'bad',
  'fenced-out': 'bad',
};

export const statusBadge = (status: RunStatus): Badge => ({ text: status, tone: statusTones[status] ?? 'neutral' });

/** Set while the run waits for its scope. */
export function leaseWaitOf({ timers: { leaseWait }, round, phase }: Run): Run['timers']['leaseWait'] {
  return leaseWait?.round === round && leaseWait.phase === phase ? leaseWait : undefined;
}

export function runBadge(run: Run): Badge {
  if (leaseWaitOf(run)) return { text: 'queued', tone: 'info' };
  const { upstream, stopped } = detailsOf(run.progress.problem, 'PROMOTION_PENDING');
  if (isHeldBack(run) && upstream)
    return { text: `${stopped ? 'did not pass' : 'held back for'} ${upstream}`, tone: 'neutral' };
  if (run.phase === 'done' && run.outcome) return statusBadge(run.outcome);
  const { approved } = run.phase === 'awaiting' ? approvalsOf(run) : {};
  if (approved) return { text: approved.length > 0 ? 'approved, not applied yet' : 'waiting to start', tone: 'warn' };
  return { text: phaseLabels[run.phase], tone: isRunning(run) ? 'info' : 'warn' };
}

export const isRunning = (run: Run): boolean => !isIdle(run) && run.phase !== 'awaiting';

/** The digest of the plan for which the run awaits approval, if it does. */
export const awaitedDigest = (run: Run): string | undefined =>
  isAwaitingApproval(run) ? run.approval.request.digest : undefined;

/** A release has no kind until it has asked GitHub whether its pull request is open. */
export function kindText(run: Run): string {
  if (hasPurpose(run, 'dashboard-repair') || Array.isArray(run.request.options.reconcile)) return 'repair';
  return run.kind === undefined ? traitsOf(run).word : runKindOf(run);
}

export const changeTone = (type: ChangeType): Tone =>
  isDestructive(type) ? 'bad' : type === 'create' ? 'good' : 'warn';

/** Values are not shortened, because a page has room for them. */
export const fieldView = ({ path, before, after, forcesReplacement }: ShownField): FieldView => ({
  path,
  before: shownValueText(before, after, Number.POSITIVE_INFINITY),
  after: shownValueText(after, before, Number.POSITIVE_INFINITY),
  ...(forcesReplacement && { forcesReplacement }),
});

/** A change's attributes for a page. Of a command's files it says only what happened to each, because nobody can read a hash. */
export function fieldViews(fields: readonly ShownField[], isCommand: boolean): FieldView[] {
  return (isCommand ? readableFields(fields) : fields).map((field) => {
    const file = isCommand ? fileChangeOf(field) : undefined;
    if (file) return { path: file.path, before: '', after: '', remark: file.what };
    return { ...fieldView(field), ...(field.before.state === 'kept' && { isUnchanged: true }) };
  });
}

/** Only a stack has many resources of one type. */
export const typeOf = (line: { readonly adapter: string }, label: string): string | undefined =>
  isToolLine(line) ? resourceType(label) : undefined;

/** Omits undefined values. Null stands for a sensitive output. */
export const pairsOf = (values: Readonly<Record<string, string | number | boolean | null | undefined>>): Pair[] =>
  Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [{ name, value: String(value ?? '(sensitive)') }],
  );
