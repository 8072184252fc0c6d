import type { OpRegistry } from '../../model/op/op.ts';
import { didYouMean } from '../../text/nearest.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { builtinRecipes } from '../recipes/builtin/index.ts';
import { namePattern, type Recipe, type RecipeOp, recipePath } from '../recipes/schema.ts';
import { recipeReplacements, unsupportedRecipes } from '../unsupported.ts';
import { type RecipeRead, readRecipe } from './read-recipe.ts';

/** Returns the repository's recipe file for a provider, if it has one. */
export type RecipeFiles = (provider: string) => Uint8Array | string | undefined;

/** Looks up a provider's recipe. Undefined if there is none. */
export type RecipeCatalog = (provider: string) => RecipeRead | undefined;

/** A repository's file takes precedence, so that an upgrade which adds a built-in recipe of the same name changes nothing. */
export function recipeCatalog(files: RecipeFiles, registry: OpRegistry): RecipeCatalog {
  const cache = new Map<string, RecipeRead | undefined>();
  const load = (provider: string): RecipeRead | undefined => {
    const bytes = namePattern.test(provider) ? files(provider) : undefined;
    if (bytes !== undefined) return readRecipe(bytes, provider, registry);
    const recipe = builtinRecipes.get(provider);
    return recipe && { recipe, problems: [] };
  };
  return (provider) => {
    if (!cache.has(provider)) cache.set(provider, load(provider));
    return cache.get(provider);
  };
}

export const providerOf = (name: string): string => name.split('.')[0] ?? '';

/** Looks up `<provider>.<op>`. */
export function findRecipeOp(
  catalog: RecipeCatalog,
  name: string,
): { provider: string; recipe: Recipe; op: RecipeOp } | undefined {
  const provider = providerOf(name);
  const recipe = catalog(provider)?.recipe;
  const op = Object.entries(recipe?.ops ?? {}).find(([key]) => `${provider}.${key}` === name)?.[1];
  return recipe && op && { provider, recipe, op };
}

/** Explains why `<provider>` or `<provider>.<op>` is not in the catalog. */
export function unknownRecipe(catalog: RecipeCatalog, name: string): string {
  const provider = providerOf(name);
  const ops = Object.keys(catalog(provider)?.recipe?.ops ?? {}).map((op) => `${provider}.${op}`);
  if (ops.length > 0) return `there is no recipe ${quoted(name)}${didYouMean(name, ops)}: use ${listed(ops, 'or')}`;
  const define = `define it in ${recipePath(namePattern.test(provider) ? provider : '<provider>')} on the default branch (runs ignore uncommitted and unmerged recipes)`;
  const instead = recipeReplacements.get(provider);
  if (instead) return `there is no recipe ${quoted(name)}: ${instead}, or ${define}`;
  if (unsupportedRecipes.includes(provider))
    return `the recipe ${quoted(name)} is not supported in this version: ${define}`;
  return `there is no recipe ${quoted(name)}${didYouMean(provider, builtinRecipes.keys())}: choose a built-in one, or ${define}`;
}
