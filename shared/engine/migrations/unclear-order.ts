/** Finds files that a new database would run in another order than their numbers say, or than this one did. */
import type { Problem } from '../../errors/error.ts';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { migrationsChanged } from '../../model/ledger/migration-record.ts';
import { folderSettings } from './alternatives.ts';
import { describeConflicts, findOlder, hasRun, pairMigrations, pathOf } from './conflicts.ts';
import type { Migration } from './migration.ts';
import { sortText } from './order.ts';
import type { Histories } from './parent-changes.ts';
import { isDefinite, type RecordedMigration } from './record.ts';
import { allowsAnyOrder } from './tables.ts';

/** Says that a tool which sorts as text runs `10` before `9`. @param own oldest first. */
export function whyUnpadded(own: readonly Migration[], commands: string): string | undefined {
  // node-pg-migrate sorts by number, but its scripts can be mistaken for Knex's.
  if (commands.includes('node-pg-migrate')) return undefined;
  const last = new Map<string, Migration>();
  for (const one of own.filter((one) => one.sortsAsText && one.position !== '')) {
    // A name in another form, such as `V2__b.sql` among dates, is probably not for this tool.
    const series = `${one.folder} ${one.name.replace(/\d.*/, '')}`;
    const before = last.get(series);
    if (before && sortText(one) < sortText(before))
      return `the tool sorts names as text, and runs ${pathOf(one)} before ${pathOf(before)}`;
    last.set(series, one);
  }
  return undefined;
}

/** A new file's place is unclear without a number, or across folders, because a line may run its tool once for each. */
function mayPrecede(one: Migration, other: Migration, settings: string): boolean {
  const isApart = one.folder !== other.folder;
  const [first, second] = [settings.indexOf(one.folder), settings.indexOf(other.folder)];
  if (isApart && one.sortsAsText && settings.includes('sortDirsSeparately')) return second < 0 || first <= second;
  if (isApart && one.position !== '' && first >= 0 && /&&|;/.test(settings.slice(first, Math.max(second, 0))))
    return true;
  if (one.sortsAsText && other.sortsAsText)
    return (isApart || !one.position || !other.position) && one.name < other.name;
  return isApart && one.knownBy !== 'time' && one.position !== '' && one.position < other.position;
}

interface Change {
  readonly tree: SourceTree;
  readonly current: readonly Migration[];
  /** Those of `current` that are not released. */
  readonly own: readonly Migration[];
  readonly ran: readonly RecordedMigration[];
  readonly commands: string;
}

function whyInterleaved(change: Change): string | undefined {
  const { current, own, ran } = change;
  const settings = folderSettings(change);
  const known = pairMigrations(current, ran);
  const applied = own.filter((one) => isDefinite(one) && hasRun(known.get(one)));
  for (const one of current.filter((one) => isDefinite(one) && !known.has(one))) {
    const later = applied.find((other) => mayPrecede(one, other, settings));
    if (later) return `${pathOf(one)} may come before ${pathOf(later)}, which has run`;
  }
  return undefined;
}

export function orderWarning(line: string, change: Change): Problem | undefined {
  const why = whyUnpadded(change.own, change.commands) ?? whyInterleaved(change);
  if (!why) return undefined;
  const message = `Line ${line} may run its migrations in another order on a new database, because ${why}.`;
  const hint =
    'If the order matters, rename your files, or give them new names in another folder, so that they sort as they should run. That rebuilds a preview, which deletes its data.';
  return migrationsChanged('warn', message, hint).problem;
}

/** The parent can gain a newer migration while the preview's own stay unchanged. A new file gets a finding instead. */
export function overtakenWarning(
  line: string,
  commands: string,
  { current, ran, parent }: Histories,
): Problem | undefined {
  if (!parent || allowsAnyOrder(commands) || pairMigrations(current, ran).size < current.length) return undefined;
  const inherited = pairMigrations(current, [...parent.atTip, ...parent.atFork]);
  const needsOrder = (one: Migration): boolean => one.ifLate !== 'runs' || commands.includes('node-pg-migrate');
  const own = current.filter((one) => isDefinite(one) && !inherited.has(one) && needsOrder(one));
  const older = findOlder(own, parent.atTip.filter(isDefinite));
  if (older.length === 0) return undefined;
  const message = `Line ${line} may skip or refuse a migration after the merge into ${parent.branch}: ${describeConflicts(older)}.`;
  const hint = 'Give it a later number or time. That rebuilds the preview, which deletes its data.';
  return migrationsChanged('warn', message, hint).problem;
}
