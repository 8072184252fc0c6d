/** A change as a row of a list, for the channels without room for a table. */

import type { ShownField } from '../../model/op/resource.ts';
import type { ShownValue } from '../../model/op/value.ts';
import { fileChangeOf, readableFields } from './command-fields.ts';
import { byRelevance, fieldName, forcesText, isWorkloadField, replaceSymbol } from './labels.ts';
import { type ChangeType, countByChangeType, isDestructive, type PlannedChange } from './planned-changes.ts';
import { pairText, shownValueMarkup, shownValueText, type ValueMarkup } from './shown-value.ts';

export interface RowMarkup extends Omit<ValueMarkup, 'longest'> {
  readonly strong: (text: string) => string;
  /** Starts an attribute's row below its change. */
  readonly indent: string;
  /** For a channel with more room than a card has. */
  readonly limits?: typeof fieldLimits;
}

const styles: Readonly<Record<ChangeType, readonly [glyph: string, verb: string]>> = {
  delete: ['🗑️', 'delete'],
  replace: ['♻️', 'delete and create'],
  forget: ['📤', 'forget (not delete)'],
  adopt: ['🫱', 'adopt'],
  import: ['📥', 'import'],
  update: ['✏️', 'update'],
  move: ['↔️', 'move'],
  create: ['➕', 'create'],
  run: ['▶️', 'run'],
  todo: ['✋', 'manual step'],
};

/** Counts changes by type, with destructive ones in bold. */
export function countsOf(planned: readonly PlannedChange[], { strong }: Pick<RowMarkup, 'strong'>): string {
  const parts = countByChangeType(planned).map(([type, n]) => {
    const text = `${styles[type][1]} ${n}`;
    return isDestructive(type) ? strong(text) : text;
  });
  return parts.join(', ') || 'no changes';
}

/** The characters of one value, and the attributes and characters of a row. Further attributes are only counted. */
const fieldLimits = { longest: 50, most: 3, room: 700 };
/** An image has its tag at the end, and an approver must read a command and its files' names. */
const longLimits = { longest: 200, most: 6, room: 1400 };

/** One row per change, with its visible values. Adds the line id where the label is ambiguous. @param start a prefix that replaces the change's emoji. */
export function changeRows(planned: readonly PlannedChange[], markup: RowMarkup, start?: string): string[] {
  const times = Map.groupBy(planned, ({ label }) => label);
  return planned.map((one) => {
    const { type, line, label } = one;
    const [glyph, plainVerb] = styles[type];
    const verb = one.createsFirst ? 'create and delete' : plainVerb;
    const symbol = type === 'replace' ? ` (${replaceSymbol(one)})` : '';
    const withLine =
      (type === 'run' && one.fields.length === 0) || one.needsLine || (times.get(label)?.length ?? 0) > 1;
    const text = `${start ?? glyph} ${isDestructive(type) ? markup.strong(verb) : verb} ${markup.code(label, 200)}${symbol}${withLine ? ` (line ${markup.code(line, 40)})` : ''}`;
    return text + fieldsText(one, markup, text.length);
  });
}

/** One attribute, or several without values, stay on the change's row. */
function fieldsText(change: PlannedChange, markup: RowMarkup, used: number): string {
  const fields = byRelevance(readableFields(change.fields))
    .filter((field) => !saysNothing(field, change))
    .toSorted((one, other) => Number(isSameVariable(one)) - Number(isSameVariable(other)));
  const parts: string[] = [];
  for (const field of fields) {
    const { longest, most, room } =
      markup.limits ?? (isWorkloadField(field) || change.type === 'run' ? longLimits : fieldLimits);
    const part = fieldText(field, change, { ...markup, longest });
    if (parts.length >= most || used + [...parts, part].join(markup.indent).length > room) break;
    parts.push(part);
  }
  if (parts.length < fields.length) parts.push(`and ${fields.length - parts.length} more`);
  if (parts.length === 0) return '';
  if (fields.every(isHidden)) return `: ${parts.join(', ')}`;
  return parts.length === 1 ? ` · ${parts[0]}` : markup.indent + parts.join(markup.indent);
}

/** A command's many variables must not displace its new migration. */
const isSameVariable = ({ path, before }: ShownField): boolean => before.state === 'kept' && path.startsWith('env.');

/** Policy shows neither of its values. */
export const isHidden = ({ before, after }: ShownField): boolean =>
  before.state !== 'literal' && after.state === 'unshown';

/** Every attribute of a new resource is new, and a command's label has the command unless that is long. */
const saysNothing = (field: ShownField, { type, label }: PlannedChange): boolean =>
  (type === 'create' && isHidden(field)) ||
  (type === 'run' &&
    field.path === 'run' &&
    field.after.state === 'literal' &&
    label.endsWith(` ${field.after.value}`));

function fieldText(field: ShownField, { type, label, fields }: PlannedChange, markup: ValueMarkup): string {
  const file = type === 'run' && fileChangeOf(field);
  if (file) return `${file.what} ${markup.code(file.path, markup.longest)}`;
  const name = markup.code(fieldName(field), markup.longest);
  if (isHidden(field)) return name + forcesText(field);
  const { before, after } = shortCommits(field);
  const side = (one: ShownValue, other: ShownValue): string => shownValueMarkup(one, other, markup);
  const isFirst = before.state === 'absent' && (type === 'create' || type === 'run');
  const value =
    isFirst || before.state === 'kept'
      ? side(after, before)
      : before.state === 'unshown'
        ? `now ${side(after, before)}`
        : pairText(before, after, side);
  // A variable's label has its name.
  const [, variable] = (fields.length === 1 && /^values\.(.+)/.exec(field.path)) || [];
  return `${variable && label.includes(variable) ? '' : `${name}: `}${value}${forcesText(field)}`;
}

/** Abbreviates the hashes of a `commit` attribute as git does, unless that would make them equal. */
function shortCommits(field: ShownField): Pick<ShownField, 'before' | 'after'> {
  const short = (shown: ShownValue): ShownValue =>
    shown.state === 'literal' && /^[0-9a-f]{40}$/.test(String(shown.value))
      ? { ...shown, value: String(shown.value).slice(0, 7) }
      : shown;
  const [before, after] = [short(field.before), short(field.after)];
  return field.path === 'commit' && shownValueText(before) !== shownValueText(after) ? { before, after } : field;
}
