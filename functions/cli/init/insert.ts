import { isMap, isSeq, parseDocument, type YAMLSeq } from 'yaml';
import { type LockkeeperError, usageError } from '../../../shared/errors/error.ts';
import { blockLines, flowText, type NewLine } from './model/line-text.ts';

/**
 * Appends lines to `changes` in a valid plan file. Keeps every existing byte but the brackets of `changes: []`, and matches the file's indentation and line endings.
 * @returns the new file and the inserted text.
 * @throws LockkeeperError USAGE if `changes` is an alias or not a list.
 */
export function appendLines(
  bytes: Buffer,
  lines: readonly NewLine[],
  comment: string,
): { readonly bytes: Buffer; readonly added: string } {
  const text = bytes.toString('utf8');
  const document = parseDocument(text, { keepSourceTokens: true, logLevel: 'silent', merge: true, uniqueKeys: false });
  const changes = isMap(document.contents) ? document.contents.get('changes', true) : undefined;
  if (!isSeq(changes) || !changes.srcToken || !changes.range) throw cannotAdd(lines);
  const isBlock = isMap(document.contents) && !document.contents.flow;
  const empty = /^changes:( \[\])(?=\r?$)/dm.exec(text)?.indices?.[1];
  const {
    at,
    added,
    end = at,
  } = isBlock && empty?.[1] === changes.range[1]
    ? replaceEmptyList(text, empty, lines, comment)
    : changes.srcToken.type === 'flow-collection'
      ? insertInFlowList(text, changes, lines)
      : insertInBlockList(text, changes, lines, comment);
  const [from, to] = [at, end].map((offset) => Buffer.byteLength(text.slice(0, offset)));
  return { bytes: Buffer.concat([bytes.subarray(0, from), Buffer.from(added), bytes.subarray(to)]), added };
}

interface Insertion {
  /** UTF-16 offset into the text. */
  readonly at: number;
  readonly added: string;
  /** Where the text that it replaces ends. Default: `at`. */
  readonly end?: number;
}

const newlineOf = (text: string): string => /\r?\n/.exec(text)?.[0] ?? '\n';

function replaceEmptyList(
  text: string,
  [at, end]: [number, number],
  lines: readonly NewLine[],
  comment: string,
): Insertion {
  const rows = [`# ${comment}`, ...lines.flatMap(blockLines)].map((row) => `${newlineOf(text)}  ${row}`);
  return { at, end, added: rows.join('') };
}

function insertInFlowList(text: string, changes: YAMLSeq, lines: readonly NewLine[]): Insertion {
  const token = changes.srcToken as Extract<typeof changes.srcToken, { type: 'flow-collection' }>;
  const close = token.end.find(({ type }) => type === 'flow-seq-end');
  const last = changes.items.at(-1) as { readonly range?: readonly [number, number, number] } | undefined;
  if (!close) throw cannotAdd(lines);
  const written = lines.map(flowText).join(', ');
  if (!last?.range) return { at: token.start.offset + 1, added: written };
  // Insert directly after the last item and its trailing comma, before any comment or line break.
  const comma = /^\s*,/.test(text.slice(last.range[1], close.offset))
    ? text.indexOf(',', last.range[1]) + 1
    : undefined;
  return comma === undefined ? { at: last.range[1], added: `, ${written}` } : { at: comma, added: ` ${written},` };
}

function insertInBlockList(text: string, changes: YAMLSeq, lines: readonly NewLine[], comment: string): Insertion {
  const token = changes.srcToken as Extract<typeof changes.srcToken, { type: 'block-seq' }>;
  // Comments that close the list are a last item without a dash.
  const dash = token.items.flatMap(({ start }) => start).findLast(({ type }) => type === 'seq-item-ind');
  const last = changes.items.at(-1) as { readonly range?: readonly [number, number, number] } | undefined;
  if (!dash || !last?.range) throw cannotAdd(lines);
  const indent = text.slice(lineStart(text, dash.offset), dash.offset).replace(/^\uFEFF/, '');
  if (indent.trim() !== '') throw cannotAdd(lines);
  const newline = newlineOf(text);
  const block = [`# ${comment}`, ...lines.flatMap(blockLines)].map((line) => indent + line).join(newline);
  const end = endOfItem(text, last.range[1]);
  const startsLine = end === lineStart(text, end);
  return { at: end, added: startsLine ? `${block}${newline}` : `${newline}${block}` };
}

const lineStart = (text: string, at: number): number => text.lastIndexOf('\n', at - 1) + 1;

/** Returns the offset after the item's last line, including a trailing comment. */
function endOfItem(text: string, at: number): number {
  if (text[at - 1] === '\n') return at;
  const end = text.indexOf('\n', at);
  return end < 0 ? text.length : end + 1;
}

const cannotAdd = (lines: readonly NewLine[]): LockkeeperError =>
  usageError(
    'Cannot append lines to `changes` in its current form.',
    `Write it as a plain list, or add these manually: ${lines.map(flowText).join(' ')}`,
  );
