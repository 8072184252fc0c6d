import { posix } from 'node:path';
import { LockkeeperError } from '../../../errors/error.ts';
import { openCheckout } from '../../../iac/checkout/checkout.ts';
import { TarError } from '../../../iac/checkout/tar-file.ts';
import { digestFiles, type SourceTree, sourceTree } from '../../../iac/checkout/tree.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import type { Run } from '../../../model/run/run.ts';
import { planSpellings } from '../../../plan/plan-path.ts';
import { policyPath } from '../../../policy/policy.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { filesOfStack, type StackSource, watchStack } from './stack-files.ts';

type CodeLine = Pick<LineSpec, 'adapter' | 'op'> & StackSource;

export interface CodeFiles {
  /**
   * For rules: the digest of the files that a stack or command can run, or nothing if they cannot be compared. A command can read any
   * file, whatever its `when_changed` lists.
   */
  readonly digestOf: (line: CodeLine) => Pick<LineSpec, 'codeFiles'>;
  /** The contents of those files. Undefined for any line but a stack, or if they cannot be told. */
  readonly contentsOf: (line: CodeLine) => Uint8Array[] | undefined;
}

/** Unpacks the archive when it is first needed. The plan file and the policy count as empty, since a change of a value must not count as code. */
export function codeFilesIn(
  { registry }: Pick<Ports, 'registry'>,
  { plan }: Pick<Run, 'plan'>,
  archive: Uint8Array,
): CodeFiles {
  let unpacked: SourceTree | undefined;
  let whole: string | undefined;
  function ifReadable<T>(read: (tree: SourceTree) => T): T | undefined {
    try {
      unpacked ??= codeTree(plan, archive);
      return read(unpacked);
    } catch (error) {
      if (error instanceof TarError || error instanceof LockkeeperError) return undefined;
      throw error;
    }
  }
  function digestOfAll(tree: SourceTree): string | undefined {
    whole ??= digestFiles(tree, tree.files.keys());
    return tree.gaps.size === 0 ? whole : undefined;
  }
  return {
    digestOf(line) {
      const { stack, command } = registry.find(line.adapter, line.op) ?? {};
      if (!stack) return definedFields({ codeFiles: command && ifReadable(digestOfAll) });
      const watched = ifReadable((tree) => watchStack(tree, stack, line));
      return watched && 'digest' in watched ? { codeFiles: watched.digest } : {};
    },
    contentsOf(line) {
      const { stack } = registry.find(line.adapter, line.op) ?? {};
      return (
        stack &&
        ifReadable((tree) => {
          const paths = filesOfStack(tree, stack, line);
          return paths && [...paths].flatMap((path) => tree.files.get(path)?.body ?? []);
        })
      );
    },
  };
}

function codeTree(plan: Run['plan'], archive: Uint8Array): SourceTree {
  const tree = sourceTree(openCheckout(archive));
  const emptied = [policyPath, ...planSpellings(posix.normalize(plan.path))];
  for (const file of emptied.flatMap((path) => tree.files.get(path) ?? []))
    tree.files.set(file.path, { ...file, body: new Uint8Array() });
  return tree;
}
