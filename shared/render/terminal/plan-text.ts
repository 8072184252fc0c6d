/** Terminal output for a stored plan and for a comparison of two plans. Shows only values that the approval request showed. */

import { anyReader, type Reader } from '../../advice/reader.ts';
import { say } from '../../advice/sentences.ts';
import type { PlanComparison, ResourceComparison } from '../../model/approval/compare-plans.ts';
import { resourceOf } from '../../model/approval/differences.ts';
import type { Action, Effect, PathEffect } from '../../model/approval/effect.ts';
import { effectsDigest, type PlannedLine } from '../../model/approval/plan-document.ts';
import type { ShownChange, ShownField } from '../../model/op/resource.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { PlanWithRequests } from '../../store/approvals/find-plan.ts';
import { resourceLabelsOf, shortDigest } from '../text/approval/approval-text.ts';
import { overwritesTitle, overwriteText } from '../text/approval/overwrite-text.ts';
import { riskText } from '../text/approval/risk-text.ts';
import { shownRulings } from '../text/approval/ruling-text.ts';
import { fileChangeOf, isReadableField } from '../text/command-fields.ts';
import { plain } from '../text/escape.ts';
import { count, driftLabels, forcesText, formatUtc, type StatusStyle } from '../text/labels.ts';
import { rollbackAdvice } from '../text/run/rollback-text.ts';
import { selectionTexts } from '../text/run/selection.ts';
import { isUnmanaged, unmanagedText } from '../text/run/unmanaged.ts';
import type { ShownReport } from '../text/shown-report.ts';
import { shownValueText } from '../text/shown-value.ts';
import { isToolLine } from '../text/values-hint.ts';
import { plainText } from '../view/plain-view.ts';
import { forecastSections } from '../view/schema-sections.ts';
import { type EffectRow, rowLabel, stackRows } from './effect-rows.ts';
import type { Painter } from './paint.ts';
import { verdictRows } from './terminal.ts';

const actionStyles: Readonly<Record<Action, Pick<StatusStyle, 'tone' | 'word'> & { readonly symbol: string }>> = {
  'no-op': { symbol: '=', tone: 'same', word: 'unchanged' },
  read: { symbol: '=', tone: 'same', word: 'read only' },
  create: { symbol: '+', tone: 'done', word: 'create' },
  update: { symbol: '~', tone: 'done', word: 'update' },
  replace: { symbol: '-/+', tone: 'bad', word: 'delete, then create' },
  delete: { symbol: '-', tone: 'bad', word: 'delete' },
  adopt: { symbol: '~', tone: 'done', word: 'adopt and overwrite' },
  todo: { symbol: '?', tone: 'open', word: 'manual step' },
  run: { symbol: '+', tone: 'done', word: 'run' },
  import: { symbol: '~', tone: 'done', word: 'import into the state' },
  forget: { symbol: '-', tone: 'bad', word: 'remove from the state without deleting' },
  move: { symbol: '~', tone: 'done', word: 'move in the state' },
};

/**
 * Renders everything that an approval of the plan covers.
 * @param closedOutcome describes the result of a closed approval request.
 * @param diffFollows omits stack attributes because the caller prints the complete diff, and lists everything else.
 */
export function planText(
  plan: PlanWithRequests,
  { paint, reader = anyReader, now }: { readonly paint: Painter; readonly reader?: Reader; readonly now?: number },
  closedOutcome?: (run: string, q: number) => string | undefined,
  diffFollows = false,
): string {
  const { digest, document } = plan;
  const { state, warnings = [] } = document;
  const lines = inPlanOrder(plan);
  const { label } = resourceLabelsOf(plan.shown);
  const rows = [
    `Plan ${shortDigest(digest)} of ${document.kind ? `a ${document.kind}` : plain(document.plan.path)} in ${plain(document.environment)}, scope ${plain(document.scope)}, commit ${plain(document.commit.slice(0, 7))}`,
    ...selectionTexts(plan.shown?.selection ?? document.selection).map((text) => `  ${text}`),
    ...(plan.shown ? rollbackAdvice(plan.shown) : []).map((advice) => `  ${plain(say(reader, ...advice))}`),
    `  Digest   ${digest}`,
    `  Effects  ${effectsDigest(document)} (digest of the changes only)`,
    `  Ledger   ${state.length === 0 ? 'empty when planned' : `${count(state.length, 'line')} when planned: ${state.map(({ line }) => plain(line)).join(', ')}`}`,
    ...plan.approvalRequests.map(({ run, q, expiresAt, state: is }) => {
      const until = formatUtc(expiresAt);
      return `  Approval request ${q} of run ${run.slice(0, 12)}: ${is === 'open' ? `open until ${until}` : (closedOutcome?.(run, q) ?? 'closed')}`;
    }),
    ...lines.flatMap((line) => ['', ...lineTexts(line, plan, label, paint, diffFollows)]),
    ...(plan.shown ? forecastRows({ ...plan.shown, now, listsAll: diffFollows }, paint) : []),
    ...overwriteRows(plan),
    ...(plan.shown ? shownRulings(plan.shown, diffFollows) : []).flatMap(({ title, rows: verdicts }) => [
      '',
      `${plain(title)}:`,
      ...verdictRows(verdicts, paint, Number.POSITIVE_INFINITY),
    ]),
    ...(warnings.length > 0 ? ['', `Warnings: ${warnings.join(', ')}`] : []),
    ...(plan.shown?.warnings ?? []).flatMap(({ code, message }) =>
      code === 'FILES_IGNORED' ? ['', `${code}: ${plain(message, message.length)}`] : [],
    ),
  ];
  return `${rows.join('\n')}\n`;
}

const forecastRows = (report: ShownReport, paint: Painter): string[] =>
  forecastSections(report, plainText).flatMap((section) => {
    const { name, title } = section;
    const texts = section.kind === 'list' ? section.items.map(({ text }) => text) : [];
    if (texts.length === 0) return [];
    if (title === undefined) return ['', ...texts];
    return ['', name === 'losses' ? paint('bad', `${title}:`) : `${title}:`, ...texts.map((text) => `  - ${text}`)];
  });

function overwriteRows({ shown: { overwrites } = {} }: { readonly shown?: Partial<RunReport> }): string[] {
  if (!overwrites) return [];
  const rows = overwrites.map((overwrite) => `  ${plain(overwriteText(overwrite))}`);
  return ['', `${overwritesTitle(overwrites.length)}:`, ...rows];
}

const changesOf = ({ shown }: Pick<PlanWithRequests, 'shown'>, line: string): readonly ShownChange[] =>
  shown?.lines.find(({ id }) => id === line)?.changes ?? [];

/** Sorts lines as approvers saw them, which can differ from the document's order. */
export function inPlanOrder({ document: { lines }, shown }: PlanWithRequests): readonly PlannedLine[] {
  const order = new Map((shown?.lines ?? []).map(({ id }, at) => [id, at]));
  const last = order.size;
  return lines.toSorted((one, other) => (order.get(one.id) ?? last) - (order.get(other.id) ?? last));
}

function lineTexts(
  planned: PlannedLine,
  plan: PlanWithRequests,
  label: (key: string) => string,
  paint: Painter,
  diffFollows: boolean,
): string[] {
  const { id, adapter, op, effects } = planned;
  const changes = changesOf(plan, id).map((change) =>
    diffFollows && isToolLine({ adapter }) ? { ...change, fields: [] } : change,
  );
  const byKey = Map.groupBy(changes, ({ key }) => key);
  const notes = plan.shown?.lines.find((line) => line.id === id)?.notes ?? {};
  const ofStack = isToolLine({ adapter });
  const all = effects.map((effect) => ({ effect, change: byKey.get(resourceOf(effect))?.[0] }));
  const rows = ofStack ? stackRows(all, diffFollows) : all;
  return [
    `${plain(id)}  ${plain(adapter)}.${plain(op)}${effects.length === 0 && !planned.leftOut ? '  no changes' : ''}`,
    ...rows.flatMap((row) => effectTexts(row, paint, ofStack, diffFollows)),
    ...(rows.length < all.length ? ['  Equal changes are summarized. Add --full to list every resource.'] : []),
    ...lineNotes(planned, label, notes),
  ];
}

/** What a plan says about a line besides its effects. */
export function lineNotes(
  planned: PlannedLine,
  label: (key: string) => string,
  notes: Readonly<Record<string, string>>,
): string[] {
  const { accepted = [], drift = [], ignored = [], redeploys, warnings = [] } = planned;
  const unmanaged = drift.filter(isUnmanaged);
  return [
    ...(planned.leftOut ? ['  ! Left out: this line failed, or depends on one that did. It is not applied.'] : []),
    ...accepted.map(
      (one) => `  = ${plain(label(resourceOf(one)))}: drift accepted until ${formatUtc(one.until)}${listed(one.paths)}`,
    ),
    ...drift
      .filter((item) => !isUnmanaged(item))
      .map(
        ({ kind, resource, replaced }) =>
          `  ! ${plain(label(resource))}: ${driftLabels[kind]}${replaced ? ' (replaced)' : ''}`,
      ),
    ...(unmanaged.length > 0 ? [`  = ${unmanagedText(unmanaged)}`] : []),
    ...(ignored.length > 0 ? [`  Ignored: ${ignored.map((path) => plain(path)).join(', ')}`] : []),
    ...(redeploys === undefined ? [] : [`  Redeploys after apply: ${plain(redeploys)}`]),
    ...warnings.map((name) =>
      notes[name] === undefined ? `  Note: ${name}` : `  Note (${name}): ${plain(notes[name])}`,
    ),
  ];
}

export const effectStyle = ({ order, action }: Effect): (typeof actionStyles)[Action] =>
  order?.[0] === 'create'
    ? { ...actionStyles.replace, symbol: '+/-', word: 'create, then delete' }
    : actionStyles[action];

function effectTexts(row: EffectRow, paint: Painter, ofStack: boolean, listsAll: boolean): string[] {
  const { effect, change } = row;
  const { symbol, tone, word } = effectStyle(effect);
  const waits =
    effect.waitsFor.length === 0
      ? ''
      : `, waiting for ${effect.waitsFor.map((reference) => plain(reference)).join(', ')}`;
  return [
    `  ${paint(tone, symbol)} ${plain(rowLabel(row))}: ${paint(tone, word)}${waits}`,
    // A stack's rows can be finer than the paths of its effect.
    ...(ofStack && change
      ? change.fields.map(
          (field) =>
            `      ${plain(field.path)}: ${shownValueText(field.before, field.after)} → ${shownValueText(field.after, field.before)}${forcesText(field)}`,
        )
      : effect.paths.flatMap((path) =>
          pathRows(path, fieldOf(change, path.path), effect.action === 'run' && !listsAll),
        )),
  ];
}

function pathRows(path: PathEffect, field: ShownField | undefined, hidesDigests: boolean): string[] {
  if (hidesDigests && !isReadableField(path)) return [];
  const file = hidesDigests && field && fileChangeOf(field);
  return [`      ${file ? `${file.what} ${plain(file.path)}` : `${plain(path.path)}: ${pathText(path, field)}`}`];
}

const fieldOf = (change: ShownChange | undefined, path: string): ShownField | undefined =>
  change?.fields.find((field) => field.path === path);

/** Shows the old and new values if approvers saw them. Otherwise only says that the attribute changes. */
export function pathText({ waitsFor }: Pick<PathEffect, 'waitsFor'>, field: ShownField | undefined): string {
  const isShown = field?.before.state === 'literal' || field?.after.state === 'literal';
  if (field && (isShown || field.before.state === 'absent' || field.before.state === 'kept'))
    return `${shownValueText(field.before, field.after)} → ${shownValueText(field.after, field.before)}`;
  return waitsFor === undefined ? 'changed' : `changed to the value of ${plain(waitsFor)}`;
}

const listed = (paths: readonly string[]): string =>
  paths.length === 0 ? '' : ` (${paths.map((path) => plain(path)).join(', ')})`;

const headLabels: Readonly<Record<PlanComparison['head'][number], string>> = {
  kind: 'The run kind (apply, destroy or prune) differs.',
  repository: 'The repository differs.',
  environment: 'The environment differs.',
  scope: 'The scope differs.',
  commit: 'The commit differs.',
  plan: 'The plan file differs.',
  selection: 'The selection (--only, --target and --replace) differs.',
};

const stateLabels = { new: 'was added', gone: 'was removed', changed: 'was updated' } as const;

/** Renders the differences between two plans. */
export function comparisonText(
  earlier: PlanWithRequests,
  later: PlanWithRequests,
  found: PlanComparison,
  paint: Painter,
): string {
  const shown = [earlier, later].map(indexChanges);
  const rows = [
    `From plan ${shortDigest(earlier.digest)} to plan ${shortDigest(later.digest)}`,
    ...verdictOf(found),
    ...found.head.map((name) => `- ${headLabels[name]}`),
    ...found.state.map(({ line, what }) => `- Ledger line ${plain(line)} ${stateLabels[what]}.`),
    ...found.changedAnnotations.map(({ line, what }) => {
      const [then, now] = [earlier, later].map((plan) => annotationText(plan, line, what)) as [string, string];
      return `- ${line === undefined ? 'The plan' : `Line ${plain(line)}`} has different ${annotationLabels[what]}: ${then}; now ${now}.`;
    }),
    ...(found.resources.length > 0 ? [''] : []),
    ...found.resources.flatMap((resource) => resourceTexts(resource, shown, paint)),
  ];
  return `${rows.join('\n')}\n`;
}

/** Formats an informational field of a plan or line, such as its warnings. */
function annotationText(plan: PlanWithRequests, line: string | undefined, what: keyof typeof annotationLabels): string {
  const label = resourceLabelsOf(plan.shown).label;
  const from =
    line === undefined ? { warnings: plan.document.warnings } : plan.document.lines.find(({ id }) => id === line);
  const planned = from as Partial<PlannedLine> | undefined;
  const annotation = what === 'schema' ? riskText(planned?.schema ?? {}) : planned?.[what];
  if (annotation === undefined || annotation.length === 0) return 'none';
  if (typeof annotation === 'string') return plain(annotation);
  return annotation
    .map((one) => {
      if (typeof one === 'string') return plain(one);
      return 'kind' in one
        ? `${plain(label(one.resource))} ${driftLabels[one.kind]}`
        : `${plain(label(resourceOf(one)))} until ${formatUtc(one.until)}`;
    })
    .join(', ');
}

const annotationLabels = {
  accepted: 'accepted drift',
  drift: 'drift',
  ignored: 'ignored paths',
  redeploys: 'redeployments',
  schema: 'losses',
  warnings: 'warnings',
} as const;

function verdictOf({ same, sameEffects }: PlanComparison): string[] {
  if (same) return ['The plans are identical.'];
  return [
    sameEffects
      ? 'The plans make the same changes, but each needs its own approval.'
      : 'The plans make different changes.',
  ];
}

/** A plan's shown changes by line and key. */
type ChangeIndex = ReadonlyMap<string, ReadonlyMap<string, readonly ShownChange[]>>;

const indexChanges = ({ shown }: PlanWithRequests): ChangeIndex =>
  new Map(shown?.lines.map(({ id, changes }) => [id, Map.groupBy(changes, ({ key }) => key)]));

function resourceTexts(
  { line, resource, what, before, after, paths }: ResourceComparison,
  shown: readonly ChangeIndex[],
  paint: Painter,
): string[] {
  const [then, now] = shown.map((index) => index.get(line)?.get(resource)?.[0]);
  const label = plain(now?.label ?? then?.label ?? resource);
  const [symbol, tone] = (
    { new: ['+', 'done'], gone: ['-', 'open'], changed: ['~', 'open'], moved: ['~', 'same'] } as const
  )[what];
  const actions = `${before.join(', then ') || 'no change'} → ${after.join(', then ') || 'no change'}`;
  return [
    `${paint(tone, symbol)} ${plain(line)}  ${label}: ${before.join() === after.join() ? before.join(', then ') : actions}`,
    ...paths.map((path) => `      ${plain(path)}: ${bothTexts(fieldOf(then, path), fieldOf(now, path))}`),
  ];
}

/** Shows an attribute's change in the earlier and in the later plan. */
function bothTexts(then: ShownField | undefined, now: ShownField | undefined): string {
  if (!then && !now) return 'changed';
  const [earlier, later] = [then, now].map((field) =>
    field ? pathText(waitOf(field), field) : 'not in that plan',
  ) as [string, string];
  return earlier === later ? `${later}, with a different value` : `${earlier}; now ${later}`;
}

const waitOf = ({ after }: ShownField): Pick<PathEffect, 'waitsFor'> =>
  after.state === 'pending' ? { waitsFor: after.ref } : {};
