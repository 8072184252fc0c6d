import type { Condition, Item } from '../ports/table.ts';

/** Evaluates a condition as DynamoDB does. */
export function evaluateCondition(condition: Condition, item: Item | undefined): boolean {
  switch (condition.is) {
    case 'always':
      return true;
    case 'present':
      return item !== undefined;
    case 'absent':
      return item === undefined;
    case 'attributePresent':
      return item?.[condition.attribute] !== undefined;
    case 'attributeAbsent':
      return item?.[condition.attribute] === undefined;
    case 'equal':
      return item?.[condition.attribute] === condition.value;
    case 'atMost':
      return compared(item, condition.attribute, (value) => value <= condition.value);
    case 'below':
      return isBelow(item?.[condition.attribute], condition.value);
    case 'all':
      return condition.of.every((part) => evaluateCondition(part, item));
    case 'any':
      return condition.of.some((part) => evaluateCondition(part, item));
  }
}

/** As in DynamoDB, comparing different types is false. */
const isBelow = (value: unknown, bound: number | string): boolean =>
  (typeof value === 'number' && typeof bound === 'number' && value < bound) ||
  (typeof value === 'string' && typeof bound === 'string' && value < bound);

function compared(item: Item | undefined, attribute: string, holds: (value: number) => boolean): boolean {
  const value = item?.[attribute];
  return typeof value === 'number' && holds(value);
}
