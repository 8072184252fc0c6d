/** Finds files that a new database would run in another order than their numbers say, or than this one did. */

import type { Problem } from '../../../errors/error.ts';
import { migrationsChanged } from '../../../model/ledger/migration-record.ts';
import { describeConflicts, findOlder } from '../history/conflicts.ts';
import { folderSettings, pairMigrations } from '../history/pairs.ts';
import type { Histories } from '../history/parent-changes.ts';
import { allowsAnyOrder, hasStrictOrder, ifRunLate, sortText } from '../listing/order.ts';
import { isTimed, type Migration, pathOf } from '../model/migration.ts';
import { hasRun, isDefinite } from '../model/record.ts';
import { anyTool } from '../tools/registry.ts';
import type { LineCheck, LineFacts } from './line.ts';

/** Says that a tool which sorts as text runs `10` before `9`. @param own oldest first. */
export function whyUnpadded(own: readonly Migration[], commands: string): string | undefined {
  // The scripts of a tool that sorts by number can be mistaken for another's.
  if (hasStrictOrder(commands)) return undefined;
  const last = new Map<string, Migration>();
  for (const file of own.filter(({ sortsAsText, position }) => sortsAsText && position !== '')) {
    // A name in another form, such as `V2__b.sql` among dates, is probably not for this tool.
    const series = `${file.folder} ${file.name.replace(/\d.*/, '')}`;
    const before = last.get(series);
    if (before && sortText(file) < sortText(before))
      return `the tool sorts names as text, and runs ${pathOf(file)} before ${pathOf(before)}`;
    last.set(series, file);
  }
  return undefined;
}

/** A new file's place is unclear without a number, or across folders, because a line may run its tool once for each. */
function mayPrecede(file: Migration, other: Migration, settings: string): boolean {
  const isApart = file.folder !== other.folder;
  const [first, second] = [settings.indexOf(file.folder), settings.indexOf(other.folder)];
  const isInTurn = anyTool(({ order }) => order?.foldersInTurn !== undefined && settings.includes(order.foldersInTurn));
  if (isApart && file.sortsAsText && isInTurn) return second < 0 || first <= second;
  if (isApart && file.position !== '' && first >= 0 && /&&|;/.test(settings.slice(first, Math.max(second, 0))))
    return true;
  if (file.sortsAsText && other.sortsAsText)
    return (isApart || !file.position || !other.position) && file.name < other.name;
  return isApart && !isTimed(file) && file.position !== '' && file.position < other.position;
}

function whyInterleaved(change: LineFacts): string | undefined {
  const { own, known, added } = change;
  const settings = folderSettings(change);
  const applied = own.filter((file) => isDefinite(file) && hasRun(known.get(file)));
  for (const file of added.filter(isDefinite)) {
    const later = applied.find((other) => mayPrecede(file, other, settings));
    if (later) return `${pathOf(file)} may come before ${pathOf(later)}, which has run`;
  }
  return undefined;
}

export const unclearOrder: LineCheck = (line) => {
  const why = whyUnpadded(line.own, line.commands) ?? (line.isNewCopy ? undefined : whyInterleaved(line));
  if (!why) return undefined;
  return {
    says: `may run its migrations in another order on a new database, because ${why}`,
    hint: 'If the order matters, rename your files, or give them new names in another folder, so that they sort as they should run. That rebuilds a preview, which deletes its data.',
  };
};

/** The parent can gain a newer migration while the preview's own stay unchanged. A new file gets a finding instead. */
export function overtakenWarning(
  line: string,
  commands: string,
  { current, ran, parent }: Histories,
): Problem | undefined {
  if (!parent || allowsAnyOrder(commands) || pairMigrations(current, ran).size < current.length) return undefined;
  const inherited = pairMigrations(current, [...parent.atTip, ...parent.atFork]);
  const needsOrder = (file: Migration): boolean => {
    const late = ifRunLate(file, commands);
    return late ? late === 'refuses' : file.ifLate !== 'runs' || hasStrictOrder(commands);
  };
  const own = current.filter((file) => isDefinite(file) && !inherited.has(file) && needsOrder(file));
  const older = findOlder(own, parent.atTip.filter(isDefinite));
  if (older.length === 0) return undefined;
  const message = `Line ${line} may skip or refuse a migration after the merge into ${parent.branch}: ${describeConflicts(older)}.`;
  const hint = 'Give it a later number or time. That rebuilds the preview, which deletes its data.';
  return migrationsChanged('warn', message, hint).problem;
}
