import type { ShownValue } from '../../model/op/value.ts';
import { type DriftedResource, isDestructiveChange, type PendingChange, type Row } from '../../store/dashboard/row.ts';
import { overwritesTitle } from '../text/approval/overwrite-text.ts';
import { code, message, prose } from '../text/escape.ts';
import { byRelevance, changeLabel, forcesText, formatUtc, replaceSymbol } from '../text/labels.ts';
import { pairText, shownValueMarkup } from '../text/shown-value.ts';
import { driftedText, runName } from './row-text.ts';

/** Renders a deletion or replacement. A row shows either all of these or none. */
const destructiveLine = (one: PendingChange): string =>
  `* ⚠️ **${one.change.replaces ? 'REPLACE' : 'DELETE'}** ${code(one.change.label)}, line ${code(one.line)}${one.drifted && one.cause ? `, also ${driftedText(one.drifted, one.cause)}` : ''}${one.change.replaces ? ` (${replaceSymbol(one.change)}): ${fields(one).join(', ')}` : ''}\n`;

const changeLine = (one: PendingChange): string => {
  const since = one.firstSeen === undefined ? '' : ` (first detected ${formatUtc(one.firstSeen)})`;
  const also = one.drifted === undefined ? '' : `, also ${driftedText(one.drifted, one.cause)}${since}`;
  const listed = fields(one);
  return `- ${changeLabel(one.change)} ${code(one.change.label)}, line ${code(one.line)}${also}${listed.length === 0 ? '' : `: ${listed.join(', ')}`}\n`;
};

/** Warns above the checkboxes for as long as the request waits. */
export function overwriteNotes({ open, overwrites }: Row): string[] {
  if (open?.rests !== 'asking' || overwrites?.run !== open.run) return [];
  return [`⚠️ **${overwritesTitle(overwrites.count)}.** ${overwrites.texts.map((text) => message(text)).join(' ')}`];
}

const maxAttributes = 10;
const capped = (texts: readonly string[]): string[] =>
  texts.length <= maxAttributes
    ? [...texts]
    : [...texts.slice(0, maxAttributes), `and ${texts.length - maxAttributes} more`];

const fields = ({ change }: PendingChange): string[] =>
  capped(
    byRelevance(change.fields).map(
      (field) =>
        `${code(field.path, 80)}${change.kind === 'create' ? '' : ` ${pairText(field.before, field.after, side)}`}${forcesText(field)}`,
    ),
  );

/** Shows literal values, and a placeholder for all others. */
function side(one: ShownValue, other: ShownValue): string {
  return shownValueMarkup(one, other, { code, mark: (text) => `*${prose(text, 80)}*`, longest: 40 });
}

export function driftLine(resource: DriftedResource): string {
  const { line, label, kind, fields: paths, stays, firstSeen, lastClean, lastRun } = resource;
  const listed = capped(
    paths.map(({ path, before, after }) =>
      before === undefined && after === undefined
        ? code(path, 80)
        : `${code(path, 80)} ${value(before)} → ${kind === 'gone' ? '*(none)*' : value(after)}`,
    ),
  );
  const history = [
    firstSeen === undefined ? '' : `first detected ${formatUtc(firstSeen)}`,
    lastClean === undefined ? '' : `last in sync ${formatUtc(lastClean)}`,
    lastRun === undefined ? '' : `last applied by run ${runName(lastRun)}`,
  ].filter((text) => text !== '');
  return `- ${driftedText(kind, resource.cause)}: ${code(label)}, line ${code(line)}${listed.length === 0 ? '' : `: ${listed.join(', ')}`}${history.length === 0 ? '' : ` (${history.join('; ')})`}${staysText(stays)}\n`;
}

function staysText(stays: DriftedResource['stays']): string {
  if (stays === undefined) return '';
  return `. **No apply reverts ${stays === 'all' ? 'this' : capped(stays.map((path) => code(path, 80))).join(', ')}.**`;
}

const value = (text: string | undefined): string => (text === undefined ? '*(not shown)*' : code(text, 40));

/**
 * Renders a row's pending changes. Destructive changes are stored first, so a truncated list with nothing else may be missing some. It is then
 * replaced by a warning.
 */
export const pendingLines = ({
  pending,
}: Row): { readonly destructive: string; readonly others: readonly string[] } => {
  const changes = pending?.changes ?? [];
  const removals = changes.filter(isDestructiveChange);
  const isCut = pending?.more === true && removals.length > 0 && removals.length === changes.length;
  const others = changes.filter((one) => !isDestructiveChange(one)).map(changeLine);
  return { destructive: isCut ? omittedDeletionsNote : removals.map(destructiveLine).join(''), others };
};

export const omittedDeletionsNote = '* ⚠️ The deletions and replacements were omitted for length.\n';
