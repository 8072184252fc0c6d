import { resolvePath, type SourceTree } from '../../../iac/checkout/tree.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { calledCommands, readBySeed } from '../../migrations/guesses/index.ts';
import { digestOf } from '../../migrations/model/migration.ts';
import { scriptsIn } from '../records/destroy-scripts.ts';

/** Covers the scripts and files that a seed's `run` names, what they name or list in turn, and a tool's usual seed files. */
export function digestScripts(
  tree: SourceTree,
  { path, run }: Pick<CommandLine, 'path' | 'run'>,
  variables: readonly string[] = [],
): string {
  const text = calledCommands(tree, path, run);
  const scripts = scriptsIn(tree, { path, text });
  // A large file has no text in `scripts`.
  const named = [...scripts.keys()]
    .flatMap((word) => resolvePath(tree, path, word) ?? [])
    .filter((file) => tree.files.has(file));
  // Only the content counts, because moving a seed changes no rows.
  const digests = [...readBySeed(tree, { path, run }, text, named, variables)].map((file) => digestOf(tree, file));
  return sha256(JSON.stringify([text, [...scripts.values()], digests.sort()])).slice(0, 16);
}
