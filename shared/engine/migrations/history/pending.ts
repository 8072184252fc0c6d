import type { Migration } from '../model/migration.ts';
import { hasRun, type RecordedMigration, slotOf } from '../model/record.ts';
import { pairMigrations } from './pairs.ts';

/**
 * The files that a database is not known to have run with their present text: new, edited, skipped and unfinished ones.
 * @param next what the run will record. It tells whether a file that the tool used to ignore counts now.
 */
export function findPending(
  current: readonly Migration[],
  recorded: readonly RecordedMigration[],
  next: readonly RecordedMigration[],
): Migration[] {
  const known = pairMigrations(current, recorded);
  const unclear = new Set(next.filter(({ caveat }) => caveat === 'unclear').map(slotOf));
  return current.filter((file) => {
    const before = known.get(file);
    if (!hasRun(before) || before.isUncertain || ![file.digest, file.wholeDigest].includes(before.digest)) return true;
    return before.caveat === 'unclear' && !unclear.has(slotOf(file));
  });
}
