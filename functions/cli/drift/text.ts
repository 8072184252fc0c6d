import { causeTexts } from '../../../shared/drift/format/causes.ts';
import type { ReadDocument } from '../../../shared/drift/format/read-document.ts';
import {
  type Attribute,
  type DriftRecord,
  type Status,
  statuses,
  type Unobserved,
  type UnobservedReason,
} from '../../../shared/drift/format/record.ts';
import { type Block, rollUpByBlock, rollUpOrder } from '../../../shared/drift/format/roll-up.ts';
import { setApartTexts } from '../../../shared/drift/format/set-apart.ts';
import { isTime } from '../../../shared/drift/format/validate-record.ts';
import { formatShowPattern } from '../../../shared/drift/readers/parsing/show.ts';
import { parseAttributePath } from '../../../shared/json/attribute-path.ts';
import { isAcceptedEdit } from '../../../shared/model/scan/accepted.ts';
import type { Painter } from '../../../shared/render/terminal/paint.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { formatUtc } from '../../../shared/render/text/labels.ts';
import { showLiteral } from '../../../shared/render/text/literal.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import type { Screen } from '../../queries/result.ts';

const marks: Readonly<Record<Status, readonly [mark: string, tone: Parameters<Painter>[0], words: string]>> = {
  'in-sync': ['=', 'done', 'in sync'],
  drifted: ['~', 'bad', 'drifted'],
  pending: ['+', 'open', 'pending'],
  missing: ['-', 'bad', 'missing'],
  unclaimed: ['!', 'bad', 'unclaimed'],
  undeclared: ['*', 'open', 'undeclared'],
  runtime: ['=', 'same', 'runtime'],
  recorded: ['.', 'same', 'recorded'],
  'not-observed': ['?', 'open', 'not observed'],
};

const acceptedMark: (typeof marks)[Status] = ['~', 'open', 'accepted'];

const reasonLabels: Readonly<Record<UnobservedReason, string>> = {
  'not-reached': 'the read ended before reaching it',
  'read-failed': 'the read failed',
  filtered: 'excluded by a flag or setting',
  'cannot-read': 'it cannot be read',
  'in-motion': 'a run was changing it',
  'preview-failed': 'its desired state is unknown',
  'no-credentials': 'there were no credentials to read it',
  'no-binding': 'its environment has no target to read',
  'unsupported-kind': 'the engine cannot read this kind of resource',
};

const partsHint =
  'No apply reverts a policy, rule or setting that no released resource declares. Remove it, import it and release that, or add its path to drift.ignore in lockkeeper.yaml.';

/** `columns` is the terminal's width, and `width` that of the address column. */
interface Layout {
  readonly paint: Painter;
  readonly columns?: number | undefined;
  readonly width: number;
}

/** Columns reserved for the status after the address. */
const statusColumns = 18;

/** Renders a drift document as a list, most urgent first, followed by the suggested commands in `next`. */
export function driftText(
  document: ReadDocument,
  { paint, columns }: Pick<Screen, 'paint'> & { readonly columns?: number | undefined },
  next: readonly string[] = [],
): string {
  const { records, member = '' } = document;
  const about = document as ReadDocument & { readonly environment?: unknown; readonly scope?: unknown };
  const where = [about.environment, about.scope].filter((part) => typeof part === 'string').map((part) => plain(part));
  const found = countTexts(document);
  const others = records.filter((record) => record.member !== member);
  const byStack = Map.groupBy(others, (record) => record.member);
  const own = byStack.size === 0 ? records : records.filter((record) => record.member === member);
  const isFromTool = own.length === 0 ? 'input' in document : own.some(({ engine }) => engine !== 'lockkeeper');
  const widest = Math.min(60, (columns ?? Number.POSITIVE_INFINITY) - statusColumns);
  const width = records.reduce((most, { address }) => Math.max(most, plain(address).length), 0);
  const layout = { paint, columns, width: Math.max(0, Math.min(widest, width)) };
  const rows = [
    `${isFromTool ? 'Member' : 'Plan'} ${plain(member)}${where.length === 0 ? '' : ` in ${where.join(', scope ')}`}: ${found.length === 0 ? 'nothing to read' : found.join(', ')}`,
    ...(own.length === 0 ? [] : ['']),
    ...(isFromTool ? blockRows(own, layout) : mostUrgentFirst(own).flatMap((record) => recordRows(record, layout))),
    ...[...byStack].flatMap(([name, stackRecords]) => ['', `Stack ${plain(name)}`, ...blockRows(stackRecords, layout)]),
    ...hiddenValuesHint(records, isFromTool, paint),
    ...(records.some(({ attributes }) => attributes?.some(({ part }) => part)) ? ['', paint('same', partsHint)] : []),
    ...notesOf(document).flatMap((note) => ['', `${paint('open', '?')} ${plain(note)}`]),
    ...(next.length === 0 ? [] : ['', ...next]),
    '',
  ];
  // Do not wrap a lone address, so that it can be copied.
  return rows.map((row) => (/^\s*\S+ \S+$/.test(row) ? row : wrapLines(row, columns))).join('\n');
}

function countTexts({ records, counts }: ReadDocument): string[] {
  const inSync = records.filter((record) => record.status === 'in-sync' && !isAcceptedEdit(record));
  const partly = inSync.filter(({ attributesUnobserved }) => attributesUnobserved !== undefined).length;
  const accepted = records.filter(isAcceptedEdit).length;
  const found = statuses.flatMap((status) => {
    const n = status === 'in-sync' ? counts[status] - accepted : counts[status];
    const note = status === 'in-sync' && partly > 0 ? ` (${partly} partly compared)` : '';
    return n > 0 ? [`${n} ${marks[status][2]}${note}`] : [];
  });
  return accepted > 0 ? [...found, `${accepted} accepted`] : found;
}

/** Returns nothing for an ingested document, because `drift ingest` has already reported its notes. */
export function notesOf(document: ReadDocument): readonly string[] {
  const { notes, input } = document as ReadDocument & { readonly notes?: readonly string[]; readonly input?: unknown };
  return input === undefined ? (notes ?? []) : [];
}

const mostUrgentFirst = <T extends { readonly status: Status }>(all: readonly T[]): T[] =>
  all.toSorted((a, b) => rollUpOrder.indexOf(a.status) - rollUpOrder.indexOf(b.status));

/** Lists a stack's resources, grouping the instances of each block. */
function blockRows(records: readonly DriftRecord[], layout: Layout): string[] {
  const { paint, width } = layout;
  const blocks = rollUpByBlock(records).flatMap((block): Block[] =>
    block.node === null
      ? block.records.map((record) => ({ ...block, status: record.status, records: [record] }))
      : [block],
  );
  return mostUrgentFirst(blocks).flatMap((block) => {
    const rows = (indent: string) =>
      mostUrgentFirst(block.records).flatMap((record) => recordRows(record, layout).map((row) => indent + row));
    if (block.records.length === 1) return rows('');
    const [mark, tone, label] = marks[block.status];
    const of = `${block.counts[block.status]} of ${block.records.length} ${label}`;
    return [`${paint(tone, mark)} ${plain(blockName(block)).padEnd(width)}  ${paint(tone, of)}`, ...rows('  ')];
  });
}

/** Strips the member and root prefix from a block's node. */
function blockName({ node, records }: Block): string {
  const [first] = records;
  const member = first?.member ?? '';
  const below = [`${member}/${member}/`, `${member}/`].find((prefix) => node?.startsWith(prefix));
  return below === undefined ? (node ?? '') : (node ?? '').slice(below.length);
}

/** Explains how to reveal values, if any are hidden. */
function hiddenValuesHint(records: readonly DriftRecord[], isFromTool: boolean, paint: Painter): string[] {
  for (const { resourceType: type, attributes = [] } of records) {
    const hidden = attributes.find(
      ({ before, after, sensitive }) => before === undefined && after === undefined && sensitive !== true,
    );
    const segments = hidden === undefined ? undefined : parseAttributePath(hidden.path);
    if (type === undefined || segments === undefined) continue;
    const listed = plain(formatShowPattern({ type, segments }));
    const where = isFromTool ? `pass --show '${listed}'` : `add ${listed} to drift.show in lockkeeper.yaml`;
    return ['', paint('same', `Values are hidden by default. To see one, ${where}.`)];
  }
  return [];
}

function recordRows(record: DriftRecord, { paint, columns, width }: Layout): string[] {
  const [mark, tone, label] = isAcceptedEdit(record) ? acceptedMark : marks[record.status];
  const address = plain(record.address);
  // Move the status to the next row rather than break a long address.
  const isLong = columns !== undefined && address.length > width && address.length + label.length + 4 > columns;
  return [
    ...(isLong
      ? [`${paint(tone, mark)} ${address}`, `    ${paint(tone, label)}`]
      : [`${paint(tone, mark)} ${address.padEnd(width)}  ${paint(tone, label)}`]),
    ...causeTexts(record).map((text) => `    ${text}`),
    ...reasonRows(record, paint),
    ...sinceRows(record, paint),
    ...(record.attributes ?? []).map((attribute) => `    ${plain(attribute.path)}${valuesText(attribute, paint)}`),
    ...setApartTexts(record).map((text) => `    ${paint('same', `not drift, ${plain(text)}`)}`),
  ];
}

/** Explains why a resource, or some of its attributes, was not observed. */
function reasonRows(record: DriftRecord, paint: Painter): string[] {
  const { unobserved, attributesUnobserved } = record;
  const lead = isAcceptedEdit(record) ? '' : 'not compared: ';
  const text = ({ reason, detail }: Unobserved): string => {
    if (detail === undefined) return reasonLabels[reason];
    return reason === 'filtered' ? plain(detail) : `${reasonLabels[reason]}: ${plain(detail)}`;
  };
  return [
    ...(unobserved === undefined ? [] : [`    ${paint('same', text(unobserved))}`]),
    ...(attributesUnobserved === undefined ? [] : [`    ${paint('same', `${lead}${text(attributesUnobserved)}`)}`]),
  ];
}

function sinceRows({ evidence = {} }: DriftRecord, paint: Painter): string[] {
  const { firstSeen, cleanAt, lastRun, pending } = evidence as Readonly<Record<string, unknown>>;
  const facts = [
    ...(isTime(firstSeen) ? [`first seen ${formatUtc(firstSeen)}`] : []),
    ...(isTime(cleanAt) ? [`last clean ${formatUtc(cleanAt)}`] : []),
    ...(typeof lastRun === 'string' ? [`last written by run ${plain(lastRun.slice(0, 12))}`] : []),
    ...(pending === true ? ['the expected value is unknown because a change is also pending'] : []),
  ];
  return facts.length === 0 ? [] : [`    ${paint('same', facts.join(', '))}`];
}

/** Formats `expected → live`. */
function valuesText({ before, after, sensitive }: Attribute, paint: Painter): string {
  if (sensitive) return `  ${paint('same', '(sensitive)')}`;
  const text = (value: unknown): string => {
    if (value === undefined) return '…';
    const { quoted, bare, note } = showLiteral(typeof value === 'string' ? value : JSON.stringify(value), 200);
    return (typeof value === 'string' ? quoted : bare) + note;
  };
  return before === undefined && after === undefined ? '' : `  ${text(before)} → ${text(after)}`;
}
