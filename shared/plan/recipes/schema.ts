/** The format of a recipe file. Built-in recipes have the same shape. */
import { z } from 'zod';
import { orUndefined } from '../../errors/error.ts';

export const recipeFolder = 'lockkeeper-recipes';
export const recipePath = (provider: string): string => `${recipeFolder}/${provider}.yaml`;

/** Names of providers, ops and parameters. */
export const namePattern = /^[a-z][a-z0-9_]{0,63}$/;

/** Built on demand, because most commands read no recipe file. */
export function recipeSchema() {
  const name = z
    .string()
    .regex(namePattern, 'a name must start with a letter and contain only lowercase letters, digits and `_`');
  const map = z.record(z.string(), z.unknown());
  const param = z.strictObject({
    type: z.enum(['string', 'integer', 'number', 'boolean', 'list', 'map', 'secret']),
    description: z.string().optional(),
    required: z.boolean().optional(),
    default: z.unknown().optional(),
    example: z.unknown().optional(),
    enum: z
      .array(z.union([z.string(), z.number()]))
      .min(1)
      .optional(),
    pattern: z.string().refine(isPattern, 'expected a regular expression').optional(),
    min: z.number().optional(),
    max: z.number().optional(),
  });
  const op = z.strictObject({
    kind: z.enum(['resource', 'list_item', 'action']),
    summary: z.string().optional(),
    destroy: z.enum(['delete', 'keep', 'never']).optional(),
    releases_code: z.boolean().optional(),
    params: z.record(name, param).optional(),
    http: map,
  });
  return z.strictObject({
    title: z.string().optional(),
    source: z.string().optional(),
    api: map,
    base_url_example: z.string().optional(),
    ops: z.record(name, op).refine((ops) => Object.keys(ops).length > 0, 'add at least one op'),
  });
}

/** One provider's API defaults and ops. */
export type Recipe = z.infer<ReturnType<typeof recipeSchema>>;
export type RecipeOp = Recipe['ops'][string];
export type RecipeParam = NonNullable<RecipeOp['params']>[string];

const isPattern = (text: string): boolean => orUndefined(() => new RegExp(text)) !== undefined;
