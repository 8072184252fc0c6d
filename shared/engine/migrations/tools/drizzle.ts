/** Drizzle runs only what is newer than the newest that has run: https://github.com/drizzle-team/drizzle-orm/issues/5769 */

import { posix } from 'node:path';
import { z } from 'zod';
import { orUndefined } from '../../../errors/error.ts';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { sha256 } from '../../../json/sha256.ts';
import { foreignText } from '../../../text/quoted.ts';
import { areAllAhead } from '../model/history-table.ts';
import {
  digestOf,
  fileOf,
  isSql,
  isTimed,
  type Migration,
  mayBeApplied,
  newestPaths,
  pathOf,
  removedIn,
  timeOf,
} from '../model/migration.ts';
import { isDefinite, type RecordedMigration, shortDigest } from '../model/record.ts';
import { type Check, type MigrationTool, type RebuildCase, sortable } from '../model/tool.ts';

/** Drizzle's journal. `when` decides whether an entry runs, and its place in the list decides the order. */
const journalPath = 'meta/_journal.json';
const time = z.number().or(z.string().regex(/^\d+$/).transform(Number));
const journal = z.object({ entries: z.array(z.object({ tag: z.string(), when: time.optional() })).default([]) });

function entriesOf(tree: SourceTree, path: string): (readonly [name: string, when: number])[] | undefined {
  const body = tree.files.get(path)?.body;
  const read = body && orUndefined(() => journal.parse(JSON.parse(new TextDecoder().decode(body))));
  return read?.entries.map(({ tag, when }, index) => [`${tag}.sql`, when ?? index]);
}

/** The time of each file's first entry, by file name. */
function readJournal(tree: SourceTree, path: string): ReadonlyMap<string, number> | undefined {
  const entries = entriesOf(tree, path);
  return entries && new Map(entries.toReversed());
}

interface JournalFault {
  /** `misplaced`: it follows an entry whose time is not earlier. */
  readonly is: 'missing' | 'repeated' | 'misplaced';
  readonly text: string;
}

/** In the journals beside `files`: each entry without a file, and the other faults that involve one of `files`. */
function journalFaults(tree: SourceTree, files: readonly RecordedMigration[]): JournalFault[] {
  return [...Map.groupBy(files, ({ folder }) => folder)].flatMap(([folder, own]) => {
    const names = new Set(own.map(({ name }) => name));
    const entries = entriesOf(tree, posix.join(folder, journalPath)) ?? [];
    return entries.flatMap(([name, when], at): JournalFault | [] => {
      const lists = `Drizzle’s journal lists ${foreignText(posix.join(folder, name))}`;
      if (!tree.folders.get(folder)?.has(name) && !tree.files.has(posix.join(folder, name)))
        return { is: 'missing', text: `${lists}, which the commit lacks` };
      if (!names.has(name)) return [];
      const before = entries.slice(0, at);
      if (before.some(([other]) => other === name)) return { is: 'repeated', text: `${lists} twice` };
      const isMisplaced = before.some(([other, time]) => names.has(other) && time >= when);
      return isMisplaced ? { is: 'misplaced', text: `${lists} after an entry whose \`when\` is not earlier` } : [];
    });
  });
}

/** Those of `paths` that the folder's journal lists. Undefined if it has no journal, or an empty one. */
function listJournal(tree: SourceTree, folder: string, paths: readonly string[]): Migration[] | undefined {
  const times = readJournal(tree, posix.join(folder, journalPath));
  if (!times?.size) return undefined;
  return paths.flatMap((path): Migration | [] => {
    const name = posix.basename(path);
    if (!times.has(name)) return [];
    const position = sortable(String(times.get(name)));
    // Drizzle knows a migration by its time, so a new time makes it another one.
    const digest = digestOf(tree, path, position);
    return { folder, name, position, ifLate: 'skipped', id: shortDigest(name), digest, knownBy: 'time' };
  });
}

/** The SQL files beside a journal that it does not list. */
function findUnlisted(tree: SourceTree, paths: readonly string[]): string[] {
  const sql = paths.filter((path) => isSql(path) && mayBeApplied(tree, path));
  return [...Map.groupBy(sql, (path) => posix.dirname(path))].flatMap(([folder, own]) => {
    const times = readJournal(tree, posix.join(folder, journalPath));
    return times ? own.filter((path) => !times.has(posix.basename(path))) : [];
  });
}

const hashOf = (tree: SourceTree, file: Migration): string => sha256(tree.files.get(fileOf(file))?.body ?? '');

const hasLeftJournal = (now: Migration, ran: RecordedMigration): boolean =>
  ran.knownBy === 'time' && isDefinite(ran) && now.knownBy === undefined;

const unlistedFile: Check = ({ tree, declared }) => {
  const paths = findUnlisted(tree, declared).sort();
  if (paths.length === 0) return undefined;
  return {
    says: `may skip ${newestPaths(paths)}, because Drizzle runs only the files in \`${journalPath}\``,
    hint: 'If a merge or rename lost its journal entry, restore that with the same `when`. Otherwise move the SQL into a file made by `drizzle-kit generate --custom`, or out of this folder.',
  };
};

const journalOrder: Check = ({ tree, own }) => {
  const fault = journalFaults(tree, own).find(({ is }) => is !== 'missing');
  return (
    fault && {
      says: `may give each database another result, because ${fault.text}`,
      hint: 'List each file once, with a rising `when`. Only sorting the list, or dropping a second entry, leaves the database as it is. Changing a `when` rebuilds a preview, which deletes its data.',
    }
  );
};

/** The table keeps a time after the journal has corrected or dropped it. */
const staleTime: Check = ({ added, latestTimes }) => {
  const hidden = added.find((file) => isTimed(file) && Number(file.position) <= (latestTimes?.[file.folder] ?? -1));
  return (
    hidden && {
      says: `may skip ${pathOf(hidden)}, because its \`when\` is not above ${latestTimes?.[hidden.folder]}, which an earlier run’s journal had`,
      hint: 'If Drizzle’s table still has that `created_at`, correct it, or give the migration a later `when`.',
    }
  );
};

function whyJournalIsBroken({ tree, own, causes }: RebuildCase): string | undefined {
  const faults = journalFaults(tree, [...own, ...removedIn(causes)]);
  const isLost = causes.some(({ is, now, ran }) => is === 'edited' && hasLeftJournal(now, ran));
  const fault = faults.find(({ is }) => is !== 'misplaced');
  return fault?.text ?? (isLost ? 'Drizzle’s journal is missing or empty' : undefined);
}

export const drizzle: MigrationTool = {
  program: /\bdrizzle-kit\b/,
  // Since 1.0. The files of a journal say that they are skipped.
  lateFile: 'runs',
  files: {
    marked: { knownBy: 'time' },
    // Drizzle 1.0 has a folder for each migration, and no journal.
    runs: /\/migration\.sql$/,
    usualPath: /drizzle/i,
    ignored: /snapshot\.json$|^_journal\.json$/,
    index: { path: journalPath, isValid: (tree, path) => readJournal(tree, path) !== undefined, list: listJournal },
    // The time is part of the digest, so the name does not matter.
    identityOf: ({ knownBy }) => (knownBy === 'time' ? knownBy : undefined),
  },
  table: {
    shape: {
      tool: 'drizzle',
      columns: ['id', 'hash', 'created_at'],
      keys: 'unnest(ARRAY[hash::text, created_at::text])',
    },
    keysOf: (tree, file) =>
      file.name.endsWith('.sql') ? [...(isTimed(file) ? [timeOf(file)] : []), hashOf(tree, file)] : [],
    textKey: hashOf,
    hasExtraKeys: true,
    // A team that adopts Drizzle inserts one row for its existing schema, so files before the first row need none.
    expected: (_, folder, isRecorded) => folder.slice(folder.findIndex(isRecorded) + 1).filter(isTimed),
    // A row does not say when it was written, but another hash shows that this command did not run the file.
    ranEarlier: (tree, file, keys) =>
      isTimed(file) && keys.has(timeOf(file)) ? !keys.has(hashOf(tree, file)) : undefined,
    checkCopy({ query, candidates }) {
      const why =
        'its parent’s migration table has a later time than one of your migrations, so Drizzle would skip that on a new copy. Generate it again';
      return areAllAhead(candidates, query.times) ? { why } : undefined;
    },
  },
  inputs: { settings: ['drizzle.config.*'] },
  checks: {
    isUsedBy: (tree, declared) => declared.some((path) => tree.files.has(posix.join(path, '..', journalPath))),
    lint: [unlistedFile, journalOrder],
    skippedHere: staleTime,
    whyUnrunnable: whyJournalIsBroken,
  },
  advice: {
    describeEdit: (now, ran) =>
      hasLeftJournal(now, ran) ? `${pathOf(ran)} is no longer in ${journalPath}` : undefined,
    editRisk: ({ knownBy }) =>
      knownBy === 'time'
        ? 'A new `when` in the journal counts as an edit too, and a later one may run the file again.'
        : undefined,
    reorder: (now) =>
      isTimed(now)
        ? 'Raise its `when` in the journal or generate the migration again, so that it comes last.'
        : undefined,
    unrecorded: 'Drizzle needs a `when` after every `created_at` in its table.',
  },
};
