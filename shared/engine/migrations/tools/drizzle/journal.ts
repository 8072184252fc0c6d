/** Drizzle's journal. `when` decides whether an entry runs, and its place in the list decides the order. */

import { posix } from 'node:path';
import { z } from 'zod';
import { orUndefined } from '../../../../errors/or-undefined.ts';
import type { SourceTree } from '../../../../iac/checkout/tree.ts';
import { foreignText } from '../../../../text/foreign-text.ts';
import { digestOf, isSql, type Migration, mayBeApplied } from '../../model/migration.ts';
import { sortable } from '../../model/placement.ts';
import { type RecordedMigration, shortDigest } from '../../model/record.ts';

export const journalPath = 'meta/_journal.json';
const time = z.number().or(z.string().regex(/^\d+$/).transform(Number));
const journal = z.object({ entries: z.array(z.object({ tag: z.string(), when: time.optional() })).default([]) });

function entriesOf(tree: SourceTree, path: string): (readonly [name: string, when: number])[] | undefined {
  const body = tree.files.get(path)?.body;
  const read = body && orUndefined(() => journal.parse(JSON.parse(new TextDecoder().decode(body))));
  return read?.entries.map(({ tag, when }, index) => [`${tag}.sql`, when ?? index]);
}

/** The time of each file's first entry, by file name. */
export function readJournal(tree: SourceTree, path: string): ReadonlyMap<string, number> | undefined {
  const entries = entriesOf(tree, path);
  return entries && new Map(entries.toReversed());
}

interface JournalFault {
  /** `misplaced`: it follows an entry whose time is not earlier. */
  readonly is: 'missing' | 'repeated' | 'misplaced';
  readonly text: string;
}

/** In the journals beside `files`: each entry without a file, and the other faults that involve one of `files`. */
export function journalFaults(tree: SourceTree, files: readonly RecordedMigration[]): JournalFault[] {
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
export function listJournal(tree: SourceTree, folder: string, paths: readonly string[]): Migration[] | undefined {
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
export function findUnlisted(tree: SourceTree, paths: readonly string[]): string[] {
  const sql = paths.filter((path) => isSql(path) && mayBeApplied(tree, path));
  return [...Map.groupBy(sql, (path) => posix.dirname(path))].flatMap(([folder, own]) => {
    const times = readJournal(tree, posix.join(folder, journalPath));
    return times ? own.filter((path) => !times.has(posix.basename(path))) : [];
  });
}
