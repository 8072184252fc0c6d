import type { ToolWork } from '../../model/iac/tool-work.ts';
import { shownCommand } from '../../text/shell-quote.ts';
import type { Reference } from '../checkout/mentions.ts';
import { resolvePath, type SourceTree } from '../checkout/tree.ts';
import { follow, followCommand, followReferences, isGap, type Usage, usePath, type Walk } from '../checkout/walk.ts';
import { stackTools } from '../stack-tools.ts';
import { type ClusterSource, clusterFiles } from './cluster-files.ts';
import { setupFolder } from './setup-folder.ts';

export type Stack = Pick<
  ToolWork,
  'tool' | 'root' | 'variables' | 'backendConfig' | 'environment' | 'destroys' | 'setup'
> & { readonly cluster?: ClusterSource };

/** Follows links, local modules and mentioned paths from a stack's folder. `extra` counts as if the root mentioned it. */
export const analyzeUsage = (tree: SourceTree, stack: Stack, extra: readonly Reference[] = []): Usage =>
  walkStack(tree, stack, extra, { exhaustive: tree.gaps.size > 0, speculative: false });

/** Like {@link analyzeUsage}, and also lists every module, folder and data file that the stack may use. */
export function analyzeAllUsage(tree: SourceTree, stack: Stack): Usage & { readonly used: readonly string[] } {
  const walk = walkStack(tree, stack, [], { exhaustive: true, speculative: true });
  stackTools[stack.tool].source.useIndirect?.(walk);
  const { gaps, texts, doubts, modules, used } = walk;
  return { gaps, texts, doubts, used: [...modules, ...used] };
}

/** Like {@link analyzeAllUsage}, without the references that are uncertain. */
export const analyzeCertainUsage = (tree: SourceTree, stack: Stack): Pick<Walk, 'texts' | 'modules' | 'used'> =>
  walkStack(tree, stack, [], { exhaustive: true, speculative: false });

function walkStack(
  tree: SourceTree,
  { tool, root: line, variables, backendConfig, environment, setup, cluster }: Stack,
  extra: readonly Reference[],
  mode: Pick<Walk, 'exhaustive' | 'speculative'>,
): Walk {
  const root = resolvePath(tree, '.', line.path) ?? line.path;
  const walk: Walk = {
    tree,
    root,
    ...mode,
    gaps: new Set(),
    texts: new Map(),
    doubts: new Set(),
    modules: new Set(),
    used: new Set(),
    named: new Set(),
  };
  if (isGap(walk, root)) return walk;
  if (cluster) {
    for (const path of clusterFiles(tree, cluster, line.varFiles)) usePath(walk, path);
    return walk;
  }
  stackTools[tool].source.useRoot(walk, line);
  follow(walk, [{ text: JSON.stringify([variables, backendConfig, environment], undefined, 1) }], [root]);
  followReferences(walk, extra, [root]);
  if (setup) followCommand(walk, 'setup', shownCommand(setup.text), setupFolder(tree, line.path));
  // These calls return an empty list for a missing folder instead of failing, so treat every bare word as a possible folder name.
  const listsFolders = [...walk.texts.values()].some((text) =>
    /\bfileset\(\s*(?!path\.|"(?:[^$]|\$\{path\.))\S|readdir|listdir|\bglob|\bwalk\(/i.test(text),
  );
  if (listsFolders) for (const path of walk.named) usePath(walk, path);
  return walk;
}
