/**
 * The stored form of a list of migrations. Each takes 13 characters, so that thousands fit in a ledger item: the digest
 * of its name, `=` if it is known to be complete or else `?`, and the digest of its content.
 * A file with a `doubt` has that doubt's mark in the middle instead. An inherited one has `^`, and a partial one `&`.
 */

import { posix } from 'node:path';
import { sha256 } from '../../json/sha256.ts';
import type { KnownBy, MigrationRecord } from '../../model/ledger/migration-record.ts';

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
  readonly doubt?: keyof typeof doubtMarks | undefined;
}

const doubtMarks = { unclear: '~', skipped: '#', unfinished: '%', gone: '!' } as const;
const doubts = Object.keys(doubtMarks) as (keyof typeof doubtMarks)[];

export const isDefinite = ({ doubt }: RecordedMigration): boolean => doubt === undefined;

export const withDoubt = <M extends RecordedMigration>(all: readonly M[], doubted: ReadonlySet<M>): M[] =>
  all.map((one) => (doubted.has(one) ? { ...one, doubt: 'unclear' } : one));

function markOf({ doubt, isUncertain, isPartial, isInherited }: RecordedMigration): string {
  if (doubt) return doubtMarks[doubt];
  if (isInherited) return '^';
  if (!isUncertain) return '=';
  return isPartial ? '&' : '?';
}

export const shortDigest = (text: string): string => Buffer.from(sha256(text), 'hex').toString('base64url').slice(0, 6);

/** A ledger item holds two attempts and the teardowns. */
const [maxBytes, maxNames, maxGoneNames] = [96 * 1024, 100, 20];

/** Undefined if there are too many. @param migrations oldest first. */
export function packMigrations(migrations: readonly RecordedMigration[]): MigrationRecord | undefined {
  const folders = [...Map.groupBy(migrations, ({ folder }) => folder)].map(([folder, own]) => [
    folder,
    own.map((one) => `${one.id}${markOf(one)}${one.digest}`).join(''),
  ]);
  // A removed file has no other source for its name and version.
  const gone = migrations.slice(0, -maxNames).filter(({ doubt }) => doubt === 'gone');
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
      doubt: doubts.find((one) => doubtMarks[one] === state),
    })),
  );
}

/** The `id` and `folder`, joined, that a file can have. A Prisma migration's name includes its own folder. */
export function slotsOf(path: string): string[] {
  const folder = posix.dirname(path);
  return [folder, posix.dirname(folder)].map((one) => shortDigest(posix.relative(one, path)) + one);
}
