import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { registry } from '../../../../shared/adapters/registry.ts';
import { orUndefined, type Problem } from '../../../../shared/errors/error.ts';
import { maxBytes, readFileUpTo } from '../../../../shared/input/limits.ts';
import { type RecipeRead, readRecipe } from '../../../../shared/plan/catalog/read-recipe.ts';
import type { RecipeFiles } from '../../../../shared/plan/catalog/recipe-catalog.ts';
import { namePattern, recipeFolder, recipePath } from '../../../../shared/plan/recipes/schema.ts';
import { runGitSync } from '../../../../shared/platform/git/git-process.ts';
import { repositoryRoot } from './project-folder.ts';

/** For `validate`: the recipes as they will be once the working tree is merged. */
export const proposedRecipes =
  (folder: string): RecipeFiles =>
  (provider) =>
    inWorkingTree(folder, provider) ?? onDefaultBranch(folder, provider);

/** For the check before a run. The run reads the default branch itself, so the working tree only stands in where that is not fetched yet. */
export const mergedRecipes =
  (folder: string): RecipeFiles =>
  (provider) =>
    onDefaultBranch(folder, provider) ?? inWorkingTree(folder, provider);

function inWorkingTree(folder: string, provider: string): Buffer | undefined {
  const path = join(repositoryRoot(folder), recipePath(provider));
  return orUndefined(() => (lstatSync(path).isFile() ? readFileUpTo(path, maxBytes.recipe) : undefined));
}

const defaultBranches = ['origin/HEAD', 'origin/main', 'main', 'origin/master', 'master'];

/** One git process tries every usual name of the default branch. */
function onDefaultBranch(folder: string, provider: string): Buffer | undefined {
  const input = defaultBranches.map((branch) => `${branch}:${recipePath(provider)}\n`).join('');
  const { end, status, stdout } = runGitSync({
    folder,
    args: ['cat-file', '--batch'],
    input,
    maxBytes: 2 * maxBytes.recipe,
  });
  // Output beyond the limit is a copy on another branch, or the rest of a file that is refused for its size.
  const hasOutput = status === 0 || end === 'output-limit';
  const header = hasOutput ? /^(?:.* missing\n)*\w+ blob (\d+)\n/.exec(stdout.toString('latin1')) : null;
  return header ? stdout.subarray(header[0].length, header[0].length + Number(header[1])) : undefined;
}

/** Warns if runs would not read the working tree's version of a recipe. Ignores line endings, which git may convert. */
export function unmergedWarnings(folder: string, { provider, path }: RecipeFile): Problem[] {
  const [proposed, merged] = [inWorkingTree, onDefaultBranch].map((read) =>
    read(folder, provider)?.toString().replaceAll('\r\n', '\n'),
  );
  if (proposed === merged) return [];
  const message = `runs read recipes from the default branch, which ${merged === undefined ? 'does not have' : 'has another version of'} this file`;
  return [{ code: 'RECIPE_NOT_MERGED', message, at: { file: path, line: 1, column: 1 } }];
}

export interface RecipeFile extends RecipeRead {
  readonly provider: string;
  readonly path: string;
}

/** Validates every YAML file in the working tree's recipe folder. */
export function readRecipeFolder(folder: string): RecipeFile[] {
  const directory = join(repositoryRoot(folder), recipeFolder);
  const names = lstatSync(directory, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(directory).sort() : [];
  return names
    .filter((name) => /\.ya?ml$/i.test(name))
    .map((name): RecipeFile => {
      const [provider, path] = [name.replace(/\.yaml$/, ''), `${recipeFolder}/${name}`];
      const at = { file: path, line: 1, column: 1 };
      const invalid = (message: string): RecipeFile => ({
        provider,
        path,
        problems: [{ code: 'PLAN_INVALID', message, at }],
      });
      if (!namePattern.test(provider))
        return invalid('this file is never read: name it `<provider>.yaml`, with lowercase letters, digits and `_`');
      const bytes = inWorkingTree(folder, provider);
      if (!bytes) return invalid('a recipe must be a readable, regular file');
      return { provider, path, ...readRecipe(bytes, provider, registry) };
    });
}
