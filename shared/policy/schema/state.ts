import { z } from 'zod';
import { patternString } from './fields.ts';

export const stateIdPattern = /^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$/;

export const state = z
  .strictObject({
    store: z
      .literal('postgres')
      .describe('The kind of store. For an installation, set `installation` instead of `state`.'),
    id: patternString(
      stateIdPattern,
      'an id must start with a letter or digit and have up to 64 letters, digits, `_` or `-`, as in `storefront`',
      'storefront',
    ).describe('Identifies the repository in the database, also after a rename. It is not a secret.'),
  })
  .meta({ id: 'state' });
