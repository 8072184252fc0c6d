import { advised } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { Params, Plan, PlanLine, PlanPath } from '../../model/config/plan.ts';
import { didYouMean } from '../../text/nearest.ts';
import { quoted } from '../../text/quoted.ts';
import type { AddProblem } from '../../yaml/problem-collector.ts';
import { findRecipeOp, providerOf, type RecipeCatalog, unknownRecipe } from '../catalog/recipe-catalog.ts';
import { recipeLineSchema } from '../catalog/recipe-params.ts';
import { shapeProblems } from '../form-rules.ts';
import { apiOfLine } from '../provider-override.ts';
import { exampleProviders, flowYaml } from '../recipes/example.ts';
import type { Recipe } from '../recipes/schema.ts';
import { expandTemplate, fieldParams, locatorHash } from '../recipes/template.ts';
import { lineKeys } from '../schema.ts';
import { impliedOp, usesRecipe } from './plan-lines.ts';

interface Expansion {
  readonly plan: Plan;
  readonly catalog: RecipeCatalog;
  readonly add: AddProblem;
  /** `providers.http`, with the defaults applied so far. */
  readonly blocks: Map<string, unknown>;
  /** API name → the provider whose defaults it has, and those defaults. */
  readonly bound: Map<string, { readonly provider: string; readonly defaults: Recipe['api'] }>;
  /** Errors in recipe files, each listed once however many lines use the file. */
  readonly fileProblems: Set<Problem>;
}

/** Sets `recipe` on every valid recipe line and adds the recipes' API defaults to `providers.http`. Reports errors through `add`. */
export function expandRecipes(plan: Plan, catalog: RecipeCatalog, add: AddProblem): Plan {
  const blocks = new Map<string, unknown>(Object.entries(plan.providers['http'] ?? {}));
  const expansion: Expansion = { plan, catalog, add, blocks, bound: new Map(), fileProblems: new Set() };
  for (const [api, block] of [...blocks]) {
    if (!isPlainMap(block) || !('recipe' in block)) continue;
    const [provider, path] = [nameIn(block), ['providers', 'http', api, 'recipe']];
    const recipe = catalog(provider)?.recipe;
    if (recipe) bindApi(expansion, api, provider, recipe, path);
    else {
      reportMissing(expansion, provider, path, `provider block ${quoted(`http.${api}`)}: `);
      blocks.delete(api);
    }
  }
  const lines = plan.lines.map((line, index) =>
    usesRecipe(line) ? expandLine(expansion, line, ['changes', index]) : line,
  );
  for (const problem of expansion.fileProblems) add(() => problem);
  const hasHttp = blocks.size > 0 || 'http' in plan.providers;
  const recipeApis = [...expansion.bound.keys()];
  return {
    ...plan,
    lines: lines.map((line) => withOverrideDefaults(expansion, line)),
    ...(recipeApis.length > 0 && { recipeApis }),
    providers: { ...plan.providers, ...(hasHttp && { http: Object.fromEntries(blocks) as Params }) },
  };
}

/** A recipe's defaults apply to a line's override as they do to the plan's block. */
function withOverrideDefaults({ bound }: Expansion, line: PlanLine): PlanLine {
  const api = line.adapter === 'http' && line.provider ? bound.get(apiOfLine(line) ?? '')?.defaults : undefined;
  if (api === undefined || line.provider === undefined) return line;
  const merged = withDefaults(api, line.provider);
  return {
    ...line,
    provider: Object.fromEntries(Object.keys(line.provider).map((key) => [key, merged[key]])) as Params,
  };
}

/** The plan's own keys win. */
function withDefaults(api: Recipe['api'], own: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const headers = isPlainMap(own['headers']) && {
    headers: { ...(api['headers'] as object | undefined), ...own['headers'] },
  };
  // A pull request must not be able to remove the need for approval.
  const production = api['production'] === true && { production: true };
  return { ...api, ...own, ...headers, ...production };
}

const nameIn = ({ recipe }: Record<string, unknown>): string =>
  typeof recipe === 'string' ? recipe : JSON.stringify(recipe ?? null);

function expandLine(expansion: Expansion, line: PlanLine, path: PlanPath): PlanLine {
  const { plan, catalog, add } = expansion;
  const name = nameIn(line.params);
  const opening = `line ${quoted(line.id)}: `;
  const found = findRecipeOp(catalog, name);
  if (!found) {
    reportMissing(expansion, name, [...path, 'recipe'], opening);
    return line;
  }
  const { provider, recipe, op } = found;
  const schema = recipeLineSchema(op);
  const where = { path, positionOf: plan.positionOf, opening };
  const problems = shapeProblems({
    code: 'PARAM_INVALID',
    schema,
    value: line.params,
    ...where,
    extraKeys: [...lineKeys, 'provider'],
  });
  const invalid = (key: string, message: string): number =>
    problems.push({ code: 'PARAM_INVALID', message: `${opening}${message}`, at: plan.positionOf([...path, key]) });
  // An action is never implied, so editing a recipe cannot turn a managed resource into one.
  if (line.op !== op.kind && (line.op !== impliedOp || op.kind === 'action'))
    invalid('op', `the recipe ${quoted(name)} needs \`op: ${op.kind}\``);
  const api = typeof line.params['api'] === 'string' ? line.params['api'] : provider;
  const written = Object.keys(plan.providers['http'] ?? {});
  if (api === provider || written.includes(api)) bindApi(expansion, api, provider, recipe, [...path, 'recipe']);
  else
    invalid(
      'api',
      `\`providers.http\` has no API ${quoted(api)}${didYouMean(api, written)}: add it, or remove \`api\``,
    );
  for (const problem of problems) add(() => problem);
  if (problems.length > 0) return line;
  const params = expandTemplate(op, api, line.params);
  const expanded = { name, locator: locatorHash(recipe, op), schema, params, fieldParams: fieldParams(op) };
  return { ...line, op: op.kind, recipe: { ...expanded, releasesCode: op.releases_code } };
}

function reportMissing(expansion: Expansion, name: string, path: PlanPath, opening: string): void {
  const { plan, catalog, add, fileProblems } = expansion;
  const problems = catalog(providerOf(name))?.problems ?? [];
  for (const problem of problems) fileProblems.add(problem);
  if (problems.length > 0) return;
  const isOpInBlock = path[0] === 'providers' && findRecipeOp(catalog, name) !== undefined;
  add(() => {
    const message = isOpInBlock
      ? `name the provider only: write \`recipe: ${providerOf(name)}\``
      : unknownRecipe(catalog, name);
    const advice = advised(!isOpInBlock && { verb: 'list-recipes', to: 'list the built-in recipes' });
    return { code: 'PARAM_INVALID', message: `${opening}${message}`, ...advice, at: plan.positionOf(path) };
  });
}

/** Applies a recipe's defaults to an API block. */
function bindApi(expansion: Expansion, api: string, provider: string, recipe: Recipe, path: PlanPath): void {
  const { plan, add, blocks, bound } = expansion;
  const report = (message: string): void => add(() => ({ code: 'PLAN_INVALID', message, at: plan.positionOf(path) }));
  const [owner, written] = [bound.get(api)?.provider, blocks.get(api) ?? {}];
  if (owner !== undefined && owner !== provider)
    report(`the API ${quoted(api)} belongs to the recipe ${quoted(owner)}: give ${quoted(provider)} its own \`api\``);
  if (owner !== undefined || !isPlainMap(written)) return;
  bound.set(api, { provider, defaults: recipe.api });
  const { recipe: _name, ...own } = written;
  const block = withDefaults(recipe.api, own);
  if ('base_url' in block || hasUrlOnEveryLine(plan, api)) blocks.set(api, block);
  else {
    report(
      `the recipe ${quoted(provider)} needs the URL of your instance: add \`providers: ${flowYaml(exampleProviders(api, recipe).providers)}\``,
    );
    blocks.delete(api);
  }
}

function hasUrlOnEveryLine({ lines }: Plan, api: string): boolean {
  const users = lines.filter(
    (line) => line.adapter === 'http' && (apiOfLine(line) ?? providerOf(nameIn(line.params))) === api,
  );
  return users.length > 0 && users.every(({ provider }) => provider?.['base_url'] !== undefined);
}
