/** Finds the files that a plan's command lines apply to a database, as far as the plan shows. */

import { isSql } from '../../../engine/migrations/model/migration.ts';
import { findLoaded } from '../../../engine/migrations/watch/loaded-files.ts';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { literalVariables, matchesOf } from './command-files.ts';

export type PlannedLine = Pick<LineSpec, 'adapter' | 'op' | 'params'>;

/** Such as `**` or `.`, which say nothing about any one file. */
const everything = /^[./*]*$/;

export function filesClaimedBy(
  { registry }: Pick<Ports, 'registry'>,
  tree: SourceTree,
  lines: Iterable<PlannedLine>,
): Set<string> {
  const paths = [...lines].flatMap((line) => {
    const command = registry.find(line.adapter, line.op)?.command?.of(line.params);
    // A command with neither `migrations` nor `env` has no database.
    if (!command || !(command.migrations || line.params['env'])) return [];
    return [...namedBy(tree, command), ...(findLoaded(tree, command, literalVariables(line))?.files ?? [])];
  });
  return new Set(paths);
}

/** A build that watches `src` does not apply the SQL there. */
function namedBy(tree: SourceTree, command: CommandLine): string[] {
  const watches = (command.watches ?? []).filter((pattern) => !everything.test(pattern));
  return matchesOf(tree, { ...command, watches }).flatMap((paths) => {
    const files = paths.filter((path) => tree.files.has(path));
    return command.migrations || files.filter(isSql).length * 2 >= files.length ? files : [];
  });
}
