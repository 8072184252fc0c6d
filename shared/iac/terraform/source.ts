import { posix } from 'node:path';
import type { StackRoot } from '../../model/iac/tool-work.ts';
import { fileExpressionsIn } from '../checkout/references.ts';
import { foldersUp, matchPaths } from '../checkout/tree.ts';
import { follow, namesIn, read, useModule, usePath, type Walk } from '../checkout/walk.ts';

const rootFile = /(?:^terraform|\.auto)\.tfvars(?:\.json)?$|^\.terraform(?:\.lock\.hcl)?$|^terraform\.d$/;

export function useRoot(walk: Walk, { varFiles }: StackRoot): void {
  const { root } = walk;
  useModule(walk, root);
  for (const name of [...namesIn(walk, root, rootFile), ...varFiles]) follow(walk, read(walk, root, name), [root]);
  if (namesIn(walk, root, /^terragrunt\.hcl$/).length === 0) return;
  // Terragrunt copies the unit's folder, and looks for included files in the folders above it.
  usePath(walk, root);
  for (const folder of foldersUp(root))
    for (const name of namesIn(walk, folder, /^[^.].*\.hcl$/)) follow(walk, read(walk, folder, name), foldersUp(root));
}

/** Any file that the stack uses can be a template that reads further files. */
export function followTemplates(walk: Walk, seen = new Set<string>()): void {
  const { tree, root, modules, used } = walk;
  const paths = new Set(
    [...modules, ...used].filter((path) => !seen.has(path)).flatMap((path) => [path, ...matchPaths(tree, path, '**')]),
  );
  for (const path of paths) {
    seen.add(path);
    const expressions = fileExpressionsIn(new TextDecoder().decode(tree.files.get(path)?.body));
    if (expressions.length > 0) follow(walk, expressions.join('\n'), [posix.dirname(path), root]);
  }
  if (paths.size > 0) followTemplates(walk, seen);
}
