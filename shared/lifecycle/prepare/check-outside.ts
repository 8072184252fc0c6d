/** Warns about the migrations and SQL that no line accounts for, on the line's database and on a new copy of its parent. */

import { posix } from 'node:path';
import {
  compareOutside,
  type OutsideChange,
  outsideNote,
  warnOfOutside,
} from '../../engine/migrations/outside-changes.ts';
import { listOutside, type OutsideFile } from '../../engine/migrations/outside-files.ts';
import type { ParentHistory } from '../../engine/migrations/parent-changes.ts';
import { packMigrations, type RecordedMigration, unpackMigrations } from '../../engine/migrations/record.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { HistoryCheck, MigrationRecord } from '../../model/ledger/migration-record.ts';
import { type MigratingLine, readCommit } from './earlier-migrations.ts';
import type { Context } from './judge-line.ts';
import { filesClaimedBy } from './prepare-commands.ts';

interface Earlier {
  /** The record of the line's last attempt. */
  readonly record: MigrationRecord | undefined;
  readonly ran: readonly RecordedMigration[];
  readonly parent: ParentHistory | undefined;
}

interface OutsideCheck extends Pick<HistoryCheck, 'outsideNote' | 'onSameDatabase' | 'onNewDatabase'> {
  readonly outside?: MigrationRecord;
}

export async function checkOutside(
  context: Context,
  id: string,
  line: MigratingLine,
  { record, ran, parent }: Earlier,
): Promise<OutsideCheck> {
  const now = { ...line, outside: listOutside(line.tree, line.command) };
  const sinceRun =
    record && compareOutside(now, { ran, outside: record.outside ? unpackMigrations(record.outside) : [] });
  const sinceFork = parent && compareOutside(now, { ran: parent.atFork, outside: await outsideAtFork(now, parent) });
  const changed = [sinceRun?.changes ?? [], sinceFork?.changes.filter(({ is }) => is !== 'added') ?? []];
  const [here = [], onCopy = []] = withoutClaimed(context, changed);
  const recorded = (sinceRun ?? sinceFork)?.recorded ?? now.outside;
  return definedFields({
    outside: recorded.length > 0 ? packMigrations(recorded) : undefined,
    outsideNote: outsideNote(here),
    onSameDatabase: warnOfOutside(id, here),
    onNewDatabase: warnOfOutside(id, onCopy),
  });
}

/** Asks for the fork only if the commit has rewritten a file of the parent's tip. */
async function outsideAtFork(
  now: MigratingLine & { readonly outside: readonly OutsideFile[] },
  { tip, atTip }: ParentHistory,
): Promise<OutsideFile[]> {
  async function outsideAt(commit: string | undefined): Promise<OutsideFile[]> {
    const other = commit === undefined ? undefined : await readCommit(now, commit);
    return other ? listOutside(other, now.command) : [];
  }
  const { ports, run } = now;
  const outside = await outsideAt(tip);
  const differs = compareOutside(now, { ran: atTip, outside }).changes.some(({ is }) => is !== 'added');
  return tip && differs ? outsideAt(await ports.codeHost.mergeBase(run.repository, run.commit, tip)) : outside;
}

function withoutClaimed({ ports, plan, tree }: Context, lists: readonly OutsideChange[][]): OutsideChange[][] {
  if (lists.flat().length === 0) return [];
  const files = filesClaimedBy(ports, tree, plan.values());
  // A removed file is no longer claimed, but those beside it are.
  const folders = new Set([...files].map((path) => posix.dirname(path)));
  return lists.map((changes) =>
    changes.filter(({ is, path, folder }) => !(is === 'removed' ? folders.has(folder) : files.has(path))),
  );
}
