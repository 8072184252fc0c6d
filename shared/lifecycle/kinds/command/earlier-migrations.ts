/** Finds the migrations that a database has run: its own in the ledger, and its parent's in the repository. */

import { databaseNameIn } from '../../../engine/commands/databases/new-database.ts';
import { findConflicts, findPossibleConflicts } from '../../../engine/migrations/history/conflicts.ts';
import { pairMigrations } from '../../../engine/migrations/history/pairs.ts';
import type { ParentHistory } from '../../../engine/migrations/history/parent-changes.ts';
import { deletedImports } from '../../../engine/migrations/listing/imported.ts';
import { declaredFiles, listMigrations } from '../../../engine/migrations/listing/list.ts';
import { type Migration, targetOf } from '../../../engine/migrations/model/migration.ts';
import {
  isDefinite,
  isImported,
  type RecordedMigration,
  unpackMigrations,
} from '../../../engine/migrations/model/record.ts';
import { LockkeeperError } from '../../../errors/error.ts';
import { openCheckout } from '../../../iac/checkout/checkout.ts';
import { TarError } from '../../../iac/checkout/tar-file.ts';
import { digestFiles, type SourceTree, sourceTree } from '../../../iac/checkout/tree.ts';
import { commandEntryIn } from '../../../model/kinds/command.ts';
import { type CommandRecord, withAbandonedAttempt } from '../../../model/ledger/command-entry.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import type { Run } from '../../../model/run/run.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { failsItsLines } from '../../sources/unavailable-files.ts';

type Attempt = NonNullable<CommandRecord['last']>;

/** A line with `migrations`, at the run's commit. */
export interface MigratingLine {
  readonly ports: Pick<Ports, 'codeHost'>;
  readonly run: Run;
  readonly tree: SourceTree;
  /** The commits that the run's lines have read so far. Undefined for one that cannot be read. */
  readonly commits: Map<string, SourceTree | undefined>;
  readonly command: CommandLine;
  readonly current: readonly Migration[];
}

/** An attempt that was abandoned counts, because it may have applied some of its files. */
export function lastAttemptOf(line: LedgerLine): Attempt | undefined {
  const command = commandEntryIn(line)?.record;
  return command && !command.inherited ? withAbandonedAttempt(command, line).last : undefined;
}

/** The attempt of a removed line that had the same migrations, or the same folder. */
export function attemptBeforeRename(migrating: MigratingLine, removed: readonly LedgerLine[]): Attempt | undefined {
  const current = migrating.current.filter(isDefinite);
  return removed
    .flatMap((line) => lastAttemptOf(line) ?? [])
    .sort((a, b) => (a.at < b.at ? 1 : -1))
    .find(
      ({ migrations }) =>
        migrations &&
        (current.some(({ folder }) => Object.hasOwn(migrations.folders, folder)) ||
          pairMigrations(current, unpackMigrations(migrations)).size > 0),
    );
}

/** While a line was out of the plan, one that is now removed may have run its folders on its database. */
export function latestOnDatabase(own: Attempt, removed: readonly LedgerLine[]): Attempt {
  const targetIn = ({ migrations, resources, addresses = [] }: Attempt): string => {
    const names = Object.keys(resources).sort();
    // A rebuild changes the server, but not the names of the resources.
    const databases = names.length > 0 ? addresses.map(databaseNameIn) : addresses;
    const folders = Object.keys(migrations?.folders ?? {}).filter((folder) => !isImported({ folder }));
    return JSON.stringify([folders.sort(), names, databases]);
  };
  return removed
    .flatMap((line) => lastAttemptOf(line) ?? [])
    .filter((other) => other.migrations && other.run !== own.run && targetIn(other) === targetIn(own))
    .reduce((latest, other) => (other.at > latest.at ? other : latest), own);
}

/** Undefined if the attempt recorded none, and its files can no longer be read. */
export async function migrationsOf(line: MigratingLine, attempt: Attempt): Promise<RecordedMigration[] | undefined> {
  const had = attempt.migrations ? unpackMigrations(attempt.migrations) : await readUnrecorded(line, attempt);
  const ran = had?.map((file) => ({
    ...file,
    isUncertain: attempt.outcome !== 'succeeded' && file.isUncertain !== false,
  }));
  return (
    ran && [
      ...deletedImports(line.tree, line.current, ran),
      ...withoutUndeclared(line, withoutFormerImports(line.current, ran)),
    ]
  );
}

/** A file that is no longer imported, or that has joined `migrations`, was not removed. */
function withoutFormerImports<M extends RecordedMigration>(current: readonly Migration[], earlier: readonly M[]): M[] {
  const ids = new Set(current.map(({ id }) => id));
  return earlier.filter((file) => !isImported(file) || ids.has(file.id));
}

/** For a line that ran before it declared `migrations`. It may have run a working tree, so the digests must match. */
async function readUnrecorded(line: MigratingLine, attempt: Attempt): Promise<Migration[] | undefined> {
  const tree = await readCommit(line, attempt.commit);
  if (!tree) return undefined;
  const isAsWatched = (path: string): boolean => digestFiles(tree, [path]).slice(0, 7) === attempt.files?.[path];
  const declared = declaredFiles(tree, line.command).map((path) => targetOf(tree, path));
  const isSame =
    digestFiles(tree, tree.files.keys()) === attempt.tree ||
    (attempt.files && [...Object.keys(attempt.files), ...declared].every(isAsWatched));
  return isSame ? migrationsIn(line, tree) : undefined;
}

/** A folder that the commit still has in full has only left `migrations`, perhaps by a typing mistake. */
function withoutUndeclared({ tree, current }: MigratingLine, ran: RecordedMigration[]): RecordedMigration[] {
  const declared = pairMigrations(ran.filter(isDefinite), current);
  const gone = [...Map.groupBy(ran, ({ folder }) => folder)].filter(
    ([folder, own]) => !own.some((file) => declared.has(file)) && !current.some((file) => file.folder === folder),
  );
  if (gone.length === 0) return ran;
  const anywhere = pairMigrations(ran, listMigrations(tree, tree.files.keys()));
  const isIntact = (own: RecordedMigration[]): boolean =>
    (own.some(isDefinite) ? own.filter(isDefinite) : own).every((file) => anywhere.get(file)?.digest === file.digest);
  const intact = new Map(gone.filter(([, own]) => isIntact(own)));
  return ran.filter(({ folder }) => !intact.has(folder));
}

/** Undefined if the branch's files cannot be read. @param parent the `parent` of the database's line. */
export async function readParentHistory(line: MigratingLine, parent: unknown): Promise<ParentHistory | undefined> {
  const { ports, run, current } = line;
  const { branch, tip } = await parentBranch(line, parent);
  if (tip === undefined) return { branch, atTip: [], atFork: [] };
  const atTip = await migrationsAt(line, tip);
  if (!atTip) return undefined;
  const differs = findConflicts(current, atTip).length > 0 || findPossibleConflicts(current, atTip).length > 0;
  const fork = differs ? await ports.codeHost.mergeBase(run.repository, run.commit, tip) : tip;
  if (fork === tip) return { branch, tip, atTip, atFork: atTip };
  return { branch, tip, atTip, atFork: (fork !== undefined && (await migrationsAt(line, fork))) || [] };
}

/** A database with a `parent` of its own follows the git branch of that name, or else the pull request's base. */
async function parentBranch(
  { ports: { codeHost }, run: { repository, pullRequest } }: MigratingLine,
  parent: unknown,
): Promise<{ readonly branch: string; readonly tip: string | undefined }> {
  if (typeof parent === 'string' && parent !== 'main' && parent !== repository.defaultBranch) {
    const base = pullRequest === undefined ? undefined : (await codeHost.pullRequest(repository, pullRequest))?.base;
    for (const branch of [parent, base ?? []].flat()) {
      const tip = (await codeHost.fetchedTip?.(branch)) ?? (await codeHost.branchTip(repository, branch));
      if (tip !== undefined) return { branch, tip };
    }
  }
  return { branch: repository.defaultBranch, tip: await codeHost.defaultTip(repository) };
}

async function migrationsAt(line: MigratingLine, commit: string): Promise<Migration[] | undefined> {
  const tree = await readCommit(line, commit);
  return tree && migrationsIn(line, tree);
}

/** The line's migrations in another commit, also in a folder that has moved since. */
function migrationsIn({ tree, command, current }: MigratingLine, other: SourceTree): Migration[] {
  const declared = declaredFiles(other, command);
  const inPlace = pairMigrations(current, listMigrations(other, declared, command));
  const gone = [...other.files.keys()].filter((path) => !tree.files.has(path));
  const unplaced = current.filter((file) => isDefinite(file) && !inPlace.has(file) && !other.folders.has(file.folder));
  const sources = pairMigrations(unplaced, listMigrations(other, gone)).values();
  const folders = [...new Set([...sources].map(({ folder }) => `${folder}/`))];
  const moved = gone.filter((path) => folders.some((folder) => path.startsWith(folder)));
  const all = listMigrations(other, new Set([...declared, ...moved]), command);
  return [...deletedImports(tree, current, all), ...withoutFormerImports(current, all)];
}

export async function readCommit(line: MigratingLine, commit: string): Promise<SourceTree | undefined> {
  if (!line.commits.has(commit)) line.commits.set(commit, await downloadCommit(line, commit));
  return line.commits.get(commit);
}

async function downloadCommit({ ports, run }: MigratingLine, commit: string): Promise<SourceTree | undefined> {
  try {
    return sourceTree(openCheckout(await ports.codeHost.archive(run.repository, commit, 'committed')));
  } catch (error) {
    const isMissing = error instanceof LockkeeperError && (failsItsLines(error.problem) || error.code === 'GIT_FAILED');
    if (isMissing || error instanceof TarError) return undefined;
    throw error;
  }
}
