/** Works out which rows in the parent's migration table would make a rebuild useless. Pure. */

import type { SourceTree } from '../../iac/checkout/tree.ts';
import { historyKey, type MigrationRecord, type ParentQuery } from '../../model/ledger/migration-record.ts';
import type { MigrationTool } from '../../ports/migration-history.ts';
import { revisionsFrom, revisionsOf } from './alembic.ts';
import { type Conflict, findOlder, pairMigrations, pathOf } from './conflicts.ts';
import { fileOf, type Migration } from './migration.ts';
import { isDefinite, type RecordedMigration, shortDigest } from './record.ts';
import {
  allowsAnyOrder,
  drizzleHash,
  drizzleTime,
  historyTables,
  refusingTools,
  toolsFor,
  versionsIn,
} from './tables.ts';

export const maxFiles = 100;

const slotOf = ({ id, folder }: RecordedMigration): string => shortDigest(id + folder);
const revisionKey = (id: string): string => historyKey('alembic', id);

const keysIn = (tables: typeof historyTables, tree: SourceTree, one: Migration): string[] =>
  tables.flatMap((table) => table.keysOf(tree, one).map((key) => historyKey(table.tool, key)));

export const keysOf = (tree: SourceTree, one: Migration): string[] => [
  ...(one.knownBy === 'revision' ? [] : keysIn(historyTables, tree, one)),
  ...revisionsOf(tree, [one]).map(revisionKey),
];

/** For the record, because a later commit no longer has these files as they ran. @param own oldest first. */
export function packTableKeys(tree: SourceTree, own: readonly Migration[]): MigrationRecord['tableKeys'] {
  const newest = own.filter(isDefinite).slice(-maxFiles);
  return newest.length > 0 ? Object.fromEntries(newest.map((one) => [slotOf(one), keysOf(tree, one)])) : undefined;
}

export interface Sources {
  readonly tree: SourceTree;
  readonly current: readonly Migration[];
  /** The migrations of the parent's git branch. */
  readonly ofParent: readonly Migration[];
  /** The text of `run` and its scripts. */
  readonly commands: string;
  readonly recorded: MigrationRecord['tableKeys'];
}

export function parentQuery(sources: Sources, causes: readonly Conflict[]): ParentQuery {
  const { tree, current, ofParent } = sources;
  const inherited = pairMigrations(current, ofParent);
  const texts = new Set(current.map((one) => historyKey('drizzle', drizzleHash(tree, one))));
  const others = new Set(ofParent.flatMap((one) => keysOf(tree, one)));
  const merged = new Set(revisionsOf(tree, [...inherited.keys()]).map(revisionKey));
  const own = causes.filter(({ now }) => !(now && inherited.has(now)));
  if (own.length > maxFiles) return { files: [], revisions: [], isTooLarge: true };
  // An Alembic file's keys include all later revisions. List each key once, to keep the query small.
  const taken = new Set<string>();
  const files = own.map(({ is, ran }) => {
    // A file that made way for one of the parent's had its version. One that stays would be skipped.
    const counts = (key: string): boolean => !texts.has(key) && !(is === 'removed' && others.has(key));
    const keys = [...new Set(keysBehind(sources, ran, merged))].filter((key) => counts(key) && !taken.has(key));
    for (const key of keys) taken.add(key);
    return { path: pathOf(ran), keys };
  });
  // An older file can be a placeholder for one that the parent ran long ago.
  for (const { is, now } of own)
    if (is === 'older') files.push({ path: pathOf(now), keys: keysOf(tree, now).filter((key) => !texts.has(key)) });
  // A parent without the line's files has only other apps' tables.
  const timed = ofParent.length > 0 ? current.filter((one) => one.knownBy === 'time' && !inherited.has(one)) : [];
  return {
    files,
    revisions: revisionsOf(tree, current).map(revisionKey),
    times: timed.slice(0, maxFiles).map(drizzleTime),
    ...orderQuery(sources, inherited),
  };
}

function orderQuery(
  { tree, current, ofParent, commands }: Sources,
  inherited: ReadonlyMap<Migration, Migration>,
): Pick<ParentQuery, 'ahead' | 'strict' | 'versions'> {
  // These tools' keys have no extension.
  const placeOf = (one: Migration): string => fileOf(one).replace(/\.\w+$/, '');
  const [here, there] = [new Set(current.map(placeOf)), new Set(ofParent.map(placeOf))];
  const merged = new Set([...inherited.values(), ...ofParent.filter((one) => here.has(placeOf(one)))]);
  const definite = current.filter(isDefinite);
  const own = definite.filter((one) => !inherited.has(one) && !there.has(placeOf(one)));
  const checksOrder = own.length > 0 && !allowsAnyOrder(commands);
  const { ordered, strict } = refusingTools(checksOrder);
  const keysFor = (tools: readonly MigrationTool[], one: Migration): string[] =>
    keysIn(
      historyTables.filter(({ tool }) => tools.includes(tool)),
      tree,
      one,
    );
  const ahead = ofParent
    .filter(isDefinite)
    .map((one) =>
      keysFor([...(merged.has(one) ? [] : strict), ...(findOlder(own, [one]).length > 0 ? ordered : [])], one),
    )
    .filter((keys) => keys.length > 0);
  const numbered = checksOrder ? own.filter((one) => toolsFor(one).includes('goose')) : [];
  return {
    ahead: ahead.slice(-maxFiles).flat(),
    strict: { tools: strict, known: definite.slice(-maxFiles).flatMap((one) => keysFor(strict, one)) },
    versions: numbered.slice(0, maxFiles).flatMap(({ name }) => versionsIn(name).slice(-1)),
  };
}

/** @param merged the Alembic ids of the parent's own files. They count only while this file still has or precedes one. */
export function keysBehind(
  { tree, current, recorded }: Sources,
  ran: RecordedMigration,
  merged: ReadonlySet<string> = new Set(),
): string[] {
  const now = current.find((one) => one.id === ran.id && one.folder === ran.folder);
  const files = now ? [now] : [];
  const asRun = recorded?.[slotOf(ran)] ?? files.flatMap((one) => keysOf(tree, one));
  return [...asRun.filter((key) => !merged.has(key)), ...revisionsFrom(tree, current, files).map(revisionKey)];
}
