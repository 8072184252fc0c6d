import type { OpRegistry } from '../../shared/model/op/op.ts';
import { listRecipe, type RecipeListing } from '../../shared/plan/catalog/recipe-listing.ts';
import { builtinRecipes } from '../../shared/plan/recipes/builtin/index.ts';
import { describeParam } from '../../shared/plan/recipes/example.ts';
import { code, codes, generatedFrom, page, table } from './markdown.ts';

/** Generates `docs/reference/recipes.md`. */
export function recipesPage(registry: OpRegistry): string {
  return page(
    generatedFrom('`shared/plan/recipes/builtin`'),
    '# Recipe parameters',
    'These are the built-in [recipes](../guides/http.md#use-a-recipe).',
    ...[...builtinRecipes].flatMap(([provider, recipe]) => listRecipe(provider, recipe, registry).map(recipeSection)),
  );
}

function recipeSection({ name, summary, host, providers, credentials, outputs, params }: RecipeListing): string {
  const where = providers === undefined ? `Host: ${code(host)}` : `Needs ${code(`providers: ${providers}`)}`;
  const rows = Object.entries(params).map(([key, param]) => [code(key), describeParam(param), param.description ?? '']);
  return page(
    `## ${code(name)}`,
    `${summary}\n${where}. Credentials: ${codes(credentials)}. Outputs: ${codes(outputs)}.`,
    table(['Parameter', 'Type', 'Description'], rows),
  );
}
