import { childPointer, parsePointer, valueAt } from '../../json/pointer.ts';
import { roundedTextOf } from '../../json/rounded-numbers.ts';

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
  return (
    (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER) ||
    roundedTextAt(response, field) !== undefined
  );
}

/** Why a response's value gives no output. */
export const outputProblem = (name: string, path: string, response: unknown): string =>
  `has ${isRoundedAt(response, path) ? 'a number too long to read exactly' : 'no value'} at \`${path}\` for the output \`${name}\``;
