import { type DriftedResource, destroys, type PendingChange, type Row } from '../../dashboard/row.ts';
import type { Side } from '../../engine/value.ts';
import { code, prose } from '../escape.ts';
import { sideMarkup } from '../side.ts';
import { byRelevance, changeWord, forcesText, replaceSymbol, utc } from '../words.ts';
import { driftedWords, runName } from './row-words.ts';

/** Renders a deletion or replacement. A row shows either all of these or none. */
export const destructiveLine = (one: PendingChange): string =>
  `* ⚠️ **${one.change.replaces ? 'REPLACE' : 'DELETE'}** ${code(one.change.label)}, line ${code(one.line)}${one.change.replaces ? ` (${replaceSymbol(one.change)}): ${fields(one).join(', ')}` : ''}\n`;

export const changeLine = (one: PendingChange): string => {
  const since = one.firstSeen === undefined ? '' : ` (first detected ${utc(one.firstSeen)})`;
  const also = one.drifted === undefined ? '' : `, also ${driftedWords[one.drifted]}${since}`;
  const listed = fields(one);
  return `- ${changeWord(one.change)} ${code(one.change.label)}, line ${code(one.line)}${also}${listed.length === 0 ? '' : `: ${listed.join(', ')}`}\n`;
};

const most = 10;
const capped = (texts: readonly string[]): string[] => (texts.length <= most ? [...texts] : [...texts.slice(0, most), `and ${texts.length - most} more`]);

const fields = ({ change }: PendingChange): string[] =>
  capped(
    byRelevance(change.fields).map(
      (field) =>
        `${code(field.path, 80)}${change.kind === 'create' ? '' : ` ${side(field.before, field.after)} → ${side(field.after, field.before)}`}${forcesText(field)}`,
    ),
  );

/** Shows literal values, and a placeholder for all others. */
function side(one: Side, other: Side): string {
  return sideMarkup(one, other, { code, mark: (text) => `*${prose(text, 80)}*`, longest: 40 });
}

export function driftLine({ line, label, kind, fields: paths, firstSeen, lastClean, lastRun }: DriftedResource): string {
  const listed = capped(
    paths.map(({ path, before, after }) =>
      before === undefined && after === undefined ? code(path, 80) : `${code(path, 80)} ${value(before)} → ${kind === 'gone' ? '*(none)*' : value(after)}`,
    ),
  );
  const told = [
    firstSeen === undefined ? '' : `first detected ${utc(firstSeen)}`,
    lastClean === undefined ? '' : `last in sync ${utc(lastClean)}`,
    lastRun === undefined ? '' : `last applied by run ${runName(lastRun)}`,
  ].filter((text) => text !== '');
  return `- ${driftedWords[kind]}: ${code(label)}, line ${code(line)}${listed.length === 0 ? '' : `: ${listed.join(', ')}`}${told.length === 0 ? '' : ` (${told.join('; ')})`}\n`;
}

const value = (text: string | undefined): string => (text === undefined ? '*(not shown)*' : code(text, 40));

/**
 * Renders a row's pending changes. Destructive changes are stored first, so a truncated list with nothing else may be missing some. It is then
 * replaced by a warning.
 */
export const pendingLines = ({ pending }: Row): { readonly destructive: string; readonly others: readonly string[] } => {
  const changes = pending?.changes ?? [];
  const taken = changes.filter(destroys);
  const isCut = pending?.more === true && taken.length > 0 && taken.length === changes.length;
  return { destructive: isCut ? unlisted : taken.map(destructiveLine).join(''), others: changes.filter((one) => !destroys(one)).map(changeLine) };
};

export const unlisted = '* ⚠️ The deletions and replacements were omitted for length.\n';
