/**
 * The stored form of a list of migrations. Each takes 13 characters, so that thousands fit in a ledger item: the digest
 * of its name, `=` if it is known to be complete or else `?`, and the digest of its content.
 * A file with a `doubt` has that doubt's mark in the middle instead, and an inherited one has `^`.
 */

import { posix } from 'node:path';
import { sha256 } from '../../json/sha256.ts';
import type { MigrationRecord } from '../../model/ledger/migration-record.ts';

export interface RecordedMigration {
  readonly folder: string;
  /** The digest of its name. */
  readonly id: string;
  readonly digest: string;
  readonly name?: string | undefined;
  /** What its tool's table lists instead of the name, which can therefore change. Not stored. */
  readonly knownBy?: 'revision' | 'version' | undefined;
  /** Only an attempt that did not succeed had it, so it may not have run. */
  readonly isUncertain?: boolean;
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

function markOf({ doubt, isUncertain, isInherited }: RecordedMigration): string {
  if (doubt) return doubtMarks[doubt];
  if (isInherited) return '^';
  return isUncertain ? '?' : '=';
}

export const shortDigest = (text: string): string => Buffer.from(sha256(text), 'hex').toString('base64url').slice(0, 6);

/** A ledger item holds two attempts and the teardowns. */
const [maxBytes, maxNames] = [96 * 1024, 100];

/** Undefined if there are too many. @param migrations oldest first. */
export function packMigrations(migrations: readonly RecordedMigration[]): MigrationRecord | undefined {
  const folders = [...Map.groupBy(migrations, ({ folder }) => folder)].map(([folder, own]) => [
    folder,
    own.map((one) => `${one.id}${markOf(one)}${one.digest}`).join(''),
  ]);
  const names = migrations.slice(-maxNames).flatMap(({ name }) => name ?? []);
  const record = { folders: Object.fromEntries(folders), names };
  return Buffer.byteLength(JSON.stringify(record)) <= maxBytes ? record : undefined;
}

export function unpackMigrations({ folders, names }: MigrationRecord): RecordedMigration[] {
  const byId = new Map(names.map((name) => [shortDigest(name), name]));
  return Object.entries(folders).flatMap(([folder, packed]) =>
    [...packed.matchAll(/(.{6})([=?~#%!^])(.{6})/g)].map(([, id = '', state, digest = '']) => ({
      folder,
      id,
      digest,
      name: byId.get(id),
      isUncertain: state === '?',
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
