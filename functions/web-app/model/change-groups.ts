/** Makes a long list of changes short enough to read, without leaving out a value. */
import type { ChangeGroup, ChangeView, FieldView } from './views.ts';

/** A wider table does not fit beside the decision. */
const maxColumns = 3;

export const placeholders = { none: '(none)', unknown: '(known after apply)', hidden: '(not shown)' } as const;

export const isPlaceholder = (text: string): boolean => text.startsWith('(');

/** Whether the value is known only after apply, and can be folded away. One that forces a replacement stays visible. */
export const isComputed = ({ after, forcesReplacement }: FieldView): boolean =>
  after === placeholders.unknown && !forcesReplacement;

/** The old value of a computed attribute, such as an ARN, does not make two changes different. */
const contentOf = (field: FieldView): string => JSON.stringify(isComputed(field) ? [field.path] : field);

export const valuesOf = (fields: readonly FieldView[]): string => fields.map(contentOf).join();

const shapeOf = ({ line, badge, type, label, fields }: ChangeView): string =>
  JSON.stringify([line, badge.text, type ?? [label], fields.map(({ path }) => path)]);

/**
 * Identical changes of one type become one row. Those of the rest that differ in only a few values become one table.
 * Rows keep the order of their first changes.
 */
export function groupChanges(changes: readonly ChangeView[]): ChangeGroup[] {
  return [...Map.groupBy(changes, shapeOf).values()].flatMap((alike) => {
    const identical = [...Map.groupBy(alike, ({ fields }) => valuesOf(fields)).values()];
    const singles = identical.filter(({ length }) => length === 1).flat();
    const varying = varyingPaths(singles);
    const fits = varying.size <= maxColumns && !singles.some(({ fields }) => hasText(fields, varying));
    // An exception is easier to miss below a large group.
    const rows = [...(fits ? [singles] : singles.map((one) => [one])), ...identical.filter(({ length }) => length > 1)];
    return rows.flatMap(groupOf);
  });
}

const hasText = (fields: readonly FieldView[], paths: ReadonlySet<string>): boolean =>
  fields.some(({ path, lines }) => lines !== undefined && paths.has(path));

/** @param changes with the same paths. */
function varyingPaths([first, ...others]: readonly ChangeView[]): ReadonlySet<string> {
  const differs = (field: FieldView, at: number): boolean =>
    others.some(({ fields }) => contentOf(fields[at] ?? field) !== contentOf(field));
  return new Set(first?.fields.filter(differs).map(({ path }) => path));
}

function groupOf(changes: readonly ChangeView[]): ChangeGroup[] {
  const [first] = changes;
  if (!first) return [];
  const varying = varyingPaths(changes);
  const { label: _label, ...shared } = first;
  const members = changes.map(({ label, fields }) => ({
    label,
    fields: fields.filter(({ path }) => varying.has(path)),
  }));
  const fields = first.fields.filter(({ path }) => !varying.has(path));
  return [
    { ...shared, fields, members, hidden: changes.length > 1 && fields.some(isMasked) ? 'may differ' : undefined },
  ];
}

/** Whether a side of the field stands for a value that is not shown. */
export const isMasked = (field: FieldView): boolean =>
  !isComputed(field) &&
  [field.before, field.after].some(
    (text) => isPlaceholder(text) && text !== placeholders.none && text !== placeholders.unknown,
  );
