import { z } from 'zod';
import { isFrom, isKeep, isSecret } from '../../model/config/plan.ts';
import type { RecipeOp, RecipeParam } from '../recipes/schema.ts';
import { type ParamUse, paramUses } from '../recipes/template.ts';
import { outputsInText } from '../template.ts';
import { fromForm, keepForm, value } from '../value-forms.ts';

/** Keys of a recipe line that are not the recipe's parameters. */
export const recipeKeys: readonly string[] = ['recipe', 'api', 'destroy'];

const schemas = new WeakMap<RecipeOp, z.ZodType>();

/** The schema of a line that uses this op, without the keys that all lines have. */
export function recipeLineSchema(op: RecipeOp): z.ZodType {
  const schema = schemas.get(op) ?? buildSchema(op);
  schemas.set(op, schema);
  return schema;
}

function buildSchema({ kind, destroy, http, params = {} }: RecipeOp): z.ZodType {
  const uses = Map.groupBy(paramUses(http), ({ name }) => name);
  const query = [...uses.values()].flat().find(({ path }) => path.join('.') === 'url_query');
  const advice =
    query &&
    `put a secret for the URL under \`${query.name}\`, as in \`${query.name}: { token: { secret: env://NAME } }\``;
  const fields = Object.entries(params).map(([name, param]) => {
    const schema = paramSchema(param, uses.get(name) ?? [], advice);
    return [name, param.required ? schema : schema.optional()];
  });
  const removal = kind !== 'action' && {
    destroy: z.enum(destroy === 'never' ? ['keep'] : ['delete', 'keep']).optional(),
  };
  const lineFields = { recipe: z.string(), api: z.string().min(1).optional() };
  return z.strictObject({ ...Object.fromEntries(fields), ...lineFields, ...removal });
}

/** Accepts a literal of the parameter's type, and each value form that works everywhere the template uses it. @param advice what to write instead of a secret. */
export function paramSchema(
  param: RecipeParam,
  uses: readonly ParamUse[],
  advice = 'use a literal or `{ from: line.output }`',
): z.ZodType {
  const literal = literalSchema(param);
  // Secrets and interpolation always give text, and an output is never a list or a map.
  const forms = { string: value(literal), secret: value(literal), list: z.union([literal, keepForm]), map: literal };
  const schema: z.ZodType = forms[param.type as keyof typeof forms] ?? z.union([literal, fromForm, keepForm]);
  return schema
    .superRefine((given, context) => {
      const message = formProblem(given, param, uses, advice);
      if (message !== undefined) context.addIssue({ code: 'custom', message });
    })
    .meta(param.description === undefined ? {} : { description: param.description });
}

function literalSchema({ type, enum: choices, pattern, example, min, max }: RecipeParam): z.ZodType {
  if (choices) return z.literal(choices);
  if (type === 'boolean') return z.boolean();
  if (type === 'list') return z.array(z.unknown());
  if (type === 'map') return z.record(z.string(), z.unknown());
  if (type === 'integer' || type === 'number') {
    const number = type === 'integer' ? z.int() : z.number();
    return number.min(min ?? Number.MIN_SAFE_INTEGER).max(max ?? Number.MAX_SAFE_INTEGER);
  }
  const suggestion = typeof example === 'string' ? `, as in \`${example}\`` : '';
  return pattern === undefined
    ? z.string()
    : z.string().regex(new RegExp(pattern), `must match \`${pattern}\`${suggestion}`);
}

const isIdentifying = ({ as, path }: ParamUse): boolean =>
  as === 'path' || /^(item$|(vars|find|read)\.)/.test(path.join('.'));
const isWholeField = ({ path }: ParamUse): boolean => path.length === 2 && path[0] === 'fields';

function formProblem(
  given: unknown,
  { type }: RecipeParam,
  uses: readonly ParamUse[],
  advice: string,
): string | undefined {
  if (isKeep(given))
    return uses.every(isWholeField)
      ? undefined
      : 'this parameter has no live value of its own to `keep`: give it a value';
  if (type === 'secret' && typeof given === 'string' && outputsInText(given).length === 0)
    return 'a secret cannot be a literal: write `{ secret: env://NAME }`';
  if (type === 'map' && (isFrom(given) || isSecret(given)))
    return 'must be a map: put the reference under one of its keys';
  if (given === '' && uses.some(isIdentifying)) return 'this value identifies the resource, so it cannot be empty';
  if (!isSecret(given)) return undefined;
  if (uses.some(isIdentifying)) return `this value identifies the resource, so it cannot be a secret: ${advice}`;
  return uses.some(({ as }) => as === 'text')
    ? `this value is joined with other text, so it cannot be a secret: ${advice}`
    : undefined;
}
