import { isPlainMap } from '../../json/json-value.ts';
import type { Op, OpRegistry } from '../../model/op/op.ts';
import { byPosition, collectProblems } from '../../yaml/problem-collector.ts';
import { valueAt } from '../../yaml/shape-problems.ts';
import { MAX_PROBLEMS } from '../../yaml/tree.ts';
import { type ChooseReading, readingBySchema } from '../../yaml/unquoted.ts';
import { findRecipeOp, type RecipeCatalog, type RecipeFiles, recipeCatalog } from '../catalog/recipe-catalog.ts';
import { recipeLineSchema } from '../catalog/recipe-params.ts';
import { chartValuesIn, takesChartValues, withLiteralKeyAdvice } from '../chart-values.ts';
import { hasApiBlocks, hasProviderParam } from '../provider-override.ts';
import type { RecipeOp } from '../recipes/schema.ts';
import { unsupportedInPlan } from '../unsupported.ts';
import { chartWarnings } from './chart-warnings.ts';
import { checkPlan } from './check.ts';
import { expandRecipes } from './expand-recipes.ts';
import { draftPlan, type PlanParseResult } from './parse.ts';
import type { KeepsProvider } from './plan-lines.ts';
import { passwordWarnings, secretAddressWarnings } from './url-warnings.ts';

/** Parses a plan file and validates it against the ops, so that the user sees all errors at once. */
export function readPlan(
  bytes: Uint8Array | string,
  file: string,
  registry: OpRegistry,
  recipes: RecipeFiles = () => undefined,
): PlanParseResult {
  const known = recipeCatalog(recipes, registry);
  const used = new Set<string>();
  const catalog: RecipeCatalog = (provider) => {
    used.add(provider);
    return known(provider);
  };
  const keepsProvider: KeepsProvider = (line) => {
    const { recipeOp, op } = opOfEntry(line, registry, catalog);
    return recipeOp ? Object.hasOwn(recipeOp.params ?? {}, 'provider') : op === undefined || hasProviderParam(op);
  };
  const hasChartValues = (line: unknown): boolean =>
    isPlainMap(valueAt(line, ['values'])) && takesChartValues(opOfEntry(line, registry, catalog).op);
  const reading = scalarReading(registry, catalog, keepsProvider);
  const {
    draft: written,
    tree,
    problems,
    warnings,
  } = draftPlan(bytes, file, reading, { keepsProvider, hasChartValues });
  if (written === undefined || tree === undefined) return { problems, warnings };
  const { add, all } = collectProblems([...problems, ...unsupportedInPlan(written)].slice(0, MAX_PROBLEMS));
  const draft = expandRecipes(written, catalog, add);
  for (const problem of checkPlan(draft, registry)) add(() => problem);
  const everything = all();
  const inRecipes = [...used].flatMap((provider) => known(provider)?.warnings ?? []);
  const charts = chartValuesIn(tree.value, hasChartValues);
  if (everything.length > 0) return { problems: withLiteralKeyAdvice(everything, charts, tree.positionOf), warnings };
  const inPlan = [
    ...warnings,
    ...chartWarnings(charts, tree),
    ...passwordWarnings(draft),
    ...secretAddressWarnings(draft),
  ].toSorted(byPosition);
  return { plan: draft, problems: everything, warnings: [...inPlan, ...inRecipes] };
}

/** What an unvalidated entry of `changes` runs. A recipe line has both, since it expands to an `http` op. */
function opOfEntry(
  line: unknown,
  registry: OpRegistry,
  catalog: RecipeCatalog,
): { recipeOp?: RecipeOp; op: Op | undefined } {
  const [adapter, name] = [valueAt(line, ['adapter']), valueAt(line, ['op'])];
  const recipe = (adapter ?? 'http') === 'http' ? valueAt(line, ['recipe']) : undefined;
  const found = typeof recipe === 'string' ? findRecipeOp(catalog, recipe) : undefined;
  if (found) return { recipeOp: found.op, op: registry.find('http', found.op.kind) };
  return { op: typeof adapter === 'string' && typeof name === 'string' ? registry.find(adapter, name) : undefined };
}

/** Reads the unquoted numbers and booleans of a plan as text wherever the op takes text. */
function scalarReading(registry: OpRegistry, catalog: RecipeCatalog, keepsProvider: KeepsProvider): ChooseReading {
  return (scalar, [section, entry = '', ...path], root) => {
    if (section === 'providers') {
      const op = registry.find(String(entry), registry.ops(String(entry))[0] ?? '');
      return op ? readingBySchema(op.provider, path, scalar) : 'parsed';
    }
    if (section !== 'changes') return 'parsed';
    const line = valueAt(root, [section, entry]);
    const { recipeOp, op } = opOfEntry(line, registry, catalog);
    if (op && path[0] === 'provider' && !keepsProvider(line))
      return readingBySchema(op.provider, [...(hasApiBlocks(op.adapter) ? ['api'] : []), ...path.slice(1)], scalar);
    if (recipeOp)
      return recipeOp.params?.[path.join('.')]?.type === 'string'
        ? 'text'
        : readingBySchema(recipeLineSchema(recipeOp), path, scalar);
    if (!op) return 'parsed';
    const reading = readingBySchema(op.params, path, scalar);
    if (reading !== 'ambiguous') return reading;
    const block = valueAt(root, ['providers', op.adapter]);
    return op.keepsType?.({ path, value: scalar.value, source: scalar.source, line, block }) ? reading : 'text';
  };
}
