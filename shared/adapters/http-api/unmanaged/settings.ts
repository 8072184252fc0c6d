import { z } from 'zod';
import type { ResolvedParams } from '../../../model/op/value.ts';
import { partAt, toJsonValue } from '../../../plan/params/value-tree.ts';
import { fieldName } from '../request-params.ts';

/** The keys of `update` and `parent` that say which unmanaged fields a write sends back. */
export const unmanagedSettings = z.object({
  omit: z
    .union([z.enum(['all', 'none']), z.array(fieldName)])
    .optional()
    .describe(
      'Unmanaged fields not to send back, such as read-only ones. Use `all` if the API keeps what an update omits, and `none` if even a `PATCH` erases it.',
    ),
  masked: z
    .enum(['omit', 'send', 'refuse'])
    .optional()
    .describe(
      'What to do with a value that the API returns masked, such as `********`: leave it out, send the mask, or refuse the update.',
    ),
});

export type UnmanagedSettings = z.infer<typeof unmanagedSettings>;

/** The request that holds the settings. */
export type Section = 'update' | 'parent';

export const settingsAt = (params: ResolvedParams, section: Section): UnmanagedSettings =>
  Object.fromEntries(
    Object.keys(unmanagedSettings.shape).flatMap((name) => {
      const given = partAt(params, section, name);
      return given === undefined ? [] : [[name, toJsonValue(given, name)]];
    }),
  );
