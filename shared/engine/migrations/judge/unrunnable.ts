/** Finds mistakes that would leave a new database wrong too, so that a rebuild would delete the data for nothing. */

import { whyUnpadded } from '../checks/order.ts';
import { notSharedWith, pairMigrations } from '../history/pairs.ts';
import { findTwins } from '../listing/order.ts';
import type { Conflict } from '../model/conflict.ts';
import { textOf } from '../model/migration.ts';
import { pathOf, pathsOfPair } from '../model/path-list.ts';
import { isDefinite } from '../model/record.ts';
import type { MigrationTool, RebuildCase } from '../model/tool.ts';
import { firstAnswer } from '../tools/registry.ts';

type Change = Pick<RebuildCase, 'tree' | 'current' | 'ran' | 'ofParent' | 'commands'> & {
  readonly tools: readonly MigrationTool[];
};

/** Mostly ignores mistakes that involve only the parent's files, because the parent has run those. */
export function whyUnrunnable(change: Change, causes: readonly Conflict[]): string | undefined {
  const { tree, tools, current, ran, ofParent, commands } = change;
  const all = current.filter(isDefinite);
  const own = notSharedWith(all, [ofParent]);
  const twins = findTwins(all).find((files) => files.some((file) => own.includes(file)));
  if (twins) return `${pathsOfPair(twins)} have one version`;
  const conflicted = own.find((file) => /^<{7} /m.test(textOf(tree, file)));
  if (conflicted) return `${pathOf(conflicted)} has a merge conflict`;
  const [known, unmerged] = [pairMigrations(current, ran), notSharedWith(current, [ofParent])];
  const rebuild = { ...change, causes, known, own, unmerged };
  return whyUnpadded(own, commands) ?? firstAnswer(({ checks }) => checks?.whyUnrunnable?.(rebuild), tools);
}
