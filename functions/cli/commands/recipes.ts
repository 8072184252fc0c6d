import { registry } from '../../../shared/adapters/registry.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import { usageError } from '../../../shared/errors/error.ts';
import { providerOf } from '../../../shared/plan/catalog/recipe-catalog.ts';
import { listRecipe, type RecipeListing } from '../../../shared/plan/catalog/recipe-listing.ts';
import { builtinRecipes } from '../../../shared/plan/recipes/builtin/index.ts';
import { describeParam } from '../../../shared/plan/recipes/example.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { wrap } from '../../../shared/render/text/wrap.ts';
import { didYouMean } from '../../../shared/text/nearest.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { CommandResult } from '../../queries/result.ts';
import { readRecipeFolder } from '../checkout/project/recipe-files.ts';
import type { Context } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import { findingsText } from '../output/problem-text.ts';

/** `file` is set for a repository's own recipe. */
type Listing = RecipeListing & { readonly file?: string };

/** Lists the built-in recipes and those in the working tree. With a provider or recipe name, shows those in detail. */
export function recipesCommand(
  { recipe: wanted }: Pick<Invocation, 'recipe'>,
  { cwd }: Pick<Context, 'cwd'>,
): CommandResult {
  const files = readRecipeFolder(cwd);
  const builtin = [...builtinRecipes].filter(([name]) => !files.some(({ provider }) => provider === name));
  const all: Listing[] = [
    ...builtin.flatMap(([provider, recipe]) => listRecipe(provider, recipe, registry)),
    ...files.flatMap(({ provider, path, recipe }) =>
      recipe ? listRecipe(provider, recipe, registry).map((one) => ({ ...one, file: path })) : [],
    ),
  ];
  const recipes = all.filter(({ name }) => [undefined, name, providerOf(name)].includes(wanted));
  const problems = files.flatMap((file) =>
    wanted === undefined || file.provider === providerOf(wanted) ? file.problems : [],
  );
  const [problem] = problems;
  if (wanted !== undefined && recipes.length === 0 && !problem) {
    const names = all.flatMap(({ name }) => [name, providerOf(name)]);
    const message = `There is no recipe ${quoted(wanted)}${didYouMean(wanted, names)}.`;
    throw usageError(message, { verb: 'list-recipes', to: 'list them' });
  }
  const blocks = recipes.map((recipe) => [...overview(recipe), ...(wanted === undefined ? [] : details(recipe))]);
  const footer =
    wanted === undefined ? [say(anyReader, { verb: 'recipe', when: 'For parameters, outputs and credentials' })] : [];
  return {
    exit: problem ? 2 : 0,
    ...(problem && { problem }),
    document: { recipes, problems },
    text: (screen) =>
      `${[...blocks.map((lines) => wrapBlock(lines, screen.width)), ...footer].join('\n\n')}\n${findingsText(problems, screen)}`,
  };
}

/** A wrapped example is still valid YAML. Each key stays on the row of its value, and a comment continues as a comment. */
function wrapBlock(lines: readonly string[], width: number): string {
  const rows = lines.flatMap((line, index) =>
    wrap(
      plain(line, line.length).replaceAll(': ', ':\0'),
      line.startsWith('#') ? '  #   ' : '      ',
      width,
      index === 0 ? '' : '  ',
    ),
  );
  return rows.join('\n').replaceAll('\0', ' ');
}

const overview = ({ name, file, summary, example, providers }: Listing): string[] => [
  `${name}${file === undefined ? '' : ` (${file})`}${summary === '' ? '' : `: ${summary}`}`,
  `- ${example}`,
  ...(providers === undefined ? [] : [`# Needs providers: ${providers}`]),
];

const details = ({ params, outputs, credentials, host, source }: Listing): string[] => [
  ...Object.entries(params).map(
    ([name, param]) => `${name} (${describeParam(param)})${param.description ? `: ${param.description}` : ''}`,
  ),
  `Outputs: ${outputs.join(', ') || 'none'}`,
  `Credentials: ${credentials.join(', ') || 'none'}`,
  `Policy: add ${host} to the environment's http_hosts in lockkeeper.yaml`,
  ...(source === undefined ? [] : [`Source: ${source}`]),
];
