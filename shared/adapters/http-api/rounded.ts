import { roundedTextOf } from '../../json/rounded-numbers.ts';
import { childPointer, parsePointer, valueAt } from './pointer.ts';

/** Whether a parsed value has a number above 2^53, whose last digits may be lost. */
export function hasRoundedNumber(value: unknown): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return typeof value === 'object' && value !== null && Object.values(value).some(hasRoundedNumber);
}

/** The exact text of a response's number, if parsing has rounded it. */
export function roundedTextAt(response: unknown, field: string): string | undefined {
  const steps = parsePointer(field);
  return roundedTextOf(valueAt(response, steps.slice(0, -1).reduce(childPointer, '')), steps.at(-1) ?? '');
}

/** Whether writing this field back would change a number in it. */
export function isRoundedAt(response: unknown, field: string): boolean {
  const value = valueAt(response, field);
  if (typeof value === 'object' && value !== null)
    return Object.keys(value).some((name) => isRoundedAt(value, childPointer('', name)));
  return hasRoundedNumber(value) || roundedTextAt(response, field) !== undefined;
}

/** Why a response's value gives no output. */
export const outputProblem = (name: string, path: string, value: unknown): string =>
  `has ${hasRoundedNumber(value) ? 'a number too large to read exactly' : 'no value'} at \`${path}\` for the output \`${name}\``;
