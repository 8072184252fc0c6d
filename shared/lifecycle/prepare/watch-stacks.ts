import { LockkeeperError } from '../../errors/error.ts';
import { openCheckout } from '../../iac/checkout/checkout.ts';
import { digestFiles } from '../../iac/checkout/file-sets.ts';
import { TarError } from '../../iac/checkout/tar-file.ts';
import { type SourceTree, sourceTree } from '../../iac/checkout/tree.ts';
import { findWatched, watchFiles } from '../../iac/usage/watched-files.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { StackOp } from '../../model/op/kinds.ts';
import type { LineSpec, WatchedFiles } from '../../model/run/run-line.ts';
import { resolveParams } from '../../plan/resolve.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { withCommandFiles } from './prepare-commands.ts';

/** Secrets and outputs are not known yet. Inside a path they match any name. */
const wildcards: Parameters<typeof resolveParams>[1] = {
  secret: () => '*',
  output: () => ({ value: '*', sensitive: false }),
};

/** Adds the digest of its files to each command, and each stack with `when_changed`. Opens the archive at most once. */
export function withWatchedFiles(
  { registry }: Pick<Ports, 'registry'>,
  lines: readonly PhaseLine[],
  archive: Uint8Array,
): PhaseLine[] {
  let tree: SourceTree | undefined;
  let whole: string | undefined;
  return lines.map((line) => {
    const { spec } = line;
    const setting = spec.params['when_changed'];
    const { stack: op, command } = registry.find(spec.adapter, spec.op) ?? {};
    if (!command && (!op || (setting !== true && !Array.isArray(setting)))) return line;
    try {
      tree ??= sourceTree(openCheckout(archive));
      if (command) {
        whole ??= digestFiles(tree, tree.files.keys());
        return { ...line, spec: withCommandFiles(tree, whole, spec, command.of(spec.params)) };
      }
      if (!op || !spec.stack) return line;
      const watched = watchStack(tree, op, spec);
      return { ...line, spec: { ...spec, stack: { ...spec.stack, watched } } };
    } catch (error) {
      // The line is not skipped, so its job reports the invalid archive or parameter.
      if (error instanceof TarError || error instanceof LockkeeperError) return line;
      throw error;
    }
  });
}

/** The digest of a stack's files, with those that its `when_changed` lists. */
export function watchStack(tree: SourceTree, op: StackOp, spec: Pick<LineSpec, 'params' | 'stack'>): WatchedFiles {
  return watchFiles(tree, ...usageOf(op, spec));
}

/** The paths of those files. Undefined if they cannot be told. */
export function filesOfStack(tree: SourceTree, op: StackOp, spec: LineSpec): ReadonlySet<string> | undefined {
  const found = findWatched(tree, ...usageOf(op, spec));
  return 'paths' in found ? found.paths : undefined;
}

function usageOf(op: StackOp, spec: Pick<LineSpec, 'params' | 'stack'>): [Parameters<typeof watchFiles>[1], string[]] {
  const setting = spec.params['when_changed'];
  const { tool, root, variables, backend, setup, cluster } = op.of(resolveParams(spec.params, wildcards));
  const stack = { tool, root, variables, backendConfig: backend?.config ?? [], environment: spec.stack?.env ?? {} };
  return [{ ...stack, ...definedFields({ setup, cluster }) }, Array.isArray(setting) ? setting.map(String) : []];
}
