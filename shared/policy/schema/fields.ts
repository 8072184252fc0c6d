import { z } from 'zod';
import { codePointName } from '../../text/invisible.ts';

/** Names a character that a reader would take for one that the pattern allows. */
function oddCharacterNote({ source }: RegExp, text: string): string {
  const [odd] = (source.includes('\\p{') ? /[^\p{L}\p{M}\p{N} -~’–]/u : /[^ -~]/u).exec(text) ?? [];
  return odd === undefined ? '' : `. It has the character ${codePointName(odd)}`;
}

export const patternString = (pattern: RegExp, error: string, example: string) =>
  z
    .string()
    .regex(pattern, { error: ({ input }) => `${error}${oddCharacterNote(pattern, String(input))}`, abort: true })
    .meta({ examples: [example] });

export const environmentName = patternString(
  /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/,
  'an environment name must start with a letter or digit and have up to 63 letters, digits, `.`, `_` or `-`, as in `staging`',
  'preview',
);

export const durationHint = 'write a whole number and `m`, `h` or `d`, as in';

export const variable = patternString(
  /^[A-Za-z_][A-Za-z0-9_]*$/,
  'expected a variable name, as in `NEON_API_KEY`',
  'NEON_API_KEY',
);

/** A number and a unit: minutes, hours or days. */
export const durationPattern = /^[1-9]\d{0,5}[mhd]$/;
/** Leases also accept seconds, for installations with short timeouts. */
export const leasePattern = /^[1-9]\d{0,5}[smhd]$/;

const unit = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** Converts a duration that matches one of these patterns to milliseconds. */
export const durationMs = (text: string): number => Number(text.slice(0, -1)) * unit[text.at(-1) as keyof typeof unit];
