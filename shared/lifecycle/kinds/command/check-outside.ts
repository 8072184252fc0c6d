/** Warns about the migrations and SQL that no line accounts for, on the line's database and on a new copy of its parent. */

import type { ParentHistory } from '../../../engine/migrations/history/parent-changes.ts';
import { fileOf } from '../../../engine/migrations/model/migration.ts';
import { packMigrations, unpackMigrations } from '../../../engine/migrations/model/record.ts';
import {
  compareOutside,
  type OutsideChange,
  outsideNote,
  warnOfOutside,
} from '../../../engine/migrations/watch/outside-changes.ts';
import { listOutside, type OutsideFile } from '../../../engine/migrations/watch/outside-files.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { HistoryCheck, MigrationRecord } from '../../../model/ledger/migration-record.ts';
import { filesClaimedBy } from './claimed-files.ts';
import { type MigratingLine, readCommit } from './earlier-migrations.ts';
import type { Context } from './judge-line.ts';

interface Earlier {
  /** The record of the line's last attempt. */
  readonly record: MigrationRecord | undefined;
  readonly parent: ParentHistory | undefined;
}

interface OutsideCheck extends Pick<HistoryCheck, 'outsideNote' | 'onSameDatabase' | 'onNewDatabase'> {
  readonly outside?: MigrationRecord;
}

export async function checkOutside(
  context: Context,
  id: string,
  line: MigratingLine,
  { record, parent }: Earlier,
): Promise<OutsideCheck> {
  const now = { ...line, outside: listOutside(line.tree, line.command) };
  const sinceRun = record ? compareOutside(now, record.outside ? unpackMigrations(record.outside) : []) : [];
  const sinceFork = parent?.tip ? await changedSinceFork(now, parent.tip) : [];
  const [here = [], onCopy = []] = withoutClaimed(context, now.outside, [sinceRun, sinceFork]);
  return definedFields({
    outside: now.outside.length > 0 ? packMigrations(now.outside) : undefined,
    // Includes changes since the fork: a first run has no record to compare with, and a failed run's note is soon replaced.
    outsideNote: outsideNote([...onCopy, ...here]),
    onSameDatabase: warnOfOutside(id, here),
    // A rebuild may not apply an edit either.
    onNewDatabase: warnOfOutside(id, [...onCopy, ...here]),
  });
}

/** Asks for the fork only if the commit has other such files than the parent's tip. */
async function changedSinceFork(
  now: MigratingLine & { readonly outside: readonly OutsideFile[] },
  tip: string,
): Promise<OutsideChange[]> {
  async function changedSince(commit: string | undefined): Promise<OutsideChange[]> {
    const other = commit === undefined ? undefined : await readCommit(now, commit);
    return other ? compareOutside(now, listOutside(other, now.command)) : [];
  }
  const { ports, run } = now;
  if ((await changedSince(tip)).length === 0) return [];
  return changedSince(await ports.codeHost.mergeBase(run.repository, run.commit, tip));
}

function withoutClaimed(
  { ports, plan, tree }: Context,
  outside: readonly OutsideFile[],
  lists: readonly OutsideChange[][],
): OutsideChange[][] {
  if (lists.flat().length === 0) return [];
  const files = filesClaimedBy(ports, tree, plan.values());
  // A removed file is no longer claimed, but those beside it are.
  const folders = new Set(outside.filter((file) => files.has(fileOf(file))).map(({ folder }) => folder));
  return lists.map((changes) =>
    changes.filter(({ is, path, folder }) => !(is === 'removed' ? folders.has(folder) : files.has(path))),
  );
}
