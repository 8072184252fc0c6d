/** Compares the migrations and SQL that no line accounts for with those that a line's database has seen. */

import { posix } from 'node:path';
import { pairMigrations } from '../../engine/migrations/conflicts.ts';
import {
  findOutsideChanges,
  listOutside,
  type OutsideChange,
  outsideReason,
  warnOfOutside,
} from '../../engine/migrations/outside-files.ts';
import type { ParentHistory } from '../../engine/migrations/parent-changes.ts';
import {
  isDefinite,
  packMigrations,
  type RecordedMigration,
  unpackMigrations,
} from '../../engine/migrations/record.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { HistoryCheck, MigrationRecord } from '../../model/ledger/migration-record.ts';
import { opOf } from '../../runtime/line-call.ts';
import { type MigratingLine, readCommit } from './earlier-migrations.ts';
import type { Context } from './judge-line.ts';
import { filesWatchedBy } from './prepare-commands.ts';

interface Earlier {
  /** The record of the line's last attempt. */
  readonly record: MigrationRecord | undefined;
  readonly parent: ParentHistory | undefined;
}

interface OutsideCheck extends Pick<HistoryCheck, 'dueBecause' | 'onSameDatabase' | 'onNewDatabase'> {
  readonly outside?: MigrationRecord;
}

export async function checkOutside(
  context: Context,
  id: string,
  line: MigratingLine,
  { record, parent }: Earlier,
): Promise<OutsideCheck> {
  const { tree, command, current } = line;
  const now = listOutside(tree, command);
  const changesSince = (earlier: readonly RecordedMigration[]): OutsideChange[] =>
    findOutsideChanges(tree, { now, own: current }, earlier);
  const sinceRun = record ? changesSince(record.outside ? unpackMigrations(record.outside) : []) : [];
  const sinceFork = await changesSinceFork(line, parent?.tip, changesSince);
  const isUnwatched = [...sinceRun, ...sinceFork].length > 0 ? unwatchedIn(context) : () => false;
  const [here, onCopy] = [sinceRun.filter(isUnwatched), sinceFork.filter(isUnwatched)];
  const definite = current.filter(isDefinite);
  const addsTo = (earlier: readonly RecordedMigration[]): boolean =>
    pairMigrations(definite, earlier).size < definite.length;
  return definedFields({
    outside: now.length > 0 ? packMigrations(now) : undefined,
    dueBecause: outsideReason(here),
    onSameDatabase: record && warnOfOutside(id, here, addsTo(unpackMigrations(record))),
    onNewDatabase: parent && warnOfOutside(id, onCopy, addsTo(parent.atFork)),
  });
}

/** A new copy of the parent has none of the branch's own changes. It gets new files like any other. */
async function changesSinceFork(
  line: MigratingLine,
  tip: string | undefined,
  changesSince: (earlier: readonly RecordedMigration[]) => OutsideChange[],
): Promise<OutsideChange[]> {
  async function since(commit: string | undefined): Promise<OutsideChange[]> {
    const other = commit === undefined ? undefined : await readCommit(line, commit);
    return other ? changesSince(listOutside(other, line.command)).filter(({ is }) => is !== 'added') : [];
  }
  const { ports, run } = line;
  if (tip === undefined || (await since(tip)).length === 0) return [];
  return since(await ports.codeHost.mergeBase(run.repository, run.commit, tip));
}

function unwatchedIn({ ports, plan, tree }: Context): (change: OutsideChange) => boolean {
  const watched = [...plan.values()].flatMap((line) => {
    const command = opOf(ports, line).command?.of(line.params);
    return command ? filesWatchedBy(tree, line, command) : [];
  });
  const [files, folders] = [new Set(watched), new Set(watched.map((path) => posix.dirname(path)))];
  // A removed file is no longer watched, but those beside it are.
  return ({ is, path, folder }) => !(is === 'removed' ? folders.has(folder) : files.has(path));
}
