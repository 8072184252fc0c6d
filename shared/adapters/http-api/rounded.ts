/** Whether a parsed value has a number above 2^53, whose last digits may be lost. */
export function hasRoundedNumber(value: unknown): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER;
  return typeof value === 'object' && value !== null && Object.values(value).some(hasRoundedNumber);
}

/** Why a response's value gives no output. */
export const outputProblem = (name: string, path: string, value: unknown): string =>
  `has ${hasRoundedNumber(value) ? 'a number too large to read exactly' : 'no value'} at \`${path}\` for the output \`${name}\``;
