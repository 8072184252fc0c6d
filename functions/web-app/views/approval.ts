import { say } from '../../../shared/advice/sentences.ts';
import { problemOf } from '../../../shared/errors/error.ts';
import type { Decision } from '../../../shared/model/approval/decision.ts';
import { resourceOf } from '../../../shared/model/approval/differences.ts';
import { actionsOf, type Effect, isWrite } from '../../../shared/model/approval/effect.ts';
import type { ApprovedDifference } from '../../../shared/model/approval/review.ts';
import type { ShownChange } from '../../../shared/model/op/resource.ts';
import { hasEnded, isAwaitingApproval } from '../../../shared/model/phase/phase.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { effectStyle, inPlanOrder, lineNotes, pathText } from '../../../shared/render/terminal/plan-text.ts';
import {
  approvalsText,
  approversText,
  resourceLabelsOf,
  stopText,
} from '../../../shared/render/text/approval/approval-text.ts';
import { placeText } from '../../../shared/render/text/approval/review-text.ts';
import { summaryOfRuling } from '../../../shared/render/text/approval/ruling-text.ts';
import { formatUtc } from '../../../shared/render/text/labels.ts';
import { type ChangeType, changeTypes } from '../../../shared/render/text/planned-changes.ts';
import { selectionTexts } from '../../../shared/render/text/run/selection.ts';
import { readIn } from '../../../shared/render/text/shown-report.ts';
import { isToolLine } from '../../../shared/render/text/values-hint.ts';
import { plainRows } from '../../../shared/render/view/plain-view.ts';
import type { SectionName } from '../../../shared/render/view/section.ts';
import type { Rows } from '../../../shared/render/view/shorten.ts';
import { whyEnded } from '../../../shared/reporting/status/waits.ts';
import { laterRunOf } from '../../../shared/store/approvals/closed-request.ts';
import { readDecisions } from '../../../shared/store/approvals/decision.ts';
import { findPlan, type PlanWithRequests } from '../../../shared/store/approvals/find-plan.ts';
import { readRun } from '../../../shared/store/runs/run-store.ts';
import { capitalize } from '../../../shared/text/quoted.ts';
import { isoTime } from '../../../shared/time/timestamps.ts';
import { diffPlans, showPlan } from '../../queries/plans.ts';
import { readerOf, type View } from '../../queries/reader.ts';
import { plainScreen } from '../../queries/result.ts';
import { loadRunReport } from '../../queries/run-report.ts';
import type { ApprovalView, Badge, ChangeView, FieldView, Pair } from '../model/views.ts';
import { objectionsTo, warningsOf } from './approval-warnings.ts';
import { changeTone, fieldView, kindText, pairsOf, placeOf, placeOfRun, runBadge, runSummary } from './display.ts';

/** @throws LockkeeperError as {@link findPlan} does. */
export async function approvalView(view: View, wanted: string): Promise<ApprovalView> {
  const { store, repository, flags } = view;
  const plan = await findPlan(store, repository.id, wanted);
  const { digest, document, approvalRequests } = plan;
  const request = approvalRequests.findLast(({ state }) => state === 'open') ?? approvalRequests.at(-1);
  const run = request && (await readRun(store.table, request.run));
  const decisions = request ? await readDecisions(store.table, request) : [];
  const replacedBy = run?.approval.request?.digest === digest ? undefined : run?.approval.request?.digest;
  const isPreview = run?.approval.review !== undefined;
  const isAsking = isPreview ? request?.takenBy === undefined : run?.phase === 'awaiting';
  const isOpen = request?.state === 'open' && run !== undefined && isAsking && replacedBy === undefined;
  const hasStopped = run !== undefined && !isPreview && !replacedBy && hasEnded(run) && run.outcome !== 'complete';
  const [ending, later] = hasStopped ? await Promise.all([whyEnded(store, run), laterRunOf(store.table, run)]) : [];
  const stored = isOpen ? await loadRunReport(store, run) : plan.shown;
  const report = stored && readIn('console', { ...stored, reader: readerOf(flags, stored) });
  const pending = isOpen ? report?.approvalRequest : undefined;
  const changes = changesOf(plan);
  const rows = report ? plainRows(isOpen ? report : { ...report, status: 'complete' }) : [];
  const rowsOf = (name: SectionName): readonly Rows[] => rows.filter(({ section }) => section.name === name);
  const [commits] = rowsOf('commits');
  const [rules] = rowsOf('rules');
  return {
    ...(run ? placeOfRun(run) : placeOf({ ...document, plan: document.plan.name })),
    digest,
    kind: run && !isPreview ? kindText(run) : (document.kind ?? 'apply'),
    commit: document.commit,
    run: run?.id,
    badge:
      run && !replacedBy && !isPreview
        ? runBadge(run)
        : isOpen
          ? previewBadge
          : { text: replacedBy ? 'out of date' : 'closed', tone: 'neutral' },
    isPreview,
    expiresAt: isOpen ? isoTime(request.expiresAt) : undefined,
    q: request?.q,
    replacedBy: replacedBy ?? (later && isAwaitingApproval(later) ? later.approval.request?.digest : undefined),
    ending: ending && {
      text: say(readerOf(flags), ending.text, ...(later ? [] : (ending.advice ?? []))),
      laterRun: later?.id,
    },
    previous: report && (await previousPlan(view, digest, report)),
    details: [
      ...pairsOf({
        'Started by': run && runSummary(run).by,
        Approvers: pending && (flags.installation === undefined ? 'You, as the local user' : approversText(pending)),
        Approvals: pending && approvalsText(pending),
        Commits: commits && `${commits.section.title}: ${commits.rows.join('; ')}`,
      }),
      ...(rules && report?.ruling ? [{ name: 'Rules', value: capitalize(summaryOfRuling(report.ruling)) }] : []),
      ...(rules?.rows ?? []).slice(0, maxVerdicts).map((value, at) => ({ name: `Review ${at + 1}`, value })),
      ...decisions.map(decisionPair),
    ],
    objections: isOpen && report ? await objectionsTo(view, run, rows) : [],
    warnings: report
      ? [...warningsOf(rows), ...(isOpen ? [] : report.warnings.map(({ message }) => message))]
      : [...selectionTexts(document.selection), ...(document.warnings ?? [])],
    notes: notesOf(plan),
    changes,
    difference: differenceView(plan, pending?.difference),
    destructive: changes.filter(({ badge }) => badge.tone === 'bad').length,
    unchanged: document.lines.flatMap(({ effects }) => effects).filter((effect) => !isWrite(effect)).length,
    hasToolDiff: document.lines.some((line) => isToolLine(line) && line.effects.some(isWrite)),
  };
}

export const previewBadge: Badge = { text: 'can be approved before the merge', tone: 'warn' };

const maxVerdicts = 10;

/** The complete diff of each stack. It is a separate query because it needs a permission that not every reader has. */
export async function toolDiffs(view: View, digest: string): Promise<Pair[]> {
  const { document } = await showPlan({ ...view, digest, full: true });
  return (document['diffs'] as { line: string; diff: string }[]).map(({ line, diff }) => ({ name: line, value: diff }));
}

function differenceView(plan: PlanWithRequests, from: ApprovedDifference | undefined): ApprovalView['difference'] {
  if (!from) return undefined;
  const lines = plan.document.lines.flatMap((line) => {
    const differing = from.lines.find(({ id }) => id === line.id);
    const effects = line.effects.filter((effect) => differing?.resources?.includes(resourceOf(effect)) ?? true);
    return differing ? [{ ...line, effects }] : [];
  });
  return {
    changes: changesOf({ ...plan, document: { ...plan.document, lines } }),
    texts: [`Only the difference from the approved ${placeText(from)} is shown.`, ...from.reasons],
  };
}

/** Lists the effects that the digest covers. The report only supplies their labels and values. */
function changesOf(plan: PlanWithRequests): ChangeView[] {
  const reported = new Map(plan.shown?.lines.map((line) => [line.id, line]));
  const changes = inPlanOrder(plan).flatMap((line) => {
    const shown = new Map(reported.get(line.id)?.changes.map((change) => [change.key, change]));
    const writes = line.effects.filter(isWrite);
    // Running a stack's tool is listed only while its resources are not known yet.
    const listed =
      isToolLine(line) && writes.length > 1
        ? writes.filter((effect) => effect.action !== 'run' || shown.has(resourceOf(effect)))
        : writes;
    return listed.map((effect) => {
      const change = shown.get(resourceOf(effect));
      // An import or move can also replace its resource.
      const type =
        effect.action !== 'delete' && actionsOf(effect).includes('delete') ? 'replace' : (effect.action as ChangeType);
      return {
        rank: changeTypes.indexOf(type),
        line: line.id,
        label: change?.label ?? reported.get(line.id)?.manual?.title ?? resourceOf(effect),
        badge: { text: effect.does?.join(', then ') ?? effectStyle(effect).word, tone: changeTone(type) },
        fields: isToolLine(line) && change ? change.fields.map(fieldView) : fieldsOf(effect, change),
      };
    });
  });
  return changes.sort((a, b) => a.rank - b.rank).map(({ rank: _rank, ...change }) => change);
}

const fieldsOf = ({ paths }: Effect, change: ShownChange | undefined): FieldView[] =>
  paths.map((effect) => {
    const field = change?.fields.find(({ path }) => path === effect.path);
    return field
      ? fieldView(field)
      : { path: effect.path, before: '(not shown)', after: `(${pathText(effect, undefined)})` };
  });

function notesOf({ document, shown }: PlanWithRequests): Pair[] {
  const { label } = resourceLabelsOf(shown);
  const reported = new Map(shown?.lines.map((line) => [line.id, line]));
  return document.lines.flatMap((line) => {
    const { notes = {}, manual } = reported.get(line.id) ?? {};
    const texts = [
      ...lineNotes(line, label, notes).map((text) => text.replace(/^[ =!]+/, '')),
      ...(manual ? [manual.instructions] : []),
    ];
    return texts.length === 0 ? [] : [{ name: line.id, value: texts.join('\n') }];
  });
}

function decisionPair({ verdict, person, at, ignored, withdrawn, from, reason }: Decision): Pair {
  const remark = withdrawn ? ' (withdrawn)' : ignored ? ` (does not count: ${ignored})` : '';
  const value = `${person.name} at ${formatUtc(at)}${from ? `, as ${placeText(from)}` : ''}${remark}${reason ? `: ${reason}` : ''}`;
  return { name: verdict === 'approve' ? 'Approved by' : 'Rejected by', value };
}

async function previousPlan(view: View, digest: string, report: RunReport): Promise<ApprovalView['previous']> {
  const stop = report.stops?.findLast(({ replanned }) => replanned === digest);
  const earlier = stop?.approved ?? report.approvalRequest?.earlier?.digest;
  if (!earlier) return undefined;
  // An unreadable earlier plan must not block a decision on this one.
  const comparison = await diffPlans({ ...view, digest: earlier, other: digest }).then(
    ({ text }) => text(plainScreen),
    (error: unknown) => `The plans cannot be compared. ${problemOf(error).message}`,
  );
  return {
    digest: earlier,
    reason: stop
      ? stopText(stop, report.round, resourceLabelsOf(report))
      : 'This plan replaces an earlier approval request.',
    comparison,
  };
}
