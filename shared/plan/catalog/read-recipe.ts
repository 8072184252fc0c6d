import type { z } from 'zod';
import type { Problem } from '../../errors/error.ts';
import { maxBytes } from '../../input/limits.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { OpRegistry } from '../../model/op/op.ts';
import { didYouMean } from '../../text/nearest.ts';
import { quoted } from '../../text/quoted.ts';
import type { Path, PositionOf } from '../../yaml/path.ts';
import { byPosition } from '../../yaml/problem-collector.ts';
import { readYaml } from '../../yaml/read.ts';
import { shapeProblems, valueAt } from '../../yaml/shape-problems.ts';
import { type ChooseReading, readingBySchema } from '../../yaml/unquoted.ts';
import { planFile } from '../plan-file.ts';
import { sampleValue } from '../recipes/example.ts';
import { type Recipe, type RecipeOp, type RecipeParam, recipePath, recipeSchema } from '../recipes/schema.ts';
import { expandTemplate, type ParamUse, paramUses } from '../recipes/template.ts';
import { referencesIn } from '../references.ts';
import { lineKeys } from '../schema.ts';
import { unsupportedFeatures } from '../unsupported.ts';
import { validateValues } from '../value-rules.ts';
import { paramSchema, recipeKeys } from './recipe-params.ts';

/** `recipe` is set only if `problems` is empty. */
export interface RecipeRead {
  readonly recipe?: Recipe;
  readonly problems: readonly Problem[];
  readonly warnings?: readonly Problem[];
}

const recipeFile = { ...planFile, noun: 'recipe file', maxBytes: maxBytes.recipe };

/** Parses a repository's recipe file and validates every op in it, used or not. Never throws. */
export function readRecipe(bytes: Uint8Array | string, provider: string, registry: OpRegistry): RecipeRead {
  const read = readYaml(bytes, recipePath(provider), recipeFile, recipeScalarReading(registry));
  if ('problems' in read) return read;
  const { value, positionOf, problems: syntax, warnings } = read.tree;
  if (syntax.length > 0) return { problems: syntax };
  const check = checker(positionOf);
  if (!isPlainMap(value)) return { problems: [check.problem([], 'a recipe file must be a map with `api` and `ops`')] };
  const malformed = check.shape(recipeSchema(), value, []);
  const recipe = value as Recipe;
  const problems =
    malformed.length > 0
      ? malformed
      : [
          ...apiProblems(recipe, registry, check),
          ...Object.entries(recipe.ops).flatMap(([name, op]) => opProblems(op, ['ops', name], registry, check)),
        ];
  return problems.length === 0 ? { recipe, problems, warnings } : { problems: problems.toSorted(byPosition) };
}

interface Checker {
  problem(path: Path, message: string): Problem;
  shape(schema: z.ZodType | undefined, value: unknown, path: Path): Problem[];
}

function checker(positionOf: PositionOf): Checker {
  const opening = (path: Path): string => (path.length === 0 ? '' : `${quoted(path.join('.'))}: `);
  return {
    problem: (path, message) => ({ code: 'PLAN_INVALID', message: `${opening(path)}${message}`, at: positionOf(path) }),
    shape: (schema, value, path) =>
      schema ? shapeProblems({ code: 'PLAN_INVALID', schema, value, path, positionOf, opening: opening(path) }) : [],
  };
}

function apiProblems(recipe: Recipe, registry: OpRegistry, check: Checker): Problem[] {
  const { api, base_url_example = 'https://api.example.com' } = recipe;
  const invalid = [...unsupportedFeatures('api', api, ['api']), ...validateValues(api, ['api'], 'provider')];
  if (invalid.length > 0) return invalid.map(({ path, message }) => check.problem(path, message));
  return check.shape(registry.find('http', 'resource')?.provider, { api: { base_url: base_url_example, ...api } }, []);
}

function opProblems(op: RecipeOp, at: Path, registry: OpRegistry, check: Checker): Problem[] {
  const params = op.params ?? {};
  const uses = paramUses(op.http);
  const undeclared = uses.filter(({ name, as }) => as !== 'path' && !Object.hasOwn(params, name));
  const problems = [
    ...undeclared.map(({ name, path }) =>
      check.problem(
        [...at, 'http', ...path],
        `there is no parameter ${quoted(name)}${didYouMean(name, Object.keys(params))}: declare it under \`params\``,
      ),
    ),
    ...Object.entries(params).flatMap(([name, param]) => {
      const own = uses.filter((use) => use.name === name);
      const path = [...at, 'params', name];
      const message = declarationProblem(name, param, own);
      if (message !== undefined) return [check.problem(path, message)];
      return (['default', 'example'] as const).flatMap((key) =>
        check.shape(paramSchema(param, own).optional(), param[key], [...path, key]),
      );
    }),
  ];
  return problems.length > 0 ? problems : templateProblems(op, [...at, 'http'], registry, check);
}

function declarationProblem(name: string, param: RecipeParam, uses: readonly ParamUse[]): string | undefined {
  const isNumber = param.type === 'integer' || param.type === 'number';
  if ([...lineKeys, ...recipeKeys, 'credential'].includes(name))
    return 'this name is a key of the line itself: choose another';
  if (uses.length === 0) return `\`http\` does not use this parameter: add \`{ param: ${name} }\` there, or remove it`;
  if (param.required && param.default !== undefined)
    return 'a required parameter cannot have a default: remove one of them';
  if (!param.required && param.default === undefined && uses.some(({ as }) => as === 'path'))
    return 'a path uses this parameter: set `required: true` or a `default`';
  if (['list', 'map', 'secret'].includes(param.type) && uses.some(({ as }) => as !== 'value'))
    return `a ${param.type} cannot be used in a path or a \`join\``;
  if (param.pattern !== undefined && param.type !== 'string') return '`pattern` needs `type: string`';
  if ((param.min ?? param.max) !== undefined && !isNumber)
    return '`min` and `max` need `type: integer` or `type: number`';
  return param.enum?.some((choice) => typeof choice !== (isNumber ? 'number' : param.type))
    ? `\`enum\` has a value that is not a ${param.type}`
    : undefined;
}

/** Expands the template with sample values and validates the result as a plan line. */
function templateProblems(op: RecipeOp, at: Path, registry: OpRegistry, check: Checker): Problem[] {
  const samples = Object.entries(op.params ?? {}).map(([name, { example: _example, ...param }]) => [
    name,
    sampleValue(name, param),
  ]);
  const expanded = expandTemplate(op, 'api', Object.fromEntries(samples));
  const invalid = [
    ...unsupportedFeatures('line', expanded, at),
    // A parameter may fill a field such as `lookup_key`. Only the template's own literals can be secrets.
    ...validateValues(op.http, at, 'line').filter(({ code }) => code === 'SECRET_LITERAL'),
    ...validateValues(expanded, at, 'line').filter(({ code }) => code !== 'SECRET_LITERAL'),
    ...referencesIn(expanded).map(({ path }) => ({
      path: [...at, ...path],
      message: 'a recipe cannot refer to a line: take the value as a parameter',
    })),
  ];
  if (invalid.length > 0) return invalid.map(({ path, message }) => check.problem(path, message));
  const examples = Object.entries(op.params ?? {}).map(([name, param]) => [name, sampleValue(name, param)]);
  const line = expandTemplate(op, 'api', Object.fromEntries(examples));
  return check.shape(registry.find('http', op.kind)?.params, line, at);
}

/** Reads a recipe's unquoted numbers and booleans as a plan would read them in the same place of an HTTP line. */
function recipeScalarReading(registry: OpRegistry): ChooseReading {
  const schema = recipeSchema();
  return (scalar, path, root) => {
    const [section, name = '', part, ...inner] = path;
    const provider = registry.find('http', 'resource')?.provider;
    if (section === 'api' && provider) return readingBySchema(provider, path, scalar);
    if (section === 'ops' && part === 'params' && ['default', 'example', 'enum'].includes(String(inner[1]))) {
      const type = valueAt(root, [...path.slice(0, 4), 'type']);
      if (type === 'string') return 'text';
      return (type === 'list' || type === 'map') && !scalar.roundTrips ? 'ambiguous' : 'parsed';
    }
    const op =
      section === 'ops' && part === 'http'
        ? registry.find('http', String(valueAt(root, ['ops', name, 'kind'])))
        : undefined;
    if (!op) return readingBySchema(schema, path, scalar);
    // A part that prints as it was typed keeps its type, and so the recipe its stored hash.
    if (inner.at(-2) === 'join') return scalar.roundTrips ? 'parsed' : 'text';
    const reading = readingBySchema(op.params, inner, scalar);
    if (reading !== 'ambiguous') return reading;
    const line = { ...(valueAt(root, ['ops', name, 'http']) as object), api: 'api' };
    return op.keepsType?.({ path: inner, value: scalar.value, source: scalar.source, line, block: root })
      ? reading
      : 'text';
  };
}
