/**
 * The stored form of a list of migrations. Each takes 13 characters, so that thousands fit in a ledger item: the digest
 * of its name, `=` if it is known to be complete or else `?`, and the digest of its content.
 * A file with a `caveat` has that caveat's mark in the middle instead. An inherited one has `^`, and a partial one `&`.
 */

import { posix } from 'node:path';
import { sha256 } from '../../../json/sha256.ts';
import type { KnownBy, MigrationRecord } from '../../../model/ledger/migration-record.ts';

export interface RecordedMigration {
  readonly folder: string;
  /** The digest of its name. */
  readonly id: string;
  readonly digest: string;
  readonly name?: string | undefined;
  readonly knownBy?: KnownBy | undefined;
  /** Only an attempt that did not succeed had it, so it may not have run. */
  readonly isUncertain?: boolean;
  /** With `isUncertain`: the failed job saw commits that it took for this file's. */
  readonly isPartial?: boolean;
  /** The preview's parent is taken to have run this file, because its git branch or a new copy's table had it. */
  readonly isInherited?: boolean;
  /**
   * Why a change to it only warns. `unclear`: the tool may not run this file. `skipped`: its table lacked it.
   * `unfinished`: a failed run probably rolled it back. `gone`: it was removed after it had run.
   */
  readonly caveat?: keyof typeof caveatMarks | undefined;
}

const caveatMarks = { unclear: '~', skipped: '#', unfinished: '%', gone: '!' } as const;
const caveats = Object.keys(caveatMarks) as (keyof typeof caveatMarks)[];

export const isDefinite = ({ caveat }: RecordedMigration): boolean => caveat === undefined;

/** A skipped or unfinished migration has not run, so a new one may be added before it. */
export const hasRun = (ran: RecordedMigration | undefined): ran is RecordedMigration =>
  ran !== undefined && ran.caveat !== 'skipped' && ran.caveat !== 'unfinished';

/** Identifies a file within a record. */
export const slotOf = ({ id, folder }: RecordedMigration): string => id + folder;

/** The `folder` of a file that a migration loads from elsewhere. No real one has it, so the two are never confused. */
export const importedFolder = './';

export const isImported = ({ folder }: Pick<RecordedMigration, 'folder'>): boolean => folder === importedFolder;

export const markUnclear = <M extends RecordedMigration>(all: readonly M[], unclear: ReadonlySet<M>): M[] =>
  all.map((file) => (unclear.has(file) ? { ...file, caveat: 'unclear' } : file));

function markOf({ caveat, isUncertain, isPartial, isInherited }: RecordedMigration): string {
  if (caveat) return caveatMarks[caveat];
  if (isInherited) return '^';
  if (!isUncertain) return '=';
  return isPartial ? '&' : '?';
}

export const shortDigest = (text: string): string => Buffer.from(sha256(text), 'hex').toString('base64url').slice(0, 6);

/** Identifies a file and its text in a `SchemaLog`. */
export const loggedAs = (file: RecordedMigration): string => shortDigest(slotOf(file)) + file.digest;

/** A ledger item holds two attempts, and what `destroy` needs. */
const [maxBytes, maxNames, maxGoneNames] = [96 * 1024, 100, 20];

/** Undefined if there are too many. @param migrations oldest first. */
export function packMigrations(migrations: readonly RecordedMigration[]): MigrationRecord | undefined {
  const folders = [...Map.groupBy(migrations, ({ folder }) => folder)].map(([folder, own]) => [
    folder,
    own.map((file) => `${file.id}${markOf(file)}${file.digest}`).join(''),
  ]);
  // A removed file has no other source for its name and version.
  const gone = migrations.slice(0, -maxNames).filter(({ caveat }) => caveat === 'gone');
  const names = [...gone.slice(-maxGoneNames), ...migrations.slice(-maxNames)].flatMap(({ name }) => name ?? []);
  const known = migrations.flatMap(({ folder, knownBy }) => (knownBy ? [[folder, knownBy] as const] : []));
  const record = {
    folders: Object.fromEntries(folders),
    names,
    ...(known.length > 0 && { knownBy: Object.fromEntries(known) }),
  };
  return Buffer.byteLength(JSON.stringify(record)) <= maxBytes ? record : undefined;
}

export function unpackMigrations({ folders, names, knownBy = {} }: MigrationRecord): RecordedMigration[] {
  const byId = new Map(names.map((name) => [shortDigest(name), name]));
  return Object.entries(folders).flatMap(([folder, packed]) =>
    [...packed.matchAll(/(.{6})([=?&~#%!^])(.{6})/g)].map(([, id = '', state, digest = '']) => ({
      folder,
      id,
      digest,
      name: byId.get(id),
      knownBy: Object.hasOwn(knownBy, folder) ? knownBy[folder] : undefined,
      isUncertain: state === '?' || state === '&',
      isPartial: state === '&',
      isInherited: state === '^',
      caveat: caveats.find((caveat) => caveatMarks[caveat] === state),
    })),
  );
}

/** The slots that a path can have. A name such as `2_b/migration.sql` includes the file's own folder. */
export function slotsOf(path: string): string[] {
  const folder = posix.dirname(path);
  return [folder, posix.dirname(folder)].map((base) => shortDigest(posix.relative(base, path)) + base);
}
