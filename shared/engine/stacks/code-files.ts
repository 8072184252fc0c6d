import { posix } from 'node:path';
import { LockkeeperError } from '../../errors/error.ts';
import { openCheckout } from '../../iac/checkout/checkout.ts';
import { digestFiles } from '../../iac/checkout/file-sets.ts';
import { TarError } from '../../iac/checkout/tar-file.ts';
import { type SourceTree, sourceTree } from '../../iac/checkout/tree.ts';
import type { Run } from '../../model/run/run.ts';
import type { LineSpec } from '../../model/run/run-line.ts';
import { planSpellings } from '../../plan/plan-path.ts';
import { policyPath } from '../../policy/policy-file.ts';
import type { Ports } from '../../runtime/ports.ts';
import { watchStack } from './stack-files.ts';

type CodeLine = Pick<LineSpec, 'adapter' | 'op' | 'params' | 'stack'>;

/**
 * For rules: gives the digest of the files that a stack or command can run, or nothing if they cannot be compared. A command can read any
 * file, whatever its `when_changed` lists. The plan file and the policy count as empty, since a change of a value must not count as code.
 */
export function codeFilesIn(
  { registry }: Pick<Ports, 'registry'>,
  { plan }: Pick<Run, 'plan'>,
  archive: Uint8Array,
): (line: CodeLine) => Pick<LineSpec, 'codeFiles'> {
  let tree: SourceTree | undefined;
  let whole: string | undefined;
  return (line) => {
    const { stack, command } = registry.find(line.adapter, line.op) ?? {};
    if (!stack && !command) return {};
    try {
      tree ??= withEmptyFiles(sourceTree(openCheckout(archive)), [
        policyPath,
        ...planSpellings(posix.normalize(plan.path)),
      ]);
      if (stack) {
        const watched = watchStack(tree, stack, line);
        return 'digest' in watched ? { codeFiles: watched.digest } : {};
      }
      whole ??= digestFiles(tree, tree.files.keys());
      return tree.gaps.size === 0 ? { codeFiles: whole } : {};
    } catch (error) {
      if (error instanceof TarError || error instanceof LockkeeperError) return {};
      throw error;
    }
  };
}

function withEmptyFiles(tree: SourceTree, paths: readonly string[]): SourceTree {
  for (const file of paths.flatMap((path) => tree.files.get(path) ?? []))
    tree.files.set(file.path, { ...file, body: new Uint8Array() });
  return tree;
}
