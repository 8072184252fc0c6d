import { fileOf } from '../../engine/migrations/migration.ts';
import { listOutside } from '../../engine/migrations/outside-files.ts';
import { watchStack } from '../../engine/stacks/stack-files.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { openCheckout } from '../../iac/checkout/checkout.ts';
import { digestFiles } from '../../iac/checkout/file-sets.ts';
import { TarError } from '../../iac/checkout/tar-file.ts';
import { type SourceTree, sourceTree } from '../../iac/checkout/tree.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { filesClaimedBy, type PlannedLine } from './claimed-files.ts';
import { withCommandFiles } from './prepare-commands.ts';

/**
 * Adds the digest of its files to each command, and each stack with `when_changed`. Opens the archive at most once.
 * @param plan all of the plan's lines, because `--only` must not change what a line watches.
 */
export function withWatchedFiles(
  { registry }: Pick<Ports, 'registry'>,
  lines: readonly PhaseLine[],
  archive: Uint8Array,
  plan: readonly PlannedLine[],
): PhaseLine[] {
  let tree: SourceTree | undefined;
  let whole: string | undefined;
  let claimed: ReadonlySet<string> | undefined;
  return lines.map((line) => {
    const { spec } = line;
    const setting = spec.params['when_changed'];
    const { stack: op, command } = registry.find(spec.adapter, spec.op) ?? {};
    if (!command && (!op || (setting !== true && !Array.isArray(setting)))) return line;
    try {
      tree ??= sourceTree(openCheckout(archive));
      if (command) {
        whole ??= digestFiles(tree, tree.files.keys());
        const own = command.of(spec.params);
        const near = own.migrations ? listOutside(tree, own).map(fileOf) : [];
        if (near.length > 0) claimed ??= filesClaimedBy({ registry }, tree, plan);
        const outside = near.filter((path) => !claimed?.has(path));
        return { ...line, spec: withCommandFiles(tree, whole, spec, own, outside) };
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
