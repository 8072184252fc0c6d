/**
 * Selects the files that a stack's tool would read, among some that its checkout lacks. Unlike `when_changed` it errs
 * towards too few, because each one becomes a warning.
 */

import { expand, foldersUp, matchPaths, resolvePath, type SourceTree } from '../checkout/tree.ts';
import type { Missing } from '../definition/stack-tool.ts';
import { stackTool } from '../stack-tools.ts';
import { loadedByCluster } from './cluster-files.ts';
import { analyzeCertainUsage, type Stack } from './usage.ts';

/** Values that a person writes. `setup` may generate any other file. */
const settingsFile = /\.(?:tfvars(?:\.json)?|ya?ml)$/;

/** @returns paths, which may include those of files that are not missing. */
export function filesReadByStack(tree: SourceTree, stack: Stack, missing: Missing): string[] {
  const { cluster, root } = stack;
  if (cluster) return loadedByCluster(tree, cluster, root.varFiles);
  const folder = resolvePath(tree, '.', root.path) ?? root.path;
  const { texts, modules, used } = analyzeCertainUsage(tree, stack);
  // Code names its own folder, and those above it, to build other paths.
  const own = new Set([folder, ...modules].flatMap(foldersUp));
  const named = [...used].flatMap((path) => (own.has(path) ? [] : expand(tree, path)));
  const read = stackTool(stack.tool).source.inputsAmong({
    tree,
    root: { ...root, path: folder },
    texts,
    named,
    missing,
  });
  if (!stack.setup) return read;
  const isGenerated = matchPaths(tree, folder, '*').every((one) => !tree.files.has(one) || missing.files.has(one));
  return isGenerated ? [] : read.filter((path) => settingsFile.test(path));
}
