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
import { filesOfStack, watchStack } from './stack-files.ts';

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
      tree ??= codeTree(plan, archive);
      if (stack) {
        const watched = watchStack(tree, stack, line);
        return 'digest' in watched ? { codeFiles: watched.digest } : {};
      }
      whole ??= digestFiles(tree, tree.files.keys());
      return tree.gaps.size === 0 ? { codeFiles: whole } : {};
    } catch (error) {
      if (isUnreadable(error)) return {};
      throw error;
    }
  };
}

/** Gives the contents of the files that {@link codeFilesIn} compares for a stack. Undefined for any other line, or if they cannot be told. */
export function stackFilesIn(
  { registry }: Pick<Ports, 'registry'>,
  { plan }: Pick<Run, 'plan'>,
  archive: Uint8Array,
): (line: CodeLine) => Uint8Array[] | undefined {
  let tree: SourceTree | undefined;
  return (line) => {
    const { stack } = registry.find(line.adapter, line.op) ?? {};
    if (!stack) return undefined;
    try {
      tree ??= codeTree(plan, archive);
      const { files } = tree;
      const paths = filesOfStack(tree, stack, line);
      return paths && [...paths].flatMap((path) => files.get(path)?.body ?? []);
    } catch (error) {
      if (isUnreadable(error)) return undefined;
      throw error;
    }
  };
}

const isUnreadable = (error: unknown): boolean => error instanceof TarError || error instanceof LockkeeperError;

function codeTree(plan: Run['plan'], archive: Uint8Array): SourceTree {
  const tree = sourceTree(openCheckout(archive));
  const emptied = [policyPath, ...planSpellings(posix.normalize(plan.path))];
  for (const file of emptied.flatMap((path) => tree.files.get(path) ?? []))
    tree.files.set(file.path, { ...file, body: new Uint8Array() });
  return tree;
}
