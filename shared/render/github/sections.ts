import { hintOf } from '../../advice/problem.ts';
import { type Reader } from '../../advice/reader.ts';
import { driftMessage, readerOfRunProblem } from '../../advice/report.ts';
import { say } from '../../advice/sentences.ts';
import { everyProblem } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import { unreadNote } from '../../model/ledger/migration-record.ts';
import {
  excludedStackNote,
  isSkippedStack,
  type LineReport,
  type PreviewAddress,
  type RunReport,
} from '../../model/run/report.ts';
import { isRemoval } from '../../model/run/run-kind.ts';
import { isLinkable } from '../../plan/preview-address.ts';
import { expirySteps } from '../text/approval-text.ts';
import { consolePage, diffPage, pageLink } from '../text/console-page.ts';
import { code, message, prose } from '../text/escape.ts';
import { countOf, groupDrift } from '../text/group-changes.ts';
import {
  count,
  driftLabels,
  isReplaced,
  lineStyle,
  lineType,
  type StatusStyle,
  sentence,
  standaloneDriftMessage,
  statusStyles,
  undoStep,
} from '../text/labels.ts';
import { failedLines, isProblemOf } from '../text/outcome.ts';
import { countByChangeType, groupedChanges, lineChanges } from '../text/planned-changes.ts';
import { releaseTexts } from '../text/promotion.ts';
import type { Block } from '../text/shorten.ts';
import { type ReadReport } from '../text/shown-report.ts';
import { isUnmanaged, unmanagedText } from '../text/unmanaged.ts';
import { isToolLine, isWide, valuesHintSentences } from '../text/values-hint.ts';
import { changeText, lineDetails } from './line-details.ts';

/** A list that counts its omitted items as `noun`. */
export function listBlock(items: readonly string[], noun: string, rank = 0, head = '\n'): Block {
  return { head, items, tail: '', left: (n) => count(n, noun), rank };
}

/** Comes first, so that nobody takes a partial release for a whole one. */
export function selectionSection(report: ReadReport): Block {
  const items = releaseTexts(report, code, message).map((text) => `- ${text}`);
  return { ...listBlock(items, 'selection note'), share: 1 / 4 };
}

/** Lists errors with their hints, run-level errors first. */
export function problemsSection(report: ReadReport): Block {
  const bad = failedLines(report);
  const ofRun = report.problem
    ? everyProblem(report.problem).filter((problem) => !bad.some((line) => isProblemOf(line, problem)))
    : [];
  const format = (problem: Problem, line: string) => problemText(problem, { ...report.reader, line });
  const ofLines = bad.map(
    (line) =>
      `- ${code(line.id)} ${statusStyles[line.status].word}${line.problem ? `: ${format(line.problem, line.id)}` : '.'}${pageLink(consolePage(report, report.run, line.id), ' ')}`,
  );
  const hints = expirySteps(report).map((step) => `- ${message(say(report.reader, step))}`);
  const items = [
    ...ofRun.map((problem) => `- ${problemText(problem, readerOfRunProblem(report, report.reader))}`),
    ...ofLines,
    ...hints,
  ];
  return { ...listBlock(items, 'error'), share: 2 / 3 };
}

/** Lists the updates that a failed run did not roll back. */
export const notUndoneSection = (report: RunReport): Block =>
  list(
    report.rollback ? '**Written before the failure.**' : '**Not undone.** These updates remain in effect:',
    report.notUndone,
    (n) => `${count(n, 'update')} not undone`,
    1,
  );

/** Lists the changes that a run applied before it ended early. */
export const alreadyAppliedSection = (report: ReadReport): Block =>
  list(
    report.rollback ? '**Already applied.**' : `**Already applied.** ${message(say(report.reader, undoStep))}`,
    report.stays ?? [],
    (n) => count(n, 'applied resource'),
    1,
  );

/** Lists the resources that a destroy or rollback did not delete, with the reasons. */
export const keptSection = (report: RunReport): Block =>
  list(
    isRemoval(report.kind) ? '**Kept**, but no longer managed here:' : '**Kept**:',
    report.kept,
    (n) => count(n, 'kept resource'),
    3,
  );

/** What to do about the lists above. */
export const nextSection = ({ next = [], reader }: ReadReport): Block =>
  listBlock(
    next.map((step) => `- ${message(say(reader, step), maxHintLength)}`),
    'next step',
    1,
  );

export function linesTable(report: RunReport): Block {
  const row = (line: LineReport) => {
    const { glyph, word } = plannedStyle(line, report);
    const summary = isNamedAbove(line, report) ? named(line) : detailsCell(line);
    return `| ${glyph} | ${code(line.id)} | ${code(lineType(line))} | ${word} | ${summary} |`;
  };
  return {
    head: '\n| | Line | Op | Status | Details |\n|---|---|---|---|---|\n',
    // Unchanged lines go last.
    items: report.lines.toSorted((one, other) => Number(isIdle(one)) - Number(isIdle(other))).map(row),
    tail: '',
    left: (n) => `${count(n, 'row')} of the table`,
    rank: 2,
  };
}

/** Shows counts for a line with several change types, because its status names only one. */
function plannedStyle(line: LineReport, report: RunReport): Pick<StatusStyle, 'glyph' | 'word'> {
  const statusStyle = lineStyle(line, report);
  if (statusStyle !== statusStyles[line.status] || !planned.has(line.status)) return statusStyle;
  const counts = countByChangeType(lineChanges(line));
  const { glyph } = isReplaced(line) ? { glyph: '♻️' } : statusStyle;
  if (counts.length > 1) return { glyph, word: counts.map(([type, n]) => `${type} ${n}`).join(', ') };
  return { glyph, word: isReplaced(line) ? 'replace' : statusStyle.word };
}

const planned: ReadonlySet<LineReport['status']> = new Set(['create', 'update', 'delete', 'adopt']);

/** Lists the resources that differ from the ledger. */
export function driftSection(report: ReadReport): Block {
  const row = (found: DriftItem) => {
    const item = { ...found, message: driftMessage(found, report.reader) };
    const [whole, where] = [standaloneDriftMessage(item), item.line === undefined ? '' : ` (line ${code(item.line)})`];
    if (whole !== undefined) return `- ${message(whole)}${where}.`;
    return `- ${code(item.resource.label ?? item.resource.key)} ${driftLabels[item.kind]}${where}: ${message(item.message)}`;
  };
  const drifted = groupDrift(report.drift, isToolLine).filter((item) => !isUnmanaged(item));
  return listBlock(drifted.map(row), 'drift finding', 3, '\n**Drift**\n');
}

/** One counted line, which unfolds to the names. */
export function unmanagedSection({ drift }: RunReport): Block {
  const unmanaged = drift.filter(isUnmanaged);
  const items = unmanaged.map(({ resource }) => `- ${code(resource.label ?? resource.key)}`);
  const head = `\n<details>\n<summary>${unmanagedText(unmanaged)}</summary>\n\n`;
  return { ...listBlock(items, 'unmanaged resource', 6, head), tail: '\n\n</details>' };
}

/** Links to the preview. Several addresses are listed with their lines. */
export function previewsSection({ previews = [] }: RunReport): Block {
  const links = previews.flatMap((one) => (isLinkable(one.url) ? [{ line: one.line, text: previewLink(one) }] : []));
  const items = links.map(({ line, text }) =>
    links.length === 1 ? `**Preview:** ${text}` : `- ${code(line)}: ${text}`,
  );
  return { ...listBlock(items, 'preview link', 0, links.length === 1 ? '\n' : '\n**Previews**\n'), share: 1 / 4 };
}

const previewLink = ({ url, commitUrl }: PreviewAddress): string =>
  `<${url}>${isLinkable(commitUrl) ? ` ([this commit](${commitUrl}))` : ''}`;

export function warningsSection(report: ReadReport): Block {
  const items = report.warnings.map((warning) => `- ${problemText(warning, report.reader)}`);
  return listBlock(items, 'warning', 4, '\n**Warnings**\n');
}

/** Shared by all wide stacks, so that each fits in a check's text. */
const wideDetailsBytes = 28_000;

/** Renders a collapsible attribute diff for each changed line. */
export function detailsSection(report: RunReport): Block {
  const room = wideDetailsBytes / report.lines.filter(isWide).length;
  const items = report.lines
    .filter((line) => !isNamedAbove(line, report) && (changesOf(line).length > 0 || hasNotes(line)))
    .map((line) => lineDetails(line, room));
  return { head: '', items, tail: '', left: (n) => `the details of ${count(n, 'line')}`, rank: 5 };
}

/** Where to read the values that the details leave out. */
export function valuesNote(report: ReadReport): Block {
  const items = valuesHintSentences(report).map((text) => `${message(text)}${pageLink(diffPage(report), ' ')}`);
  return listBlock(items, 'hint', 1);
}

const hasNotes = ({ notes = {} }: LineReport): boolean => Object.keys(notes).length > 0;

/** Whether the approval section's list of deletions already covers this line. */
const isNamedAbove = (line: LineReport, { status, approvalRequest }: RunReport): boolean =>
  status === 'awaiting' &&
  approvalRequest !== undefined &&
  !hasNotes(line) &&
  !isWide(line) &&
  line.status === 'delete' &&
  line.changes.every(isBareDeletion);

const isBareDeletion = ({ kind, fields }: LineReport['changes'][number]): boolean =>
  kind === 'delete' && fields.length === 0;

const named = ({ changes }: LineReport): string => `${count(changes.length, 'resource')}, listed above`;

/** A hint can hold three commands with their flags and comments. */
const maxHintLength = 2000;

/** Formats a problem with its next step. */
export function problemText(problem: Problem, reader: Reader): string {
  const { file, line, column } = problem.at ?? {};
  const at = file === undefined ? '' : ` at ${code(`${file}:${line}:${column}`)}`;
  return `**${problem.code}**${at}: ${message(sentence(problem.message))} **Next:** ${message(hintOf(problem, reader), maxHintLength)}`;
}

function list(title: string, entries: readonly string[], left: Block['left'], rank: number): Block {
  return { head: `\n${title}\n`, items: entries.map((entry) => `- ${message(entry)}`), tail: '', left, rank };
}

const changesOf = (line: LineReport): LineReport['changes'] =>
  line.changes.filter((change) => change.kind !== 'unchanged');

/** The last table cell: the line's wait reason, error code or changes. Adoptions are always named. */
function detailsCell(line: LineReport): string {
  const changes = groupedChanges(line);
  const adopted = changes.filter(({ adopts }) => adopts).map(({ label }) => code(label));
  const taken = adopted.length === 0 ? '' : `, adopt ${adopted.join(', ')}`;
  if (line.waitingFor !== undefined) return `waiting for ${prose(line.waitingFor)}${taken}`;
  if (line.waitingOn !== undefined) return `waiting for line ${code(line.waitingOn)}${taken}`;
  if (line.problem) return line.problem.code;
  if (line.notes?.[excludedStackNote] !== undefined) return 'excluded: not planned or applied';
  if (isSkippedStack(line)) return 'not planned: same files and inputs';
  if (line.notes?.['rebuild'] !== undefined) return message(`rebuild: ${line.notes['rebuild']}`);
  if (line.notes?.['accepted'] !== undefined) return message(line.notes['accepted']);
  if (line.earlier && changes.length === 0) return line.earlier.map((label) => code(label)).join(', ');
  if (line.notes?.[unreadNote] !== undefined && changes.length === 0) return `${unreadNote}: no watched file changed`;
  if (line.notes?.['ignored'] !== undefined && changes.length === 0)
    return message(`ignored: ${line.notes['ignored']}`);
  const named = changes
    .toSorted((one, other) => weightOf(one) - weightOf(other))
    .filter((change, at) => at < maxNamesPerRow || change.adopts);
  const more = changes.length > named.length ? ` and ${countOf(changes) - countOf(named)} more` : '';
  return `${named.map((change) => `${changeText(change)} ${code(change.label)}`).join(', ')}${more}`;
}

const maxNamesPerRow = 3;

/** Sorts destructive changes first, then adoptions. */
const weightOf = ({ kind, replaces, adopts }: LineReport['changes'][number]): number =>
  kind === 'delete' || replaces ? 0 : adopts ? 1 : 2;

const isIdle = ({ status, earlier }: LineReport): boolean => status === 'unchanged' && earlier === undefined;
