/** Renders the dashboard issue. The output is deterministic, with no relative times, so unchanged data causes no update. */

import { commandOf } from '../../advice/command.ts';
import { hintOf, say } from '../../advice/sentences.ts';
import { needsLine, respellStored } from '../../advice/stored.ts';
import { type Code, codes } from '../../errors/codes.ts';
import { rootMarker } from '../../model/dashboard/marker.ts';
import type { RunKind } from '../../model/run/purpose/purpose.ts';
import { type Row, type RowState, rowState } from '../../store/dashboard/row.ts';
import { compareTexts } from '../../text/compare.ts';
import { consolePage, pageLink } from '../text/console-page.ts';
import { code, message, prose } from '../text/escape.ts';
import { count, formatUtc, sentence } from '../text/labels.ts';
import { driftLine, omittedDeletionsNote, overwriteNotes, pendingLines } from './change-lines.ts';
import type { CommandTarget, DashboardData } from './dashboard-data.ts';
import { environmentParts } from './environments.ts';
import { countsLine, statusBanner } from './header.ts';
import { fitParts, fixedPart, type Part } from './layout.ts';
import { requestNotes } from './request-notes.ts';
import { renderCheckbox, renderRepairAll, renderRowCheckboxes } from './row-checkboxes.ts';
import {
  byText,
  commitLink,
  driftSuffix,
  driftText,
  notesOf,
  pendingText,
  readerOfRow,
  rowName,
  runName,
} from './row-text.ts';
import { hasDestructiveChanges, tally } from './tally.ts';

/** GitHub refuses a body over 65,536 characters. */
export const maxDashboardLength = 60_000;

/** Lower ranks get space first, so actionable content is omitted last. */
const rank = {
  head: 0,
  row: { deploying: 1, pending: 2, 'preview-failed': 3, drift: 3, unknown: 4, 'in-sync': 5 },
  freeze: 1,
  destructive: 6,
  environments: 7,
  changes: 8,
  recent: 9,
} as const;

const sections: readonly { readonly state: RowState; readonly title: string; readonly intro?: string }[] = [
  { state: 'deploying', title: 'Deploying' },
  {
    state: 'pending',
    title: 'Pending',
    intro:
      'Select a checkbox to apply the listed changes. If they are out of date, nothing is applied and the row is updated.',
  },
  {
    state: 'drift',
    title: 'Drifted',
    intro:
      'These resources were changed outside Lockkeeper. **Repair** restores only their last applied configuration. Deleted resources are recreated without their data.',
  },
  { state: 'preview-failed', title: 'Plan failed' },
  { state: 'unknown', title: 'Not scanned' },
  { state: 'in-sync', title: 'In sync' },
];

/** Fits the body into `longest` characters: row names and checkboxes first, then destructive changes, then other changes. Every omission is noted. */
export function renderDashboard(data: DashboardData, longest = maxDashboardLength): string {
  const rows = data.rows.toSorted(byName);
  const byState = Object.groupBy(rows, rowState);
  const parts: readonly RowPart[] = [
    fixedPart(`${rootMarker}\n`, rank.head),
    fixedPart(statusBanner(tally(rows), data.pictures), rank.head),
    fixedPart(countsLine(tally(rows)), rank.head),
    ...data.freezes.map(freezeLine),
    fixedPart(`\n${rescanLine(data)}`, rank.head),
    ...renderRepairAll(rows, data).map((checkbox) => fixedPart(checkbox, rank.row.drift)),
    fixedPart(ageLine(data), rank.head),
    ...caution(byState),
    ...environmentParts(data.environments ?? [], data.at, rank.environments),
    ...(data.requests ?? []).map((report) => fixedPart(requestNotes(report, data.at), rank.row.pending)),
    ...sections.flatMap(({ state, title, intro }) => section(state, title, intro, byState[state] ?? [], data)),
    ...recent(rows, data.at),
    fixedPart(`\n---\n<sub>${footer(data)}</sub>\n`, rank.head),
  ];
  const { text: placed, left } = fitParts(parts, longest - omissionNoteLength);
  const text = sections.reduce((body, { state, title }) => withEmpty(body, title, byState[state] ?? [], left), placed);
  const hidden = parts.filter((part) => left.includes(part)).reduce((all, { rows: of = [] }) => all + of.length, 0);
  if (hidden === 0) return text.trimEnd();
  const scope = { environment: blankEnvironment, branch: data.at.branch };
  const commands = (['plan', 'scan'] as const).map((verb) => code(commandOf({ verb, scope }, data.at)));
  return `${text.trimEnd()}\n\n> [!NOTE]\n> ${count(hidden, 'row')} omitted for length, but included in the counts. Run ${commands.join(' or ')} to see pending changes or drift.`;
}

const blankEnvironment = 'ENVIRONMENT';

/** Space reserved for the notes about omitted rows. */
const omissionNoteLength = 900;

/** Adds a note under a heading whose rows were all omitted. User text is escaped, so it cannot match the heading. */
function withEmpty(body: string, title: string, rows: readonly Row[], left: readonly RowPart[]): string {
  const hidden = new Set(left.flatMap((part) => part.rows ?? []));
  if (rows.length === 0 || !rows.every((row) => hidden.has(row))) return body;
  const heading = `\n### ${title} (${rows.length})\n`;
  return body.replace(heading, () => `${heading}\nAll rows in this section were omitted for length.\n`);
}

/** `rows` are counted as omitted if the part does not fit. */
type RowPart = Part & { readonly rows?: readonly Row[] };

/** Sorts `web-2` before `web-10`. */
function naturalCompare(a: string, b: string): number {
  const [ours, theirs] = [a, b].map((name) => name.split(/(\d+)/)) as [string[], string[]];
  for (const [at, part] of ours.entries()) {
    const other = theirs[at] ?? '';
    const order = at % 2 === 1 && other !== '' ? Number(part) - Number(other) : compareTexts(part, other);
    if (order !== 0) return order;
  }
  return compareTexts(a, b);
}

type Named = Pick<Row, 'plan' | 'environment' | 'line'>;
const byName = (a: Named, b: Named): number =>
  naturalCompare(a.plan, b.plan) ||
  naturalCompare(a.environment, b.environment) ||
  naturalCompare(a.line ?? '', b.line ?? '');

function section(
  state: RowState,
  title: string,
  intro: string | undefined,
  rows: readonly Row[],
  data: DashboardData,
): RowPart[] {
  if (rows.length === 0) return [];
  const heading = fixedPart(`\n### ${title} (${rows.length})\n${intro === undefined ? '' : `\n${intro}\n`}`, rank.head);
  const silent = state === 'in-sync' ? rows.filter((row) => notesOf(row, data.at).length === 0) : [];
  if (silent.length <= maxExpandedInSyncRows)
    return [heading, ...rows.flatMap((row, at) => rowParts(row, data, rows.length - at))];
  const withNotes = rows.filter((row) => !silent.includes(row));
  return [
    heading,
    ...withNotes.flatMap((row, at) => rowParts(row, data, withNotes.length - at)),
    ...compactRows(silent),
  ];
}

/** Above this count, in-sync rows without notes are listed by name only, to save space. */
const maxExpandedInSyncRows = 20;

const namesPerPart = 20;

const compactRows = (rows: readonly Row[]): RowPart[] =>
  Array.from({ length: Math.ceil(rows.length / namesPerPart) }, (_, at) => {
    const some = rows.slice(at * namesPerPart, (at + 1) * namesPerPart);
    const text = `\n${some.map(rowName).join(', ')}${some.at(-1) === rows.at(-1) ? '.' : ','}\n`;
    return { rows: some, ...fixedPart(text, rank.row['in-sync']) };
  });

/** Splits a row into its heading with checkboxes, which is never truncated, and its collapsible details. */
function rowParts(row: Row, data: DashboardData, left: number): RowPart[] {
  const state = rowState(row);
  const head = `\n${headOf(row, data)}\n${[...overwriteNotes(row), ...notesOf(row, data.at)]
    .map((note) => `\n${note}\n`)
    .join('')}`;
  const checkboxes = renderRowCheckboxes(row, data);
  const named: RowPart = {
    rows: [row],
    ...fixedPart(`${head}${checkboxes.length === 0 ? '' : `\n${checkboxes.join('')}`}`, rank.row[state]),
  };
  const { destructive, others } = pendingLines(row);
  const drifted = (row.drift?.resources ?? []).map(driftLine);
  // Share the remaining space equally among the remaining rows.
  const share = 1 / left;
  const what = [
    ...(destructive === ''
      ? []
      : [{ ...fixedPart(`\n${destructive}`, rank.destructive), instead: `\n${omittedDeletionsNote}` }]),
    ...(others.length === 0 ? [] : [fold('Planned changes', others, share, row.pending?.more)]),
    ...(drifted.length === 0 ? [] : [fold('Drift details', drifted, share, row.drift?.more)]),
  ];
  return [named, ...what.map((part) => ({ ...part, under: named }))];
}

/** A collapsible list with as many lines as fit and a count of the rest. */
function fold(title: string, lines: readonly string[], share: number, more: true | undefined): Part {
  const [open, close] = [`\n<details><summary>${title}</summary>\n\n`, '\n</details>\n'];
  const notice = (n: number) =>
    n === 0 && !more ? '' : `- … and ${n === 0 ? 'more' : `${n} more`}, omitted for length\n`;
  const render = (room: number): string | undefined => {
    let left = room - open.length - close.length - notice(lines.length).length;
    const kept: string[] = [];
    for (const line of lines) {
      if (line.length > left) break;
      left -= line.length;
      kept.push(line);
    }
    return kept.length === 0 ? undefined : `${open}${kept.join('')}${notice(lines.length - kept.length)}${close}`;
  };
  const instead = `\n${title}: ${count(lines.length, 'resource')}${more ? ' and more' : ''}, omitted for length.\n`;
  return { rank: rank.changes, share, render, instead };
}

function headOf(row: Row, { at, environments, rows }: DashboardData): string {
  const name = `**${rowName(row)}**`;
  const { open, failed, pending, drift, lastRead } = row;
  const asOf = (read: { readonly commit: string; readonly run: string } | undefined): string =>
    ` · as of commit ${commitLink(read?.commit ?? '')}${read && at.console && read.run !== open?.run ? ` · run ${runName(read.run, at)}` : ''}`;
  switch (rowState(row)) {
    case 'deploying':
      return `${name} · ${openText(open as NonNullable<Row['open']>, at)}`;
    case 'preview-failed':
      return `${name} · ${code(failed?.code ?? '')} at ${commitLink(failed?.commit ?? '')}: ${prose(sentence(failed?.message ?? ''), 300)}${nextOf(row, at)}${pageLink(consolePage(at.console, failed?.run, failed?.line ?? row.line), ' ')}`;
    case 'pending':
      return `${name} · ${pendingText(pending?.counts ?? {})}${driftSuffix(row)}${asOf(pending)}${approvalNote(open, at, environments)}`;
    case 'drift':
      return `${name} · ${driftText(drift?.counts ?? {})}${asOf(drift)}${open?.box ? approvalNote(open, at, environments) : ''}`;
    case 'in-sync':
      return `${name}${hasStackRows(row, rows) ? ', apart from its stacks' : ''}${asOf(lastRead)}`;
    case 'unknown':
      return row.unsure ? `${name} · not fully scanned since the last run` : name;
  }
}

/** Whether a plan's row leaves out a stack that is not in sync. */
const hasStackRows = ({ plan, environment, line }: Row, rows: readonly Row[]): boolean =>
  line === undefined &&
  rows.some((one) => one.plan === plan && one.environment === environment && rowState(one) !== 'in-sync');

/** The hint for a failed plan. Empty for an error code that this version does not know. */
function nextOf({ failed, ...row }: Row, at: CommandTarget): string {
  if (failed === undefined || !Object.hasOwn(codes, failed.code)) return '';
  const reader = { ...readerOfRow(row, at), run: failed.run, line: failed.line ?? row.line };
  const hint = hintOf({ ...failed, code: failed.code as Code }, reader);
  // Older rows do not name the line that failed, and spell their commands.
  if (failed.next || failed.hint === undefined) return ` **Next:** ${message(hint)}`;
  const isUsable = reader.line !== undefined || !needsLine(hint);
  return ` **Next:** ${message(isUsable ? respellStored(hint, reader) : say(reader, { verb: 'log', when: 'For details' }))}`;
}

/** Describes a run in progress. Plan runs and scans never appear in a row. */
const activityLabels: Readonly<Record<RunKind, (commit: string) => string>> = {
  plan: (commit) => `is planning commit ${commit}`,
  apply: (commit) => `is applying commit ${commit}`,
  destroy: () => 'is destroying resources',
  prune: () => 'is removing resources',
  recover: () => 'is recovering the ledger',
  drift: () => 'is scanning',
};

const openText = (
  { run, kind, commit, by, box, rests, startedAt }: NonNullable<Row['open']>,
  at: CommandTarget,
): string => {
  const doing = box === 'repair' ? 'is repairing drift' : activityLabels[kind](commitLink(commit));
  const waits = rests === 'waiting' ? ' and waiting for an event' : '';
  return `run ${runName(run, at)} ${doing}${waits} · since ${formatUtc(startedAt)}${byText(by)}`;
};

function approvalNote(open: Row['open'], at: CommandTarget, environments: DashboardData['environments'] = []): string {
  if (open?.rests !== 'asking') return '';
  const known = environments.flatMap(({ next }) => next).find(({ run }) => run === open.run);
  const needsApproval = known?.waits.some(({ reason }) => reason === 'approval') ?? true;
  return ` · run ${runName(open.run, at)} ${needsApproval ? 'is waiting for approval' : 'is open'}`;
}

const freezeLine = ({ environment, until, by, reason }: DashboardData['freezes'][number]): Part =>
  fixedPart(
    `\n🧊 ${code(environment)} is frozen until ${formatUtc(until)} by ${code(by)}: ${prose(sentence(reason), 300)}\n`,
    rank.freeze,
  );

function rescanLine(data: DashboardData): string {
  const { lastRescan, scanning, rescan } = data;
  const names = [...new Set(scanning.toSorted(byName).map(rowName))];
  const now = names.length === 0 ? '' : ` · scanning ${named(names)}`;
  const last = lastRescan ? ` · last requested ${formatUtc(lastRescan.at)}${byText(lastRescan.by)}` : '';
  const label = `Rescan all (read-only)${last}${now}`;
  return renderCheckbox({ box: 'rescan', plan: '', environment: '', ...rescan }, label, data);
}

/** The issue cannot be edited while the App has no access, so it shows its own age. The day alone spares an edit after every scan. */
function ageLine({ rows }: DashboardData): string {
  const [oldest] = rows.flatMap(({ lastRead }) => lastRead?.asOf.at ?? []).sort();
  return oldest === undefined ? '' : `\nThe oldest result here is from ${oldest.slice(0, 10)}.\n`;
}

/** A warning at the top about destructive changes and missing resources. Never omitted. */
function caution(rows: Partial<Record<RowState, readonly Row[]>>): Part[] {
  const destructive = (rows.pending ?? []).filter(hasDestructiveChanges).map(rowName);
  const gone = (rows.drift ?? []).filter(({ drift }) => (drift?.counts.gone ?? 0) > 0).map(rowName);
  const notice = [
    ...(destructive.length === 0 ? [] : [`> Pending changes will delete or replace resources: ${named(destructive)}.`]),
    ...(gone.length === 0 ? [] : [`> Managed resources are missing: ${named(gone)}.`]),
  ];
  return notice.length === 0 ? [] : [fixedPart(`\n> [!CAUTION]\n${notice.join('\n>\n')}\n`, rank.head)];
}

const maxNamesLength = 2_000;

function named(rows: readonly string[]): string {
  let room = maxNamesLength;
  const end = rows.findIndex((row) => {
    room -= row.length + 2;
    return room < 0;
  });
  if (end === 0) return count(rows.length, 'row');
  return end < 0 ? rows.join(', ') : `${rows.slice(0, end).join(', ')} and ${count(rows.length - end, 'more row')}`;
}

const maxRecent = 10;

/** The latest deployments, newest first. */
function recent(rows: readonly Row[], target: CommandTarget): Part[] {
  const applied = rows.flatMap((row) => (row.applied ? [{ row, ...row.applied }] : []));
  const newest = applied.toSorted((a, b) => compareTexts(b.at, a.at)).slice(0, maxRecent);
  if (newest.length === 0) return [];
  const lines = newest.map(
    ({ row, run, commit, at, by }) =>
      `- ${formatUtc(at)} · ${rowName(row)} · commit ${commitLink(commit)} · run ${runName(run, target)}${byText(by)}\n`,
  );
  return [fixedPart(`\n### Recently deployed\n\n${lines.join('')}`, rank.recent)];
}

const footer = ({ previews, at }: DashboardData): string =>
  `${previews === 0 ? 'No active pull request previews' : count(previews, 'active pull request preview')} · Lockkeeper updates this issue automatically and overwrites manual edits.${pageLink(consolePage(at.console), ' ')}`;

/** Replaces a disabled dashboard's body, so that no stale data or dead checkboxes remain. @param at when the change was detected, ISO 8601. */
export const renderDisabledDashboard = ({
  at,
  branch,
  installation,
}: {
  readonly at: string;
  readonly branch: string;
  readonly installation?: string | undefined;
}): string =>
  [
    rootMarker,
    `**This dashboard is disabled** as of ${formatUtc(at)} and is no longer updated. It is not enabled by ${code('lockkeeper.yaml')} on ${code(branch)}.`,
    '',
    `Set ${code('dashboard: {enabled: true}')} to enable it again in this issue. Run ${code(commandOf({ verb: 'list-runs' }, { installation }))} to list recent runs.`,
  ].join('\n');
