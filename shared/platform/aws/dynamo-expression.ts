import type { Change, Condition } from '../../ports/table.ts';

/** Allocates expression attribute names and values for one request. */
export interface Placeholders {
  name(attribute: string): string;
  value(value: unknown): string;
  /** Returns the request fields, omitting empty maps, which DynamoDB rejects. */
  readonly parts: () => {
    ExpressionAttributeNames?: Record<string, string>;
    ExpressionAttributeValues?: Record<string, unknown>;
  };
}

export function placeholders(): Placeholders {
  const names = new Map<string, string>();
  const values: unknown[] = [];
  return {
    name(attribute) {
      const known = names.get(attribute) ?? `#n${names.size}`;
      names.set(attribute, known);
      return known;
    },
    value: (value) => `:v${values.push(value) - 1}`,
    parts: () => ({
      ...(names.size > 0
        ? { ExpressionAttributeNames: Object.fromEntries([...names].map(([attribute, name]) => [name, attribute])) }
        : {}),
      ...(values.length > 0
        ? { ExpressionAttributeValues: Object.fromEntries(values.map((value, index) => [`:v${index}`, value])) }
        : {}),
    }),
  };
}

/** Returns undefined for a condition that is always true. */
export function conditionExpression(condition: Condition, use: Placeholders): string | undefined {
  switch (condition.is) {
    case 'always':
      return undefined;
    case 'present':
      return `attribute_exists(${use.name('pk')})`;
    case 'absent':
      return `attribute_not_exists(${use.name('pk')})`;
    case 'attributePresent':
      return `attribute_exists(${use.name(condition.attribute)})`;
    case 'attributeAbsent':
      return `attribute_not_exists(${use.name(condition.attribute)})`;
    case 'equal':
      return `${use.name(condition.attribute)} = ${use.value(condition.value)}`;
    case 'atMost':
      return `${use.name(condition.attribute)} <= ${use.value(condition.value)}`;
    case 'below':
      return `${use.name(condition.attribute)} < ${use.value(condition.value)}`;
    case 'all':
      return all(condition.of, use);
    case 'any':
      return any(condition.of, use);
  }
}

function all(of: readonly Condition[], use: Placeholders): string | undefined {
  const parts = of.map((part) => conditionExpression(part, use)).filter((part) => part !== undefined);
  return parts.length === 0 ? undefined : joined(parts, 'AND');
}

/** An empty list is always false. */
function any(of: readonly Condition[], use: Placeholders): string | undefined {
  if (of.some(isAlwaysTrue)) return undefined;
  if (of.length === 0) return `(attribute_exists(${use.name('pk')}) AND attribute_not_exists(${use.name('pk')}))`;
  return joined(
    of.map((part) => conditionExpression(part, use)).filter((part) => part !== undefined),
    'OR',
  );
}

/** Checked before allocating placeholders, because DynamoDB rejects unused ones. */
function isAlwaysTrue(condition: Condition): boolean {
  if (condition.is === 'always') return true;
  if (condition.is === 'all') return condition.of.every(isAlwaysTrue);
  return condition.is === 'any' && condition.of.some(isAlwaysTrue);
}

const joined = (parts: readonly string[], operator: 'AND' | 'OR') =>
  parts.length === 1 ? parts[0] : `(${parts.join(` ${operator} `)})`;

/** Returns undefined if nothing changes. Setting an empty set removes the attribute. */
export function updateExpression(
  change: Exclude<Change, { put: unknown } | { delete: true }>,
  use: Placeholders,
): string | undefined {
  const values = Object.entries(change.set ?? {}).filter(([, value]) => value !== undefined);
  const kept = values.filter(([, value]) => !isEmptySet(value));
  const emptied = values.filter(([, value]) => isEmptySet(value)).map(([attribute]) => attribute);
  const clauses = [
    clause(
      'SET',
      kept.map(([attribute, value]) => `${use.name(attribute)} = ${use.value(value)}`),
    ),
    clause(
      'REMOVE',
      [...new Set([...(change.remove ?? []), ...emptied])].map((attribute) => use.name(attribute)),
    ),
    clause('ADD', members(change.add, use)),
    clause('DELETE', members(change.drop, use)),
  ].filter((text) => text !== undefined);
  return clauses.length === 0 ? undefined : clauses.join(' ');
}

const clause = (verb: string, parts: readonly string[]) =>
  parts.length === 0 ? undefined : `${verb} ${parts.join(', ')}`;

function members(sets: Readonly<Record<string, readonly string[]>> | undefined, use: Placeholders): string[] {
  const nonEmpty = Object.entries(sets ?? {}).filter(([, names]) => names.length > 0);
  return nonEmpty.map(([attribute, names]) => `${use.name(attribute)} ${use.value(new Set(names))}`);
}

export const isEmptySet = (value: unknown): boolean => value instanceof Set && value.size === 0;
