/** The table of a report's lines, and each line's changes below it. */

import { unreadNote } from '../../model/ledger/migration-record.ts';
import { excludedStackNote, isSkippedStack, type LineReport, type RunReport } from '../../model/run/report.ts';
import { code, message, prose } from '../text/escape.ts';
import { countOf, resourcesText } from '../text/group-changes.ts';
import { count, isReplaced, lineStyle, lineType, type StatusStyle, statusStyles } from '../text/labels.ts';
import { countByChangeType, groupedChanges, lineChanges } from '../text/planned-changes.ts';
import type { Block } from '../text/shorten.ts';
import { isWide } from '../text/values-hint.ts';
import { changeText, lineDetails } from './line-details.ts';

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

const named = ({ changes }: LineReport): string => `${resourcesText(changes)}, listed above`;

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
