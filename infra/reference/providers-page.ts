import type { OpRegistry } from '../../shared/model/op/op.ts';
import { listRecipe, type RecipeListing } from '../../shared/plan/recipe-listing.ts';
import { builtinRecipes } from '../../shared/plan/recipes/builtin/index.ts';
import { describeParam } from '../../shared/plan/recipes/example.ts';
import { unsupportedRecipes } from '../../shared/plan/unsupported.ts';
import { code, generatedFrom, page, table } from './markdown.ts';
import { adapterChecks, recipeChecks } from './provider-checks.ts';

const codes = (names: readonly string[]): string => names.map(code).join(', ') || 'none';

export function providersPage(registry: OpRegistry): string {
  const adapters = Object.entries(adapterChecks).flatMap(([adapter, [title, verified]]) => {
    const ops = registry.ops(adapter).map((op) => `${adapter}.${op}`);
    return ops.length === 0 ? [] : [[title, 'adapter', codes(ops), verified]];
  });
  const recipes = [...builtinRecipes].map(([provider, { title = provider, source, ops }]) => {
    const { note = '', unvalidated } = recipeChecks[provider] ?? {};
    const verified = unvalidated
      ? `Written from its [generated client](${source}), with no schema validation.`
      : `Traffic validated against its [API description](${source}).`;
    return [title, 'recipe', codes(Object.keys(ops).map((op) => `${provider}.${op}`)), `${verified} ${note}`.trim()];
  });
  return page(
    '# Providers',
    generatedFrom('shared/plan/recipes/builtin and infra/reference/provider-checks.ts'),
    'Adapters are described in the [plan format](plan-format.md). The [recipes guide](../guides/recipes.md) shows how to use a recipe or write your own.',
    'Hosted services are tested through fakes, and none has been run against a real account. Validation checks paths, parameters and successful bodies. It cannot show how a provider normalizes values or reports errors.',
    table(
      ['Provider', 'Kind', 'Ops', 'Verification'],
      [...adapters, ...recipes].sort(([a = ''], [b = '']) => a.localeCompare(b, 'en')),
    ),
    `These Sponson recipes are not supported: ${codes(unsupportedRecipes)}.`,
    '## Recipe parameters',
    ...[...builtinRecipes].flatMap(([provider, recipe]) => listRecipe(provider, recipe, registry).map(recipeSection)),
  );
}

function recipeSection({ name, summary, host, providers, credentials, outputs, params }: RecipeListing): string {
  const where = providers === undefined ? `Host: ${code(host)}` : `Needs ${code(`providers: ${providers}`)}`;
  const rows = Object.entries(params).map(([key, param]) => [code(key), describeParam(param), param.description ?? '']);
  return page(
    `### ${code(name)}`,
    `${summary}\n${where}. Credentials: ${codes(credentials)}. Outputs: ${codes(outputs)}.`,
    table(['Parameter', 'Type', 'Description'], rows),
  );
}
