import { watchStack } from '../../engine/stacks/stack-files.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { openCheckout } from '../../iac/checkout/checkout.ts';
import { digestFiles } from '../../iac/checkout/file-sets.ts';
import { TarError } from '../../iac/checkout/tar-file.ts';
import { type SourceTree, sourceTree } from '../../iac/checkout/tree.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { withCommandFiles } from './prepare-commands.ts';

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
