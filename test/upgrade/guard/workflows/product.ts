import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { entryPointOf } from '../../../e2e/action/runner.ts';
import { builtOnce } from '../../../e2e/built-once.ts';
import { generousTiming } from '../../../e2e/cli-caller.ts';
import { packCli } from '../../../e2e/cli-package.ts';
import { type Action, runProgram } from '../../../e2e/workflows/project.ts';
import { releaseTree, root } from '../release-tree.ts';
import type { Release } from '../releases.ts';

/** What a workflow's pin can stand for. */
export interface Product {
  /** The CLI, which GitLab's jobs install. */
  readonly program: string;
  readonly action: Action;
}

/** Starts the Action as GitHub's runner does. */
const actionIn = (tree: string): Action => ({
  inputs: parse(readFileSync(join(tree, 'action.yml'), 'utf8')).inputs,
  run: (cwd, environment) => runProgram(process.execPath, [entryPointOf(tree)], cwd, environment),
});

export const todaysProduct = async (): Promise<Product> => ({
  program: (await packCli(generousTiming)).main,
  action: actionIn(root),
});

export async function releasedProduct(release: Release): Promise<Product> {
  const tree = await releaseTree(release);
  const program = join(tree, JSON.parse(readFileSync(join(tree, 'package.json'), 'utf8')).bin.lockkeeper);
  // The launcher builds the CLI on its first start.
  await builtOnce(`launched-${release.commit}`, async () => {
    const { exit, log } = await runProgram(process.execPath, [program, '--version'], tree, process.env);
    if (exit !== 0) throw new Error(`${release.version} does not build:\n${log}`);
  });
  return { program, action: actionIn(tree) };
}
