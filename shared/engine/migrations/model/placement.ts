/** Where a migration stands in its folder's order. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { digestOf, type Migration } from './migration.ts';
import { shortDigest } from './record.ts';

export type Placement = Pick<Migration, 'folder' | 'name' | 'position' | 'ifLate'>;

export const versionPrefix: RegExp = /^(?:v|m|migration|version)?[-_]?(\d+(?:[._-]\d+)*)/i;

/** Pads each number, so that versions compare as text. */
export const sortable = (version: string): string =>
  version
    .split(/\D/)
    .map((part) => part.padStart(24, '0'))
    .join('.');

/** A file such as `2_b/up.sql`, whose folder has the migration's name. */
export const hasOwnFolder = (path: string): boolean => /^(?:migration|up)\.\w+$/.test(posix.basename(path));

function locationOf(path: string): Pick<Placement, 'folder' | 'name'> {
  const [folder, name] = [posix.dirname(path), posix.basename(path)];
  return hasOwnFolder(path)
    ? { folder: posix.dirname(folder), name: `${posix.basename(folder)}/${name}` }
    : { folder, name };
}

/** For a file without a place in the order. */
export const unordered = (path: string): Placement => ({
  folder: posix.dirname(path),
  name: posix.basename(path),
  position: '',
  ifLate: 'runs',
});

/** Its position is empty if its name has no version. */
export function placeByVersion(path: string): Placement {
  const { folder, name } = locationOf(path);
  const version = versionPrefix.exec(name)?.[1];
  const ifLate = !hasOwnFolder(path) && /\.(?:sql|go)$/i.test(name) ? 'unknown' : 'runs';
  return { folder, name, position: version === undefined ? '' : `${sortable(version)} ${name}`, ifLate };
}

/** Any file, in the form that a record stores. */
export const unplaced = (tree: SourceTree, path: string): Migration => ({
  ...unordered(path),
  id: shortDigest(posix.basename(path)),
  digest: digestOf(tree, path),
});
