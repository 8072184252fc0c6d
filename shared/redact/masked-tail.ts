import { maskUrlPasswords } from './url-passwords.ts';

/** The end of an output that is still growing. */
export interface Tail {
  readonly text: string;
  /** Earlier output was left out. */
  readonly isCut: boolean;
}

/** What is left of a secret whose start was cut off is recognized only from some length. In no encoding does that reach this far. */
const unsafeStart = 1024;
/** The rest of a longer line is kept, or little else might remain. */
const longLine = 1024;

/**
 * Masks a tail, and then shortens it to `limit` characters. Leaves out a last line that could be the start of a secret, and, after an earlier
 * cut, the first lines.
 * @param maskSoFar see `Redactor.maskSoFar`.
 */
export function maskedTail({ text, isCut }: Tail, maskSoFar: (text: string) => string, limit: number): Tail {
  const masked = maskUrlPasswords(maskSoFar(text));
  const whole = masked.slice(0, masked.lastIndexOf('\n') + 1);
  const from = Math.max(isCut ? unsafeStart : 0, whole.length - limit);
  if (from === 0) return { text: whole, isCut };
  const nextLine = whole.indexOf('\n', from - 1) + 1;
  const isNear = nextLine > 0 && nextLine < whole.length && nextLine - from <= longLine;
  return { text: whole.slice(isNear ? nextLine : from).toWellFormed(), isCut: true };
}
