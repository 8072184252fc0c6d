/** Finds files that a new database would run in another order than their numbers say, or than this one did. */
import type { Problem } from '../../errors/error.ts';
import { migrationsChanged } from '../../model/ledger/migration-record.ts';
import { hasRun, pairMigrations, pathOf } from './conflicts.ts';
import type { Migration } from './list.ts';
import { isDefinite, type RecordedMigration } from './record.ts';

const byName = (all: readonly Migration[]): Migration[] => all.filter((one) => isDefinite(one) && one.sortsAsText);

/** Says that a tool which sorts as text runs `10` before `9`. @param own oldest first. */
export function whyUnpadded(own: readonly Migration[]): string | undefined {
  const last = new Map<string, Migration>();
  for (const one of byName(own).filter(({ position }) => position !== '')) {
    const before = last.get(one.folder);
    if (before && one.name < before.name)
      return `the tool sorts names as text, and runs ${pathOf(one)} before ${pathOf(before)}`;
    last.set(one.folder, one);
  }
  return undefined;
}

/** A new file's place is unclear without a number, or across folders, because a line may run its tool once for each. */
function whyInterleaved(own: readonly Migration[], ran: readonly RecordedMigration[]): string | undefined {
  const known = pairMigrations(own, ran);
  const applied = byName(own).filter((one) => hasRun(known.get(one)));
  for (const one of byName(own).filter((one) => !known.has(one))) {
    const later = applied.find(
      (other) => (other.folder !== one.folder || !other.position || !one.position) && other.name > one.name,
    );
    if (later) return `${pathOf(one)} sorts before ${pathOf(later)}, which has run`;
  }
  return undefined;
}

export function orderWarning(
  line: string,
  own: readonly Migration[],
  ran: readonly RecordedMigration[],
): Problem | undefined {
  const why = whyUnpadded(own) ?? whyInterleaved(own, ran);
  if (!why) return undefined;
  const message = `Line ${line} may run its migrations in another order on a new database, because ${why}.`;
  const hint =
    'If the order matters, rename your files so that they sort as they should run. That rebuilds a preview, which deletes its data.';
  return migrationsChanged('warn', message, hint).problem;
}
