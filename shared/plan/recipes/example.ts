import { Document, visit } from 'yaml';
import type { Params, PlanValue } from '../../model/config/plan.ts';
import type { Recipe, RecipeOp, RecipeParam } from './schema.ts';

/** A value for a parameter: its example or default, or else a placeholder of its type. */
export function sampleValue(name: string, param: RecipeParam): PlanValue {
  const number = param.min ?? 1;
  const placeholders = {
    string: name,
    integer: number,
    number,
    boolean: true,
    list: [name],
    map: {},
    secret: { secret: `env://${name.toUpperCase()}` },
  };
  return (param.example ?? param.default ?? param.enum?.[0] ?? placeholders[param.type]) as PlanValue;
}

/** A plan line with the required parameters and those that have an example. */
export function exampleLine(provider: string, name: string, { kind, params = {} }: RecipeOp): Params {
  const shown = Object.entries(params).filter(([, param]) => param.required || param.example !== undefined);
  const values = Object.fromEntries(shown.map(([key, param]) => [key, sampleValue(key, param)]));
  return { id: `${provider}_${name}`, adapter: 'http', op: kind, recipe: `${provider}.${name}`, ...values };
}

/** The plan's `providers` section, if the recipe leaves the base URL to the plan. */
export const exampleProviders = (provider: string, { api, base_url_example }: Recipe): { providers?: Params } =>
  api['base_url'] === undefined
    ? { providers: { http: { [provider]: { base_url: base_url_example ?? 'https://api.example.com' } } } }
    : {};

/** Formats a value as one line of YAML. */
export function flowYaml(value: unknown): string {
  const document = new Document(value, { flow: true, aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_key, node) {
      if (/[\n:]/.test(String(node.value))) node.type = 'QUOTE_DOUBLE';
    },
  });
  return document.toString({ lineWidth: 0, doubleQuotedAsJSON: true }).trim();
}

/** A parameter's type and constraints, such as "integer, at most 100, default 100". */
export function describeParam({ type, required, enum: choices, min, max, default: fallback }: RecipeParam): string {
  const bounds = [min !== undefined && `at least ${min}`, max !== undefined && `at most ${max}`];
  const presence = [required && 'required', fallback !== undefined && `default ${flowYaml(fallback)}`];
  return [choices?.join(' / ') ?? type, ...bounds, ...presence].filter(Boolean).join(', ');
}
