/** Compares a commit's migrations with those that a database has run. */

import { posix } from 'node:path';
import { followsByName } from '../listing/order.ts';
import { type Conflict, fileOf, type Migration, type PossibleConflict, pathOf } from '../model/migration.ts';
import { hasRun, isDefinite, type RecordedMigration, shortDigest, slotOf } from '../model/record.ts';
import { anyTool, firstAnswer } from '../tools/registry.ts';
import { pairMigrations } from './pairs.ts';

const isProven = ({ ran, now }: Conflict): boolean => isDefinite(ran) && isDefinite(now ?? ran);

/** Empty if `current` only adds migrations to the end of `earlier`. */
export const findConflicts = (current: readonly Migration[], earlier: readonly RecordedMigration[]): Conflict[] =>
  findChanges(current, earlier).filter(isProven);

/** The changes that are no reason to delete a database, but that its tool may skip. */
export function findPossibleConflicts(
  current: readonly Migration[],
  earlier: readonly RecordedMigration[],
): PossibleConflict[] {
  const displaced = [...pairMigrations(current, earlier)].flatMap(([now, ran]): PossibleConflict[] => {
    if (ran.caveat === 'gone') return now.folder === ran.folder ? [{ is: 'added again', ran, now }] : [];
    const isMoved = now.folder.startsWith(`${ran.folder}/`) || (now.folder !== ran.folder && now.caveat !== ran.caveat);
    return isMoved || anyTool(({ files }) => files?.isMoved?.(now, ran)) ? [{ is: 'moved', ran, now }] : [];
  });
  return [
    ...findChanges(current, earlier).filter((change) => !isProven(change) && change.ran.caveat !== 'gone'),
    ...displaced,
  ];
}

function findChanges(current: readonly Migration[], earlier: readonly RecordedMigration[]): Conflict[] {
  const pairs = pairMigrations(current, earlier);
  const kept = new Set([...current, ...pairs.values()].map(slotOf));
  const placed = current.flatMap((now) => {
    const ran = pairs.get(now);
    return hasRun(ran) ? { ...now, isUncertain: ran.isUncertain === true } : [];
  });
  const added = current.filter((now) => !pairs.has(now));
  const isInStep = (now: Migration, ran: RecordedMigration): boolean =>
    [now.digest, now.wholeDigest].includes(ran.digest);
  const changes: Conflict[] = [
    ...[...pairs].flatMap(([now, ran]) => (isInStep(now, ran) ? [] : { is: 'edited' as const, ran, now })),
    ...earlier.filter((ran) => !kept.has(slotOf(ran))).map((ran) => ({ is: 'removed' as const, ran })),
    ...findOlder(added, placed),
  ];
  if (changes.length === 0) return changes;
  const twins = new Set([...pairs].flatMap(([now, ran]) => (isInStep(now, ran) ? twinsOf(now) : [])));
  return changes.map((change) => {
    const hasTwin = twins.has(slotOf(change.now ?? change.ran));
    return hasTwin ? { ...change, ran: { ...change.ran, caveat: change.ran.caveat ?? 'unclear' } } : change;
  });
}

/** The slots of a script's source or compiled form. A tool runs only one of the two. */
function twinsOf({ name, folder }: Migration): string[] {
  const [, stem, language] = /^(.+)\.[cm]?([jt]s)$/.exec(name) ?? [];
  const other = language === 'js' ? 'ts' : 'js';
  return stem ? ['', 'c', 'm'].map((kind) => `${shortDigest(`${stem}.${kind}${other}`)}${folder}`) : [];
}

/** Those of `added` that do not come after all of `earlier`, which is sorted oldest first. */
export function findOlder(added: readonly Migration[], earlier: readonly Migration[]): Conflict[] {
  const newest = [earlier.filter((file) => !file.isUncertain), earlier].map(
    (files) => new Map(files.map((file) => [file.folder, file])),
  );
  return added.flatMap((now) => {
    const [named] = (now.precedes ?? []).flatMap((end) => earlier.filter((file) => `/${fileOf(file)}`.endsWith(end)));
    if (named) return { is: 'older' as const, ran: named, now };
    const ran = newest
      .map((byFolder) => byFolder.get(now.folder))
      .find((file) => file && now.position <= file.position);
    // A time from a journal does not compare with the number in a name.
    const isComparable = now.position !== '' && (now.knownBy === 'time') === (ran?.knownBy === 'time');
    return ran && isComparable && !followsByName(now, ran) ? { is: 'older' as const, ran, now } : [];
  });
}

/** Edits of a migration that the parent has under another number, as after a cherry-pick. */
export function findRenumbered(
  current: readonly Migration[],
  earlier: readonly RecordedMigration[],
  ofParent: readonly Migration[],
): Conflict[] {
  const titleOf = ({ folder, name }: Migration): string => posix.join(folder, name.replace(/^v?[\d._-]+/i, ''));
  const shared = pairMigrations(ofParent, current);
  // A Python migration names its predecessor, so renumbering changes its text too.
  const keyOf = (file: Migration, digest: string): string =>
    `${file.name.endsWith('.py') ? '' : digest}${titleOf(file)}`;
  const copies = new Set(ofParent.filter((file) => !shared.has(file)).map((file) => keyOf(file, file.digest)));
  return findConflicts(current, earlier).filter(
    ({ is, ran, now }) => is === 'edited' && copies.has(keyOf(now, ran.digest)),
  );
}

/** One of `added` with the version of one of `earlier`. Many tools for plain SQL record only the version. */
export function findSameVersion(added: readonly Migration[], earlier: readonly Migration[]): Migration[] | undefined {
  const versionOf = ({ folder, position }: Migration): string => `${position.split(' ')[0]} ${folder}`;
  const taken = new Map(earlier.map((file) => [versionOf(file), file]));
  for (const file of added) {
    const other = taken.get(versionOf(file));
    if (other && file.ifLate === 'unknown') return [file, other];
  }
  return undefined;
}

const maxShown = 3;

function describeConflict({ is, ran, now }: PossibleConflict): string {
  if (is === 'older') return `${pathOf(now)} is older than ${pathOf(ran)}`;
  const ofTool = is === 'edited' ? firstAnswer(({ advice }) => advice?.describeEdit?.(now, ran)) : undefined;
  return ofTool ?? `${pathOf(now ?? ran)} was ${is}`;
}

export function describeConflicts(conflicts: readonly PossibleConflict[]): string {
  const texts = conflicts.slice(0, maxShown).map(describeConflict);
  return [...texts, ...(conflicts.length > maxShown ? [`and ${conflicts.length - maxShown} more`] : [])].join(', ');
}
