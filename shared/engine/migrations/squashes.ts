/** Django runs a squash only on a database that has none of the migrations that it `replaces`. */
import { posix } from 'node:path';
import type { Problem } from '../../errors/error.ts';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { migrationsChanged } from '../../model/ledger/migration-record.ts';
import { type Conflict, hasRun, pairMigrations, pathOf } from './conflicts.ts';
import { replacedBy } from './django.ts';
import { fileOf, type Migration } from './migration.ts';
import { type RecordedMigration, slotsOf, withDoubt } from './record.ts';

/** The squashes that Django marks as applied without running them, because `ran` has a file that they replace. */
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

/** Returns `ran`, with a doubt on removed files whose squash the database has, or only records. Removing them completes a squash. */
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
  const applied = new Set(ran.filter((one) => hasRun(one) && !one.isUncertain).map(({ id, folder }) => id + folder));
  // Django only records a new squash if the database has all of its files.
  const replacedNow = current
    .filter((one) => !pairs.has(one))
    .map((one) => replacedBy(tree, one))
    .filter((paths) => paths.every((path) => slotsOf(path).some((slot) => applied.has(slot))))
    .flat();
  for (const one of removed) if (replacedNow.includes(posix.join(one.folder, one.name ?? ''))) squashed.add(one);
  return withDoubt(ran, squashed);
}

/** Why a squash would leave a new copy of the parent without some of the preview's migrations or edits. */
export function whySquashHides(
  { tree, current, ran }: Change,
  causes: readonly Conflict[],
  ofParent: readonly Migration[],
): string | undefined {
  const edited = new Set(causes.flatMap(({ is, now }) => (is === 'edited' ? fileOf(now) : [])));
  const [known, inherited] = [pairMigrations(current, ran), new Set(ofParent.map(fileOf))];
  for (const one of current.filter((one) => !inherited.has(fileOf(one)))) {
    const replaced = replacedBy(tree, one);
    const own = replaced.filter((path) => !inherited.has(path));
    const wouldRun = own.length === replaced.length;
    if (!wouldRun && own.some((path) => !tree.files.has(path)))
      return `the parent has a part of ${pathOf(one)}, so Django needs the other files that it replaces`;
    const isEditedToo = (known.get(one) ?? one).digest !== one.digest;
    if (wouldRun && !isEditedToo && own.some((path) => edited.has(path)))
      return `Django would run ${pathOf(one)} instead, which may lack the edit`;
  }
  return undefined;
}

/** Not a finding, because a squash must not keep `allow` rules from approving. */
export function squashWarning(line: string, { tree, current, ran }: Change): Problem | undefined {
  const known = pairMigrations(current, ran);
  const applied = new Set(current.filter((one) => hasRun(known.get(one))));
  const [squash] = recordedSquashes(tree, current, applied);
  if (!squash) return undefined;
  const message = `Line ${line} does not run ${pathOf(squash)} on a database that has the migrations that it replaces.`;
  return migrationsChanged('warn', message, 'If it differs from them, put the difference in a new migration.').problem;
}
