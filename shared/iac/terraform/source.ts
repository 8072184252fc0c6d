import { posix } from 'node:path';
import type { StackRoot } from '../../model/iac/tool-work.ts';
import { referencesInExpressions } from '../checkout/references.ts';
import { foldersUp, matchPaths, type SourceTree } from '../checkout/tree.ts';
import { follow, followReferences, namesIn, read, useModule, usePath, type Walk } from '../checkout/walk.ts';
import { parseInterpolations } from '../hcl/parse.ts';
import { callsTo, type Expression, nodesIn } from '../hcl/syntax.ts';
import { isConfigurationFile } from './declarations.ts';
import { stackFile } from './terragrunt.ts';

const rootFile = /(?:^terraform|\.auto)\.tfvars(?:\.json)?$|^\.terraform(?:\.lock\.hcl)?$|^terraform\.d$/;

export function useRoot(walk: Walk, { varFiles }: StackRoot): void {
  const { root } = walk;
  useModule(walk, root);
  for (const name of [...namesIn(walk, root, rootFile), ...varFiles]) follow(walk, [read(walk, root, name)], [root]);
  const stacks = stackFoldersAbove(walk.tree, root);
  if (stacks.length === 0 && namesIn(walk, root, /^terragrunt\.hcl$/).length === 0) return;
  // Terragrunt copies the unit's folder, and looks for included files in the folders above it.
  usePath(walk, root);
  for (const folder of foldersUp(root))
    for (const name of namesIn(walk, folder, /^[^.].*\.hcl$/))
      follow(walk, [read(walk, folder, name)], foldersUp(root));
  if (stacks.length > 0) useUnitSources(walk);
}

/** The folders whose stack file may generate the unit. */
export const stackFoldersAbove = (tree: SourceTree, unit: string): string[] =>
  tree.folders.get(unit)?.size && !unit.split('/').includes('.terragrunt-stack')
    ? []
    : foldersUp(unit).filter((folder) => tree.folders.get(folder)?.has(stackFile));

/** Sources are copied to the unit's folder or, for a nested stack, to one above it. Their paths start there or in the source. */
function useUnitSources(walk: Walk, seen = new Set<string>()): void {
  const folders = [...walk.modules, ...walk.used].filter((folder) => !seen.has(folder));
  for (const folder of folders) {
    seen.add(folder);
    for (const name of namesIn(walk, folder, /^[^.].*\.hcl$/))
      follow(walk, [read(walk, folder, name)], [folder, ...foldersUp(walk.root)]);
  }
  if (folders.length > 0) useUnitSources(walk, seen);
}

/** Any file that the stack uses can be a template that reads further files. */
export function followTemplates(walk: Walk, seen = new Set<string>()): void {
  const { tree, root, modules, used } = walk;
  const paths = new Set(
    [...modules, ...used].filter((path) => !seen.has(path)).flatMap((path) => [path, ...matchPaths(tree, path, '**')]),
  );
  for (const path of paths) {
    seen.add(path);
    if (walk.texts.has(path) && isConfigurationFile(posix.basename(path))) continue;
    const reads = fileReadsIn(new TextDecoder().decode(tree.files.get(path)?.body));
    followReferences(walk, referencesInExpressions(reads), [posix.dirname(path), root]);
  }
  if (paths.size > 0) followTemplates(walk, seen);
}

/** A template's expressions are evaluated even on lines that look like comments. */
const fileReadsIn = (template: string): Expression[] =>
  template.includes('file')
    ? parseInterpolations(template).filter((one) => callsTo(/^(?:template)?file/, nodesIn([one])).length > 0)
    : [];
