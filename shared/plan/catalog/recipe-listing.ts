import type { ProviderBlock } from '../../model/config/plan.ts';
import { declaredOutputs, type OpRegistry } from '../../model/op/op.ts';
import { exampleLine, exampleProviders, flowYaml } from '../recipes/example.ts';
import type { Recipe, RecipeOp, RecipeParam } from '../recipes/schema.ts';
import { expandTemplate } from '../recipes/template.ts';

/** One op of a recipe, for the `tools recipes` command and the reference page. */
export interface RecipeListing {
  readonly name: string;
  readonly kind: RecipeOp['kind'];
  readonly summary: string;
  readonly source?: string;
  /** The host that policy must allow; an example if the plan sets the base URL. */
  readonly host: string;
  readonly credentials: readonly string[];
  readonly params: Readonly<Record<string, RecipeParam>>;
  readonly outputs: readonly string[];
  /** YAML for one entry of `changes`. */
  readonly example: string;
  /** YAML for the plan's `providers`, if the line needs it. */
  readonly providers?: string;
}

export function listRecipe(provider: string, recipe: Recipe, registry: OpRegistry): RecipeListing[] {
  const { providers } = exampleProviders(provider, recipe);
  const block = { base_url: recipe.base_url_example ?? 'https://api.example.com', ...recipe.api };
  return Object.entries(recipe.ops).map(([name, definition]) => {
    const op = registry.find('http', definition.kind);
    const line = exampleLine(provider, name, definition);
    return {
      name: `${provider}.${name}`,
      kind: definition.kind,
      summary: definition.summary ?? '',
      ...(recipe.source !== undefined && { source: recipe.source }),
      host: new URL(block.base_url).host,
      credentials: op?.credentialsFor?.({ [provider]: block as ProviderBlock }).map(({ variable }) => variable) ?? [],
      params: definition.params ?? {},
      outputs: Object.keys(op ? declaredOutputs(op, expandTemplate(definition, provider, line)) : {}),
      example: flowYaml(line),
      ...(providers && { providers: flowYaml(providers) }),
    };
  });
}
