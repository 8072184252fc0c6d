import type { ToolWork } from '../../model/iac/tool-work.ts';
import { shownCommand } from '../../text/shell-quote.ts';
import { resolvePath, type SourceTree } from '../checkout/tree.ts';
import { searchFiles, type Usage, type Walk } from '../file-search/file-search.ts';
import type { Expression } from '../hcl/syntax.ts';
import { stackTool } from '../stack-tools.ts';
import { type ClusterSource, clusterFiles } from './cluster-files.ts';
import { setupFolder } from './setup-folder.ts';

export type Stack = Pick<
  ToolWork,
  'tool' | 'root' | 'variables' | 'backendConfig' | 'environment' | 'destroys' | 'setup'
> & { readonly cluster?: ClusterSource };

/** Follows links, local modules and mentioned paths from a stack's folder. `extra` counts as if the root mentioned it. */
export const analyzeUsage = (tree: SourceTree, stack: Stack, extra: readonly Expression[] = []): Usage =>
  walkStack(tree, stack, extra, { exhaustive: tree.gaps.size > 0, speculative: false });

/** Like {@link analyzeUsage}, and also lists every module, folder and data file that the stack may use. */
export function analyzeAllUsage(tree: SourceTree, stack: Stack): Usage {
  const walk = walkStack(tree, stack, [], { exhaustive: true, speculative: true });
  stackTool(stack.tool).source.useIndirect?.(walk);
  return walk;
}

/** Like {@link analyzeAllUsage}, without the references that are uncertain. */
export const analyzeCertainUsage = (tree: SourceTree, stack: Stack): Usage =>
  walkStack(tree, stack, [], { exhaustive: true, speculative: false });

function walkStack(
  tree: SourceTree,
  { tool, root: line, variables, backendConfig, environment, setup, cluster }: Stack,
  extra: readonly Expression[],
  mode: Pick<Walk, 'exhaustive' | 'speculative'>,
): Walk {
  const root = resolvePath(tree, '.', line.path) ?? line.path;
  const scope = { tree, root, ...mode };
  if (cluster)
    return searchFiles(scope, (walk) => {
      for (const path of clusterFiles(tree, cluster, line.varFiles)) walk.usePath(path);
    });
  return searchFiles(scope, (walk) => stackTool(tool).source.useRoot(walk, line), {
    values: [variables, backendConfig, environment],
    expressions: extra,
    setup: setup && { command: shownCommand(setup.text), folder: setupFolder(tree, line.path) },
  });
}
