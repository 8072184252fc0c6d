import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { findTool } from '../../../iac/stack-tools.ts';
import { findWatched, watchFiles } from '../../../iac/usage/watched-files.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { StackOp } from '../../../model/op/kinds.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import type { StackPrograms, WatchedFiles } from '../../../model/run/lines/stack-job.ts';
import { resolveParams } from '../../../plan/resolve.ts';

/** A line of a run or, without the policy's settings, of a plan file. */
export type StackSource = LineSpec | (Pick<LineSpec, 'params'> & { readonly kind?: never });

/** Secrets and outputs are not known yet. Inside a path they match any name. */
const wildcards: Parameters<typeof resolveParams>[1] = {
  secret: () => '*',
  output: () => ({ value: '*', sensitive: false }),
};

/** The digest of a stack's files, with those that its `when_changed` lists. */
export function watchStack(tree: SourceTree, op: StackOp, spec: StackSource): WatchedFiles {
  return watchFiles(tree, ...usageOf(op, spec));
}

/** The paths of those files. Undefined if they cannot be told. */
export function filesOfStack(tree: SourceTree, op: StackOp, spec: StackSource): ReadonlySet<string> | undefined {
  const found = findWatched(tree, ...usageOf(op, spec));
  return 'paths' in found ? found.paths : undefined;
}

/** Undefined if the stack's tool cannot tell, or if a `setup` runs first and may generate more. @param open unpacks the commit. */
export function programsOfStack(open: () => SourceTree, op: StackOp, spec: StackSource): StackPrograms | undefined {
  const [{ tool, root, setup }] = usageOf(op, spec);
  return setup ? undefined : findTool(tool)?.programsOf?.(open(), root.path);
}

/** A stack as its analysis needs it, and the patterns of its `when_changed`. */
export function usageOf(op: StackOp, spec: StackSource): [Parameters<typeof watchFiles>[1], string[]] {
  const setting = spec.params['when_changed'];
  const { tool, root, variables, backend, setup, cluster } = op.of(resolveParams(spec.params, wildcards));
  const stack = {
    tool,
    root,
    variables,
    backendConfig: backend?.config ?? [],
    environment: spec.kind === 'stack' ? spec.settings.env : {},
  };
  return [{ ...stack, ...definedFields({ setup, cluster }) }, Array.isArray(setting) ? setting.map(String) : []];
}
