/** How Django's migrations name each other. */
import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { type Conflict, pairMigrations } from './conflicts.ts';
import type { Linked } from './heads.ts';
import { djangoReferences, fileOf, type Migration } from './list.ts';
import type { RecordedMigration } from './record.ts';

/** Django records a squash without running it if the database has one of the migrations that it `replaces`. */
export function recordedSquashes(
  tree: SourceTree,
  all: readonly Migration[],
  ran: ReadonlySet<Migration>,
): Migration[] {
  const paths = new Set([...ran].map(fileOf));
  return all.filter((one) => !ran.has(one) && replacedBy(tree, one).some((path) => paths.has(path)));
}

interface Change {
  readonly tree: SourceTree;
  readonly current: readonly Migration[];
  readonly ran: readonly RecordedMigration[];
}

/** Returns `ran`, with a doubt on removed files whose squash the database already has. Removing them completes a squash. */
export function doubtSquashed({ tree, current, ran }: Change): readonly RecordedMigration[] {
  const pairs = pairMigrations(current, ran);
  const kept = new Set(pairs.values());
  const removed = ran.filter((one) => !kept.has(one) && !one.doubt && !one.isInherited && one.name?.endsWith('.py'));
  if (removed.length === 0) return ran;
  const squashed = new Set(
    [...pairs].flatMap(([now, before]) => {
      const replaced = now.digest === before.digest ? replacedBy(tree, now) : [];
      // The same commit usually drops `replaces`, but the default name still has the range.
      const [, first, last] = (before.doubt === 'unclear' && /^(\d+)\w*_squashed_(\d+)/.exec(now.name)) || [];
      const isInRange = (number: number): boolean => number >= Number(first) && number <= Number(last);
      return removed.filter(
        ({ folder, name = '' }) =>
          folder === now.folder &&
          (replaced.includes(posix.join(folder, name)) || isInRange(Number.parseInt(name, 10))),
      );
    }),
  );
  return ran.map((one) => (squashed.has(one) ? { ...one, doubt: 'unclear' } : one));
}

/** An unchanged squash that a new database would run instead of an edited file. It would not if the parent has a part of it. */
export function findStaleSquash(
  { tree, current, ran }: Change,
  causes: readonly Conflict[],
  ofParent: readonly Migration[],
): Migration | undefined {
  const edited = new Set(causes.flatMap(({ is, now }) => (is === 'edited' ? fileOf(now) : [])));
  const [known, inherited] = [pairMigrations(current, ran), new Set(ofParent.map(fileOf))];
  return current.find((one) => {
    const replaced = known.get(one)?.digest === one.digest ? replacedBy(tree, one) : [];
    return replaced.some((path) => edited.has(path)) && !replaced.some((path) => inherited.has(path));
  });
}

/** A migration that depends on one of `removed`, for which no squash stands in. */
export function findDependant(
  tree: SourceTree,
  all: readonly Migration[],
  removed: readonly RecordedMigration[],
): Migration | undefined {
  const replaced = new Set(all.flatMap((one) => replacedBy(tree, one)));
  const gone = removed.map(({ folder, name = '' }) => posix.join(folder, name)).filter((path) => !replaced.has(path));
  const isGone = ([app, name]: string[]): boolean =>
    gone.some((path) => `/${path}`.endsWith(`/${app}/migrations/${name}.py`));
  return all.find((one) => djangoReferences(tree, fileOf(one), 'dependencies').some(isGone));
}

/** Only dependencies within an app decide which of its migrations is the last. */
export function djangoLinks(tree: SourceTree, all: readonly Migration[]): Linked[] {
  const replaced = new Set(all.flatMap((one) => replacedBy(tree, one)));
  return all
    .filter((file) => !replaced.has(fileOf(file)))
    .map((file) => ({
      file,
      ids: [fileOf(file), ...replacedBy(tree, file)],
      parents: djangoReferences(tree, fileOf(file), 'dependencies')
        .filter(([app]) => `/${file.folder}`.endsWith(`/${app}/migrations`))
        .map(([, name]) => posix.join(file.folder, `${name}.py`)),
    }));
}

const replacedBy = (tree: SourceTree, one: Migration): string[] =>
  djangoReferences(tree, fileOf(one), 'replaces').map(([, name]) => posix.join(one.folder, `${name}.py`));
