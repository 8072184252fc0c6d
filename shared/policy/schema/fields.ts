import { z } from 'zod';

export const patternString = (pattern: RegExp, error: string, example: string) =>
  z
    .string()
    .regex(pattern, { error, abort: true })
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
