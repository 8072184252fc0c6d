/** Warns about new migrations that their tool skips without an error, although the history is in order. */

import type { Problem } from '../../errors/error.ts';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { type HistoryFinding, type MigrationRecord, migrationsChanged } from '../../model/ledger/migration-record.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { foreignText } from '../../text/foreign-text.ts';
import { withoutUnusedBranches } from './case-branches.ts';
import { pathOf } from './conflicts.ts';
import { findUnwatchedApp } from './django-apps.ts';
import { filesLoadedBy } from './helper-files.ts';
import { journalFaults } from './journal.ts';
import { findUnlisted } from './list.ts';
import { findLoaded } from './loaded-files.ts';
import { contentOf, fileOf, type Migration, targetOf } from './migration.ts';
import {
  findMisnamed,
  findNested,
  findUnnumbered,
  findUnwatchedSibling,
  hasOnlyDownSection,
  lacksPackage,
} from './misplaced.ts';
import { newestPaths } from './path-list.ts';
import { isDefinite, type RecordedMigration } from './record.ts';
import { hasStraySql } from './sections.ts';
import { versionsIn } from './tables.ts';

type Times = MigrationRecord['latestTimes'];

const timed = (all: readonly Migration[]): Migration[] => all.filter(({ ifLate }) => ifLate === 'skipped');

/** The highest Drizzle timestamp so far in each folder. Undefined for other tools. */
export function latestTimesOf(current: readonly Migration[], earlier: Times): Times {
  const times = new Map(Object.entries(earlier ?? {}));
  for (const { folder, position } of timed(current))
    times.set(folder, Math.max(times.get(folder) ?? 0, Number(position) || 0));
  return times.size > 0 ? Object.fromEntries(times) : undefined;
}

/** Drizzle's table keeps a time after the journal has corrected or dropped it. */
export function warnOfStaleTime(line: string, added: readonly Migration[], times: Times): HistoryFinding | undefined {
  const hidden = timed(added).find(({ folder, position }) => Number(position) <= (times?.[folder] ?? -1));
  if (!hidden) return undefined;
  const message = `Line ${line} may skip ${pathOf(hidden)}, because an earlier run’s journal had the time ${times?.[hidden.folder]}.`;
  const hint = 'If Drizzle’s table still has that `created_at`, correct it, or give the migration a later `when`.';
  return migrationsChanged('warn', message, hint);
}

/** After a revert, the next free number is one that a table of versions still lists. */
export function warnOfReusedVersion(
  line: string,
  added: readonly Migration[],
  ran: readonly RecordedMigration[],
): HistoryFinding | undefined {
  const versionOf = ({ folder, name = '' }: RecordedMigration): string => `${versionsIn(name).at(-1)} ${folder}`;
  const gone = new Map(ran.filter(({ doubt }) => doubt === 'gone').map((one) => [versionOf(one), one]));
  for (const one of added) {
    const earlier = versionsIn(one.name).length > 0 ? gone.get(versionOf(one)) : undefined;
    if (!earlier) continue;
    const message = `Line ${line} may skip ${pathOf(one)}, because ${pathOf(earlier)} ran with that version before it was removed.`;
    const hint =
      'Give it a later number, unless you rolled the removed file back. If this run has already started the command, keep the file, and put its change in a new migration.';
    return migrationsChanged('warn', message, hint);
  }
  return undefined;
}

export function warnOfMissingPackage(
  line: string,
  added: readonly Migration[],
  tree: SourceTree,
): HistoryFinding | undefined {
  const hidden = added.find((one) => lacksPackage(tree, one));
  if (!hidden) return undefined;
  const message = `Line ${line} may skip ${pathOf(hidden)}, because Django ignores a folder without \`__init__.py\`.`;
  return migrationsChanged('warn', message, 'Commit an empty `__init__.py` in that folder.');
}

/** Not a finding, because a file that is left out on purpose must not keep `allow` rules from approving. */
export function unlistedWarning(line: string, tree: SourceTree, files: readonly string[]): Problem[] {
  return [journalWarning, appWarning, siblingWarning].flatMap((find) => find(line, tree, files) ?? []);
}

export function undeclaredFolderWarnings(line: string, folders: readonly string[]): Problem[] {
  if (folders.length === 0) return [];
  const message = `Line ${line} may skip the migrations in ${newestPaths(folders, 3)}, or miss an edit there. Its command or settings name that folder, but \`migrations\` does not.`;
  const hint =
    'If the tool does not run migrations from there, move them to the others. Otherwise add each folder to `migrations`, unless another line runs it. If every run applies all of its files, add it to `when_changed` instead.';
  return [migrationsChanged('warn', message, hint).problem];
}

function siblingWarning(line: string, tree: SourceTree, files: readonly string[]): Problem | undefined {
  const path = findUnwatchedSibling(tree, files);
  if (path === undefined) return undefined;
  const message = `Line ${line} may miss changes in ${foreignText(path)}, which \`migrations\` leaves out.`;
  return migrationsChanged('warn', message, 'Name the whole folder, unless another line runs that file.').problem;
}

export function nestedWarning(line: string, current: readonly Migration[]): Problem | undefined {
  const nested = findNested(current);
  if (!nested) return undefined;
  const message = `Line ${line} may skip ${pathOf(nested)}, because most migration tools ignore subfolders.`;
  const hint = 'Move it beside the other migrations. If your tool reads that folder, add the folder to `migrations`.';
  return migrationsChanged('warn', message, hint).problem;
}

export function misnamedWarning(line: string, tree: SourceTree, current: readonly Migration[]): Problem | undefined {
  const misnamed = findMisnamed(tree, current);
  if (!misnamed) return undefined;
  const message = `Line ${line} may skip ${pathOf(misnamed)}, because its extension is missing or mistyped.`;
  const hint = 'Give it the extension of the other migrations, or move it out of the folder.';
  return migrationsChanged('warn', message, hint).problem;
}

interface Line {
  readonly tree: SourceTree;
  readonly command: CommandLine;
  readonly current: readonly Migration[];
}

/** @param own the files that are not released. */
export function unnumberedWarning(
  line: string,
  { tree, command, current }: Line,
  own: readonly Migration[],
): Problem | undefined {
  const found = findUnnumbered(tree, current, own).map(fileOf);
  if (found.length === 0) return undefined;
  const read = filesLoadedBy(tree, targetOf(tree, command.path), current.filter(isDefinite), new Set()).all;
  const named = findLoaded(tree, command, [])?.files ?? [];
  const paths = found.filter((path) => !read.has(path) && !named.includes(path));
  if (paths.length === 0) return undefined;
  const message = `Line ${line} may skip ${newestPaths(paths, 3)}, because the migrations beside it are named otherwise, and none of them reads it.`;
  const hint = 'Create the file with your migration tool, or move it out of the folder.';
  return migrationsChanged('warn', message, hint).problem;
}

export function warnOfEmptyUp(line: string, added: readonly Migration[], tree: SourceTree): HistoryFinding | undefined {
  const empty = added.find((one) => hasOnlyDownSection(tree, one));
  if (!empty) return undefined;
  const message = `Line ${line} applies nothing from ${pathOf(empty)}, because all of its SQL is in the down section.`;
  const hint = 'Move the SQL to the up section. If the file has already run, put the SQL in a new migration instead.';
  return migrationsChanged('warn', message, hint);
}

export function journalOrderWarning(line: string, tree: SourceTree, own: readonly Migration[]): Problem | undefined {
  const fault = journalFaults(tree, own).find(({ is }) => is !== 'missing');
  if (!fault) return undefined;
  const message = `Line ${line} may give each database another result, because ${fault.text}.`;
  const hint =
    'List each file once, with a rising `when`. Only sorting the list, or dropping a second entry, leaves the database as it is. Changing a `when` rebuilds a preview, which deletes its data.';
  return migrationsChanged('warn', message, hint).problem;
}

export function straySqlWarning(line: string, tree: SourceTree, own: readonly Migration[]): Problem | undefined {
  const file = own.find((one) => one.ifLate === 'unknown' && hasStraySql(one.name, contentOf(tree, fileOf(one))));
  if (!file) return undefined;
  const message = `Line ${line} may skip SQL in ${pathOf(file)}, because node-pg-migrate runs only from \`-- Up Migration\` to the first comment that starts with “down migration”.`;
  return migrationsChanged(
    'warn',
    message,
    'Move the SQL between those two, or reword the comment. If the file is released, use a new migration.',
  ).problem;
}

/** A baseline that names its version, such as `stamp 3f6f`, hides no later migration. */
const recordsOnly = /\bstamp heads?\b|--fake(?![\w-])/;

/** The tool's table then has every migration, so the job cannot find a skipped one. */
export function fakedWarning(line: string, run: CommandLine['run']): Problem | undefined {
  const [words] = recordsOnly.exec(withoutUnusedBranches([run].flat().join(' '))) ?? [];
  if (words === undefined) return undefined;
  const message = `Line ${line} may skip migrations, because \`${words}\` records them without running them.`;
  const hint =
    'Remove it from `run`, unless the schema is already there. Put any change that it has skipped in a new migration.';
  return migrationsChanged('warn', message, hint).problem;
}

const emptiesDatabase =
  /\b(?:migrate:rollback --all|migrate:undo:all|migrate[: ](?:reset|fresh)|db[: ](?:reset|drop)|downgrade base|down-to 0|(?:dbmate|goose)\b[^\n;&|]* (?:drop|reset))(?![\w-])/;

/** The database stays the same one, so nothing else shows that its rows are gone. */
export function resetWarning(line: string, commands: string): Problem | undefined {
  if (!emptiesDatabase.test(withoutUnusedBranches(commands.replace(/^\s*#.*/gm, '')))) return undefined;
  const message = `Line ${line} may delete the database’s data on every run, because its command resets the database or undoes all migrations.`;
  const hint = 'Remove that step. A seed with `once` does not restore its rows until you recreate its line.';
  return { code: 'TOOL_WARNING', message, hint };
}

function appWarning(line: string, tree: SourceTree, files: readonly string[]): Problem | undefined {
  const folder = findUnwatchedApp(tree, files);
  if (folder === undefined) return undefined;
  const message = `Line ${line} may miss changes in ${foreignText(folder)}, which belongs to an installed Django app.`;
  return migrationsChanged('warn', message, 'Add that folder to `migrations`, unless another line migrates it.')
    .problem;
}

function journalWarning(line: string, tree: SourceTree, files: readonly string[]): Problem | undefined {
  const paths = findUnlisted(tree, files).sort();
  if (paths.length === 0) return undefined;
  const message = `Line ${line} may skip ${newestPaths(paths)}, because Drizzle runs only the files in \`meta/_journal.json\`.`;
  const hint =
    'If a merge or rename lost its journal entry, restore that with the same `when`. Otherwise move the SQL into a file made by `drizzle-kit generate --custom`, or out of this folder.';
  return migrationsChanged('warn', message, hint).problem;
}
