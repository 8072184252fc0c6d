/** What a run is, what went wrong, what it left, and its details. */

import { readerOfRunProblem } from '../../advice/report.ts';
import { type Advice, adviceFrom } from '../../errors/advice.ts';
import { everyProblem } from '../../errors/details.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { EarlierMerges } from '../../model/run/earlier-merges.ts';
import { isWithheld } from '../../model/run/preview-state.ts';
import { isRemoval } from '../../model/run/purpose/purpose.ts';
import { clusterNotes, isIncompleteLine, type ManualTodo, setupNote } from '../../model/run/report.ts';
import { decisionTexts, expirySteps, resourceLabelsOf, stopText } from '../text/approval/approval-text.ts';
import { shownRulings } from '../text/approval/ruling-text.ts';
import { commitName } from '../text/commit-text.ts';
import { diffPage } from '../text/console-page.ts';
import { groupDrift } from '../text/group-changes.ts';
import { driftLabels, standaloneDriftMessage, statusStyles } from '../text/labels.ts';
import { instructionLines } from '../text/run/manual-steps.ts';
import { acceptsConfirmation, failedLines, isProblemOf } from '../text/run/outcome.ts';
import { previewText } from '../text/run/preview-state.ts';
import { originTexts, promotionStatusTexts } from '../text/run/promotion.ts';
import { recoveryItems } from '../text/run/recovery-text.ts';
import { rollbackAdvice } from '../text/run/rollback-text.ts';
import { selectionTexts } from '../text/run/selection.ts';
import { isUnmanaged, unmanagedText } from '../text/run/unmanaged.ts';
import { upstreamText } from '../text/run/upstream-text.ts';
import type { ReadReport } from '../text/shown-report.ts';
import { isToolLine, summaryHint, valuesHint } from '../text/values-hint.ts';
import { type Item, listSection, type Markup, type Section } from './section.ts';

const importance = 'important';

const adviceItem = (advice: Advice): Item => ({ text: '', advice });

/** Comes first, so that nobody takes a rollback or a partial release for a whole one. A verification's selection is not a user's. */
export function contextSections(report: ReadReport, { name, message, prose }: Markup): Section[] {
  const {
    previews = [],
    previewState,
    promotion,
    selection,
    reader,
    commit,
    commits,
    rollback,
    earlierMerges,
  } = report;
  const state = previewState ? previewText(previewState, reader) : '';
  return [
    listSection({ name: 'release', importance, noun: 'note on the release' }, [
      ...(commits?.[commit] && !rollback ? [prose(`Release of ${commitName(commit, commits)}.`)] : []),
      ...rollbackAdvice(report).map(adviceItem),
      ...(promotion?.verifies === undefined ? selectionTexts(selection, name) : []),
      ...originTexts(report, name),
    ]),
    listSection(
      { name: 'earlier-merges', importance, noun: 'note on earlier merges' },
      earlierMerges ? [earlierMergesText(earlierMerges, report.environment, name)] : [],
    ),
    listSection(
      { name: 'promotion', importance, noun: 'note on the promotion' },
      promotionStatusTexts(report, name, message),
    ),
    { name: 'previews', kind: 'previews', importance: 'normal', noun: 'preview link', items: previews },
    // A preview's state is important only if it explains why the pull request has no preview.
    listSection(
      {
        name: 'preview-state',
        importance: isWithheld(previewState) ? importance : 'normal',
        noun: 'note on the preview',
      },
      state === '' ? [] : [message(state)],
    ),
  ];
}

function earlierMergesText(
  { branch, released, isUnconfirmed }: EarlierMerges,
  environment: string,
  name: Markup['name'],
): string {
  const lead = `${name(branch)} has commits that are not released to ${name(environment)} yet, and this plan includes any changes that they make.`;
  if (released === undefined) return `${lead} Nothing of this plan is released there.`;
  return `${lead} The ${isUnconfirmed ? 'newest commit applied there' : 'released commit'} is ${name(released.slice(0, 7))}.`;
}

export function resultSections(report: ReadReport, markup: Markup): Section[] {
  const { name, message } = markup;
  const { kind, status, rollback, notUndone, stays = [], kept, warnings, next = [], reader, started } = report;
  const isUndecided = status === 'awaiting' || kind === 'plan';
  const texts = (labels: readonly string[]): string[] => labels.map((label) => message(label));
  // An undo leaves a stack that existed before. A cancelled run's problem has its own step.
  const mayRemove = report.lines.some((line) => !isToolLine(line) && (line.status === 'applied' || line.earlier));
  const undo =
    stays.length > 0 &&
    mayRemove &&
    !rollback &&
    status !== 'cancelled' &&
    ({ verb: 'undo', to: 'remove the resources that this run created' } as const);
  return [
    manualSection(report, markup),
    problemsSection(report),
    ...upstreamSections(report, markup),
    ...(started ? [] : [...rulingSections(report, markup), stopsSection(report, markup)]),
    listSection(
      {
        name: 'not-undone',
        importance,
        noun: 'update not undone',
        title: rollback ? 'Written before the failure' : 'Not undone by this run',
      },
      texts(notUndone),
    ),
    listSection({ name: 'stays', importance, noun: 'applied resource', title: 'Already applied' }, texts(stays)),
    listSection(
      {
        name: 'kept',
        importance,
        noun: 'kept resource',
        title: isRemoval(kind) ? 'Kept, but no longer managed here' : 'Kept',
      },
      texts(kept),
    ),
    listSection(
      { name: 'next', importance, noun: 'next step' },
      adviceFrom(undo, ...next, ...expirySteps(report)).map((step) => adviceItem([step])),
    ),
    {
      name: 'warnings',
      kind: 'problems',
      importance: isUndecided ? importance : 'normal',
      noun: 'warning',
      glyph: '⚠️',
      title: 'Warnings',
      items: warnings.map((problem) => ({ problem, reader })),
    },
    listSection(
      { name: 'notes', importance, noun: 'note of a line', hasValues: true },
      (isUndecided ? report.lines : []).flatMap(({ id, notes = {} }) =>
        notesForApprovers
          .filter((note) => notes[note] !== undefined)
          .map((note) => ({ text: `Line ${name(id)}, ${note}: ${name(notes[note] ?? '')}`, line: id })),
      ),
    ),
  ];
}

/** What a line runs or takes over besides its listed changes. */
const notesForApprovers: readonly string[] = [setupNote, ...Object.values(clusterNotes)];

function manualSection(report: ReadReport, { name, prose }: Markup): Section {
  const items = report.lines.flatMap(({ id, manual }) => {
    if (!manual) return [];
    const text = `${manual.action === 'undo' ? 'Manual undo' : 'Manual step'} for line ${name(id)}: ${prose(manual.title)}`;
    return [{ text, line: id, instructions: instructionLines(manual), advice: afterManualStep(report, manual) }];
  });
  return { name: 'manual', kind: 'manual', importance, noun: 'manual step', glyph: '✋', hasValues: true, items };
}

function afterManualStep(report: ReadReport, { observable }: ManualTodo): Advice {
  if (report.kind === 'plan') return [];
  if (report.started) return ['The run will wait for this step.'];
  if (report.status === 'awaiting') return ['Once the plan is approved, the run waits for this step.'];
  if (!acceptsConfirmation(report)) return ['This run has ended. Confirm the step in the next run.'];
  return adviceFrom(observable && 'Each run also checks automatically whether the step is done.', {
    verb: 'confirm',
    when: 'When the step is done',
  });
}

/** The run's own errors come first, unless a line reports them. */
function problemsSection(report: ReadReport): Section {
  const { problem, reader } = report;
  const failed = failedLines(report);
  const own = problem ? everyProblem(problem).filter((one) => !failed.some((line) => isProblemOf(line, one))) : [];
  const items = [
    ...own.map((one) => ({ problem: one, reader: readerOfRunProblem(report, reader) })),
    ...failed.map(({ id, status, problem: ofLine }) => ({
      problem: ofLine,
      of: { line: id, status: statusStyles[status].word },
      reader: { ...reader, line: id },
    })),
  ];
  return { name: 'problems', kind: 'problems', importance, noun: 'error', items };
}

function upstreamSections({ lines }: ReadReport, { message }: Markup): Section[] {
  const items = (isIncomplete: boolean): Item[] =>
    lines
      .filter((line) => isIncompleteLine(line) === isIncomplete)
      .flatMap((line) => (line.upstream ? [{ text: message(upstreamText(line, line.upstream)), line: line.id }] : []));
  return [
    listSection(
      { name: 'incomplete', importance, noun: 'incomplete line', glyph: '⏳', title: 'Not known yet' },
      items(true),
    ),
    listSection({ name: 'assumed', importance: 'normal', noun: 'note on a dependency' }, items(false)),
  ];
}

const rulingSections = (report: ReadReport, { prose }: Markup): Section[] =>
  shownRulings(report, report.listsAll).map(({ title, rows }, at) => ({
    name: at === 0 ? 'rules' : 'draft-rules',
    kind: 'ruling',
    importance,
    noun: 'verdict',
    title: prose(title),
    items: rows,
  }));

/** Each time that the run stopped to plan again. */
function stopsSection(report: ReadReport, { prose }: Markup): Section {
  const { stops = [], round, status, approvalRequest } = report;
  const isLatest = status === 'awaiting' && stops.at(-1)?.replanned === approvalRequest?.digest;
  const title = stops.every(({ waited }) => waited)
    ? 'Planned in stages'
    : `Stopped ${isLatest ? '' : 'earlier in this run '}because the approved plan was out of date`;
  return listSection(
    { name: 'stops', importance: status === 'complete' ? 'normal' : importance, noun: 'stop', title },
    stops.map((stop) => prose(stopText(stop, round, resourceLabelsOf(report)))),
  );
}

export function detailSections(report: ReadReport, markup: Markup): Section[] {
  const { name, prose } = markup;
  const { lines, drift, listsAll, status } = report;
  const unmanaged = drift.filter(isUnmanaged);
  const drifted = (listsAll ? drift : groupDrift(drift, isToolLine)).filter((item) => !isUnmanaged(item));
  const hints = [listsAll ? [] : summaryHint(report), valuesHint(report)].filter((advice) => advice.length > 0);
  // An open request shows its hotfixes among its risks.
  const decided = decisionTexts(status === 'awaiting' ? { ...report, hotfixes: [] } : report);
  return [
    { name: 'lines', kind: 'lines', importance, noun: 'change', hasValues: true, items: lines },
    listSection(
      { name: 'values', importance: 'normal', noun: 'hint', hasValues: true },
      hints.map((advice) => ({ ...adviceItem(advice), page: diffPage(report) })),
    ),
    listSection(
      {
        name: 'decisions',
        importance: status === 'rejected' ? importance : 'normal',
        noun: 'decision',
        title: 'Decisions',
      },
      decided.map((text) => prose(text)),
    ),
    listSection(
      { name: 'recovery', importance, noun: 'line of the recovery', title: 'Recovery' },
      recoveryItems(report).map((part) => (typeof part === 'string' ? prose(part) : adviceItem([part]))),
    ),
    listSection(
      { name: 'drift', importance: 'detail', noun: 'drift finding', title: 'Drift' },
      drifted.map((item) => driftItem(item, markup)),
    ),
    listSection(
      { name: 'unmanaged', importance: 'detail', noun: 'unmanaged resource', title: unmanagedText(unmanaged) },
      unmanaged.map(({ resource }) => name(resource.label ?? resource.key)),
    ),
  ];
}

function driftItem(item: DriftItem, { name, message }: Markup): Item {
  const { line, resource, kind, next = [] } = item;
  const [whole, where] = [standaloneDriftMessage(item), line === undefined ? '' : ` (line ${name(line)})`];
  const text =
    whole === undefined
      ? `${name(resource.label ?? resource.key)} ${driftLabels[kind]}${where}: ${message(item.message)}`
      : `${message(whole)}${where}.`;
  return { text, line, advice: next };
}
