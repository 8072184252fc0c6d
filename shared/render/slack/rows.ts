import type { ShownValue } from '../../model/op/value.ts';
import { byRelevance, fieldName, forcesText, isWorkloadField, replaceSymbol } from '../text/labels.ts';
import { type ChangeType, countByChangeType, isDestructive, type PlannedChange } from '../text/planned-changes.ts';
import { pairText, shownValueMarkup } from '../text/shown-value.ts';
import { code, mrkdwn } from './mrkdwn.ts';

const glyphs: Readonly<Record<ChangeType, string>> = {
  delete: '🗑️',
  replace: '♻️',
  forget: '📤',
  adopt: '🫱',
  import: '📥',
  update: '✏️',
  move: '↔️',
  create: '➕',
  run: '▶️',
  todo: '✋',
};
const verbs: Readonly<Record<ChangeType, string>> = {
  delete: 'delete',
  replace: 'delete and create',
  forget: 'forget (not delete)',
  adopt: 'adopt',
  import: 'import',
  update: 'update',
  move: 'move',
  create: 'create',
  run: 'run',
  todo: 'manual step',
};

/** Counts changes by type, with destructive ones in bold. */
export function countsOf(planned: readonly PlannedChange[]): string {
  const parts = countByChangeType(planned).map(([type, n]) =>
    isDestructive(type) ? `*${verbs[type]} ${n}*` : `${verbs[type]} ${n}`,
  );
  return parts.join(', ') || 'no changes';
}

/** The characters of one value, and the attributes and characters of a row. Further attributes are only counted. */
const fieldLimits = { longest: 50, most: 3, room: 700 };
/** An image is long, and has its tag at the end. */
const workloadLimits = { longest: 200, most: 6, room: 1400 };

/** One row per change, with its visible values. Adds the line id where the label is ambiguous. @param start a prefix that replaces the change's emoji. */
export function rowsOf(planned: readonly PlannedChange[], start?: string): string[] {
  const times = new Map<string, number>();
  for (const { label } of planned) times.set(label, (times.get(label) ?? 0) + 1);
  return planned.map((one) =>
    row(one, start ?? glyphs[one.type], one.type === 'run' || one.needsLine || (times.get(one.label) ?? 0) > 1),
  );
}

function row(planned: PlannedChange, start: string, withLine: boolean): string {
  const { type, line, label, fields } = planned;
  const verb = planned.createsFirst ? 'create and delete' : verbs[type];
  const symbol = type === 'replace' ? ` (${replaceSymbol(planned)})` : '';
  let text = `${start} ${isDestructive(type) ? `*${verb}*` : verb} ${code(label, 100)}${symbol}${withLine ? ` (line ${code(line, 40)})` : ''}`;
  let shown = 0;
  for (const field of byRelevance(fields)) {
    const { longest, most, room } = isWorkloadField(field) ? workloadLimits : fieldLimits;
    const value = `\n      ${code(fieldName(field), longest)}: ${pairText(field.before, field.after, (one, other) => side(one, other, longest))}${forcesText(field)}`;
    if (shown >= most || text.length + value.length > room) break;
    text += value;
    shown += 1;
  }
  return shown === fields.length ? text : `${text}\n      and ${fields.length - shown} more`;
}

/** Literals are code and placeholders are italic, so a value cannot imitate a placeholder. */
function side(one: ShownValue, other: ShownValue, longest: number): string {
  return shownValueMarkup(one, other, { code, mark: (text) => `_${mrkdwn(text, 60)}_`, longest });
}
