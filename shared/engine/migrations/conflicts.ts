/** Compares a commit's migrations with those that a database has run. */

import { posix } from 'node:path';
import { foreignText } from '../../text/foreign-text.ts';
import { journalPath } from './journal.ts';
import { fileOf, type Migration } from './migration.ts';
import { sortText } from './order.ts';
import { isDefinite, type RecordedMigration, shortDigest } from './record.ts';
import { isRenamed } from './renamed.ts';
import { nodePgMigrateName } from './sections.ts';

/** For `older`, `ran` is the newest migration that has run in the folder. */
export type Conflict =
  | { readonly is: 'edited' | 'older'; readonly ran: RecordedMigration; readonly now: Migration }
  | { readonly is: 'removed'; readonly ran: RecordedMigration; readonly now?: undefined };

/** A change that may or may not leave the database out of step. */
type Doubt =
  | Conflict
  | { readonly is: 'moved' | 'added again'; readonly ran: RecordedMigration; readonly now: Migration };

const placeOf = ({ id, folder }: RecordedMigration): string => `${id}${folder}`;

/** Tools know a migration by its name, so one that has moved to another folder is still the same. */
const matchKeys: readonly ((one: RecordedMigration) => string)[] = [
  placeOf,
  ({ id, digest }) => `${id}${digest}`,
  ({ id }) => id,
];

/** Maps each of `current` to its version in `earlier`, if it has one. */
export function pairMigrations<A extends RecordedMigration, B extends RecordedMigration>(
  current: readonly A[],
  earlier: readonly B[],
): ReadonlyMap<A, B> {
  const [pairs, unpaired] = [new Map<A, B>(), new Set(earlier)];
  for (const keyOf of matchKeys) {
    const candidates = Map.groupBy(unpaired, keyOf);
    for (const one of current) {
      const match = pairs.has(one) ? undefined : candidates.get(keyOf(one))?.shift();
      if (!match) continue;
      pairs.set(one, match);
      unpaired.delete(match);
    }
  }
  const byText = Map.groupBy(unpaired, ({ digest }) => digest);
  for (const one of current) {
    // In a rename over two commits, the copy has a doubt and the original has run.
    const isOpen = !pairs.has(one) || pairs.get(one)?.doubt !== undefined;
    const matches =
      (isOpen && byText.get(one.digest)?.filter((other) => unpaired.has(other) && isRenamed(one, other))) || [];
    const match = matches.find(({ folder }) => folder === one.folder) ?? matches[0];
    if (match && unpaired.delete(match)) pairs.set(one, match);
  }
  return pairs;
}

/** Those of `current` that one of `lists` has with the same text. */
export function sharedWith(
  current: readonly Migration[],
  lists: readonly (readonly RecordedMigration[])[],
): Set<Migration> {
  const pairs = lists.flatMap((some) => [...pairMigrations(current, some)]);
  return new Set(pairs.flatMap(([one, other]) => (one.digest === other.digest ? one : [])));
}

/** A skipped or unfinished migration has not run, so a new one may be added before it. */
export const hasRun = (ran: RecordedMigration | undefined): ran is RecordedMigration =>
  ran !== undefined && ran.doubt !== 'skipped' && ran.doubt !== 'unfinished';

const isProven = ({ ran, now }: Conflict): boolean => isDefinite(ran) && isDefinite(now ?? ran);

/** Empty if `current` only adds migrations to the end of `earlier`. */
export const findConflicts = (current: readonly Migration[], earlier: readonly RecordedMigration[]): Conflict[] =>
  findChanges(current, earlier).filter(isProven);

/** The changes that are no reason to delete a database, but that its tool may skip. */
export function findDoubts(current: readonly Migration[], earlier: readonly RecordedMigration[]): Doubt[] {
  const displaced = [...pairMigrations(current, earlier)].flatMap(([now, ran]): Doubt[] => {
    if (ran.doubt === 'gone') return now.folder === ran.folder ? [{ is: 'added again', ran, now }] : [];
    const isMoved = now.folder.startsWith(`${ran.folder}/`) || (now.folder !== ran.folder && now.doubt !== ran.doubt);
    return isMoved || changesApp(now, ran) ? [{ is: 'moved', ran, now }] : [];
  });
  return [...findChanges(current, earlier).filter((one) => !isProven(one) && one.ran.doubt !== 'gone'), ...displaced];
}

/** Django knows a migration by its app too, which is the folder above `migrations`. */
function changesApp(now: Migration, ran: RecordedMigration): boolean {
  const appOf = ({ folder }: RecordedMigration): string | undefined => /([^/]+)\/migrations$/.exec(folder)?.[1];
  return now.name.endsWith('.py') && appOf(now) !== appOf(ran);
}

function findChanges(current: readonly Migration[], earlier: readonly RecordedMigration[]): Conflict[] {
  const pairs = pairMigrations(current, earlier);
  const kept = new Set([...current, ...pairs.values()].map(placeOf));
  const placed = current.flatMap((now) => {
    const ran = pairs.get(now);
    return hasRun(ran) ? { ...now, isUncertain: ran.isUncertain === true } : [];
  });
  const added = current.filter((now) => !pairs.has(now));
  const isInStep = (now: Migration, ran: RecordedMigration): boolean =>
    [now.digest, now.wholeDigest].includes(ran.digest);
  const changes: Conflict[] = [
    ...[...pairs].flatMap(([now, ran]) => (isInStep(now, ran) ? [] : { is: 'edited' as const, ran, now })),
    ...earlier.filter((ran) => !kept.has(placeOf(ran))).map((ran) => ({ is: 'removed' as const, ran })),
    ...findOlder(added, placed),
  ];
  if (changes.length === 0) return changes;
  const twins = new Set([...pairs].flatMap(([now, ran]) => (isInStep(now, ran) ? twinsOf(now) : [])));
  return changes.map((one) => {
    const hasTwin = twins.has(placeOf(one.now ?? one.ran));
    return hasTwin ? { ...one, ran: { ...one.ran, doubt: one.ran.doubt ?? 'unclear' } } : one;
  });
}

/** The id and folder of a script's source or compiled form. A tool runs only one of the two. */
function twinsOf({ name, folder }: Migration): string[] {
  const [, stem, language] = /^(.+)\.[cm]?([jt]s)$/.exec(name) ?? [];
  const other = language === 'js' ? 'ts' : 'js';
  return stem ? ['', 'c', 'm'].map((kind) => `${shortDigest(`${stem}.${kind}${other}`)}${folder}`) : [];
}

/** Those of `added` that do not come after all of `earlier`, which is sorted oldest first. */
export function findOlder(added: readonly Migration[], earlier: readonly Migration[]): Conflict[] {
  const newest = [earlier.filter((one) => !one.isUncertain), earlier].map(
    (some) => new Map(some.map((one) => [one.folder, one])),
  );
  return added.flatMap((now) => {
    const [named] = (now.precedes ?? []).flatMap((end) => earlier.filter((one) => `/${fileOf(one)}`.endsWith(end)));
    if (named) return { is: 'older' as const, ran: named, now };
    const ran = newest.map((byFolder) => byFolder.get(now.folder)).find((one) => one && now.position <= one.position);
    // A time from a journal does not compare with the number in a name.
    const isComparable = now.position !== '' && (now.knownBy === 'time') === (ran?.knownBy === 'time');
    return ran && isComparable && !followsByName(now, ran) ? { is: 'older' as const, ran, now } : [];
  });
}

/** Whether the tool runs `now` later, although its position says otherwise. */
function followsByName(now: Migration, ran: Migration): boolean {
  if (now.sortsAsText) return sortText(now) > sortText(ran);
  const [time] = (!now.knownBy && nodePgMigrateName.exec(now.name)) || [];
  const isTie = time !== undefined && ran.name.startsWith(time);
  return isTie && now.name.localeCompare(ran.name, 'en', { numeric: true, ignorePunctuation: true }) > 0;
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
  const keyOf = (one: Migration, digest: string): string => `${one.name.endsWith('.py') ? '' : digest}${titleOf(one)}`;
  const copies = new Set(ofParent.filter((one) => !shared.has(one)).map((one) => keyOf(one, one.digest)));
  return findConflicts(current, earlier).filter(
    ({ is, ran, now }) => is === 'edited' && copies.has(keyOf(now, ran.digest)),
  );
}

/** One of `added` with the version of one of `earlier`. Many tools for plain SQL record only the version. */
export function findSameVersion(added: readonly Migration[], earlier: readonly Migration[]): Migration[] | undefined {
  const versionOf = ({ folder, position }: Migration): string => `${position.split(' ')[0]} ${folder}`;
  const taken = new Map(earlier.map((one) => [versionOf(one), one]));
  for (const one of added) {
    const other = taken.get(versionOf(one));
    if (other && one.ifLate === 'unknown') return [one, other];
  }
  return undefined;
}

export const hasLostJournal = ({ is, ran, now }: Doubt): boolean =>
  is === 'edited' && ran.knownBy === 'time' && isDefinite(ran) && now.knownBy === undefined;

const maxShown = 3;

export function describeConflicts(conflicts: readonly Doubt[]): string {
  const texts = conflicts.slice(0, maxShown).map((one) => {
    const { is, ran, now } = one;
    if (hasLostJournal(one)) return `${pathOf(ran)} is no longer in ${journalPath}`;
    if (is === 'edited' && changesApp(now, ran)) return `${pathOf(ran)} was replaced by ${pathOf(now)}`;
    return is === 'older' ? `${pathOf(now)} is older than ${pathOf(ran)}` : `${pathOf(now ?? ran)} was ${is}`;
  });
  return [...texts, ...(conflicts.length > maxShown ? [`and ${conflicts.length - maxShown} more`] : [])].join(', ');
}

export const pathOf = ({ folder, name }: RecordedMigration): string =>
  foreignText(name === undefined ? `a migration in ${folder}` : posix.join(folder, name));
