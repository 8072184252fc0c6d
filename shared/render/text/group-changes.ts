/** Shortens the lists of a wide stack: equal changes become one entry. The report itself always lists each one. */
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { ShownChange } from '../../model/op/resource.ts';
import { count } from './labels.ts';

/** An item that stands for `count` equal ones. */
export type Grouped<T> = T & { readonly count?: number };

/** Shorter lists, and smaller groups, name every resource. */
const [maxUngrouped, minGroup] = [25, 5];

export const isLong = ({ length }: readonly unknown[]): boolean => length > maxUngrouped;

/** Terraform's address of an output, which no resource can have. */
export const isOutput = ({ label }: { readonly label: string }): boolean => label.startsWith('output.');

export interface Grouping<T> {
  labelOf(item: T): string;
  /** What must be equal within a group, as JSON data. */
  keyOf(item: T): unknown;
  isDestructive(item: T): boolean;
  relabel(item: T, label: string): T;
}

/**
 * Groups a long list. Destructive items come first, and are grouped only if there are many of them, and only within
 * one resource type. Of the others, groups come first, so that a shortened list still covers most changes.
 */
export function groupEqual<T extends object>(items: readonly T[], by: Grouping<T>): Grouped<T>[] {
  if (!isLong(items)) return [...items];
  const destructive = items.filter(by.isDestructive);
  const typeOf = (item: T): string => resourceType(by.labelOf(item));
  const others = groupsOf(
    items.filter((item) => !by.isDestructive(item)),
    by.keyOf,
  );
  // The rarest type leads, even if each of the other deletions differs from the rest.
  const byType = groupsOf(destructive, typeOf).flatMap((ofType) => groupsOf(ofType, by.keyOf));
  const entries = (group: readonly T[]): Grouped<T>[] => {
    const [first] = group;
    if (!first || group.length < minGroup) return [...group];
    const example = by.labelOf(first);
    const label = isOutput({ label: example })
      ? `${example} and ${group.length - 1} more outputs`
      : `${group.length} resources, such as ${example}`;
    return [{ ...by.relabel(first, label), count: group.length }];
  };
  const [singles, groups] = [false, true].map((isGroup) =>
    others.filter(({ length }) => length >= minGroup === isGroup).flatMap(entries),
  ) as [Grouped<T>[], Grouped<T>[]];
  return [...(isLong(destructive) ? byType.flatMap(entries) : destructive), ...groups, ...singles];
}

const groupsOf = <T>(items: readonly T[], keyOf: (item: T) => unknown): T[][] =>
  [...Map.groupBy(items, (item) => JSON.stringify(keyOf(item))).values()].sort((a, b) => a.length - b.length);

/** A URN or a dotted address without the resource's name and any instance keys. */
export function resourceType(label: string): string {
  if (label.startsWith('urn:')) return label.split('::', 3).join('::');
  const address = label.replaceAll(/\[(?:"(?:[^"\\]|\\.)*"|\d+)\]| \(.*/g, '');
  return address.split('.').at(-2) ?? '';
}

/** How many changes the entries stand for. */
export const countOf = (entries: readonly Grouped<object>[]): number =>
  entries.reduce((sum, { count = 1 }) => sum + count, 0);

/** Such as `13 resources and 64 outputs`. */
export function resourcesText(entries: readonly Grouped<{ readonly label: string }>[]): string {
  const outputs = countOf(entries.filter(isOutput));
  const resources = countOf(entries) - outputs;
  if (outputs === 0) return count(resources, 'resource');
  return `${resources === 0 ? '' : `${count(resources, 'resource')} and `}${count(outputs, 'output')}`;
}

export const equalChanges: Grouping<ShownChange> = {
  labelOf: ({ label }) => label,
  keyOf: ({ key: _key, label, ...rest }) => [isOutput({ label }), rest],
  isDestructive: ({ kind, replaces, as }) => kind === 'delete' || replaces === true || as === 'forget',
  relabel: (change, label) => ({ ...change, label }),
};

/** Groups the drift of each stack. Other lines' messages name attributes and commands, so they all stay. */
export function groupDrift(drift: readonly DriftItem[], isStack: (item: DriftItem) => boolean): Grouped<DriftItem>[] {
  const isGrouped = (item: DriftItem): boolean => isStack(item) && (item.kind === 'changed' || item.kind === 'missing');
  const grouped = groupEqual(drift.filter(isGrouped), {
    labelOf: ({ resource }) => resource.label ?? resource.key,
    keyOf: ({ line, kind }) => [line, kind],
    isDestructive: ({ kind }) => kind === 'missing',
    relabel: (item, label) => ({ ...item, resource: { ...item.resource, label } }),
  });
  return grouped.some(({ count }) => count) ? [...drift.filter((item) => !isGrouped(item)), ...grouped] : [...drift];
}
