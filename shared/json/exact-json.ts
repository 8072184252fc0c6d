/** JSON that passes between stacks without rounding numbers that a double cannot hold. */

/** A value that `JSON.stringify` writes as these digits. Node.js 22 has it; TypeScript's library does not. */
export const rawNumber = (digits: string): unknown =>
  (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(digits);

/** `JSON.parse` for a value that will be stringified again. */
export const parseExact = (text: string): unknown =>
  JSON.parse(text, (_key, value: unknown, context?: { readonly source: string }) =>
    typeof value === 'number' && context && String(value) !== context.source ? rawNumber(context.source) : value,
  );

/** Keeps each number as its text. As numbers, `1.10` would become `1.1`, and a long id would lose digits. */
export const parseNumbersAsText = (text: string): unknown =>
  JSON.parse(text, (_key, value: unknown, context?: { source?: string }) =>
    typeof value === 'number' ? (context?.source ?? value) : value,
  );
