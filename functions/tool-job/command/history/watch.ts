/** Reads the database before and after a migration command, because its exit status does not say what has run. */

import {
  isCommittedInParts,
  leavesTransaction,
  namesAny,
  recordsFailure,
  setsSequence,
} from '../../../../shared/engine/migrations/history/transactions.ts';
import { findTwins } from '../../../../shared/engine/migrations/listing/order.ts';
import { fileOf, type Migration } from '../../../../shared/engine/migrations/model/migration.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import type { FailedMigrations, ToolFailure } from '../../../../shared/model/iac/tool-work.ts';
import type { Commits } from '../../../../shared/platform/postgres/read-commits.ts';
import type { JobContext } from '../../driver/driver.ts';
import { migratedUrl } from './migrated-url.ts';
import { type Comparison, compareWithTable, migrationsOf, readStart } from './unrecorded.ts';

/** The server is down or full, or refuses the password, so the command probably could not connect either. */
const closedToAll = /^(?:ECONNREFUSED|ENOTFOUND|28P01|53300|57P03)$/;

interface DatabaseWatch {
  afterSuccess(): Promise<Omit<Comparison, 'recorded'>>;
  afterFailure(): Promise<Pick<ToolFailure, 'migrations'>>;
}

/** Undefined if the line has no migrations, or its database is unknown. */
export async function watchDatabase(
  job: JobContext<CommandWork>,
  tree: SourceTree,
): Promise<DatabaseWatch | undefined> {
  const url = migratedUrl(job.work, tree);
  if (url === undefined) return undefined;
  const watch = await watchCommits(job, url).catch(({ code = '' }: NodeJS.ErrnoException) => ({ code }));
  const start = await readStart(job, tree, url);
  return {
    async afterSuccess() {
      const { recorded: _recorded, ...compared } = await compareWithTable(job, tree, url, start);
      return compared;
    },
    async afterFailure() {
      if ('code' in watch) return closedToAll.test(watch.code) ? { migrations: allUnfinished(job.work, tree) } : {};
      const commits = await watch.read().catch(() => undefined);
      if (commits === undefined) return {};
      const compared = await compareWithTable(job, tree, url, start);
      return { migrations: sortFailed(tree, migrationsOf(job.work, tree), commits, compared) };
    },
  };
}

const allUnfinished = (work: CommandWork, tree: SourceTree): FailedMigrations => ({
  notRun: [],
  unfinished: migrationsOf(work, tree).map(fileOf),
  recorded: [],
  recordedEarlier: [],
});

function sortFailed(
  tree: SourceTree,
  all: readonly Migration[],
  commits: Commits,
  { unrecorded, recorded, recordedEarlier = [] }: Comparison,
): FailedMigrations {
  // A version's row belongs to the first file that has it. The tool fails when it records the second.
  const repeats = findTwins(all).flatMap((twins) => twins.slice(1).map(fileOf));
  const listed = new Set(recorded?.filter((path) => !repeats.includes(path)));
  const [missing, earlier] = [new Set([...(unrecorded ?? []), ...repeats]), new Set(recordedEarlier)];
  // As with an app's first migration, or a tool whose table is unknown.
  const hasNoRows = unrecorded === undefined && recorded?.length === 0;
  // Another step of the command, or the app, can change the schema too.
  const bySchema = (file: Migration): 'unfinished' | 'counted' =>
    commits.are === 'schema' && namesAny(tree, file, commits.objects) ? 'counted' : 'unfinished';
  function fateOf(file: Migration): 'notRun' | 'unfinished' | 'counted' {
    // A row that this command did not write may be another file's, or come from a run by hand.
    if (listed.has(fileOf(file))) return commits.are === 'none' || earlier.has(fileOf(file)) ? 'unfinished' : 'counted';
    const rolledBack = setsSequence(tree, file) ? 'unfinished' : 'notRun';
    if (commits.are === 'none') return rolledBack;
    if (recordsFailure(tree, file)) return 'counted';
    const mayCommit = leavesTransaction(tree, file);
    if (!missing.has(fileOf(file)) && !hasNoRows) return 'counted';
    if (commits.are === 'recorded' && missing.has(fileOf(file))) return mayCommit ? 'unfinished' : rolledBack;
    return mayCommit ? bySchema(file) : 'unfinished';
  }
  const complete = all.filter((file) => listed.has(fileOf(file)) && !isCommittedInParts(tree, file));
  const { notRun = [], unfinished = [] } = Object.groupBy(all, fateOf);
  return {
    notRun: notRun.map(fileOf),
    unfinished: unfinished.map(fileOf),
    recorded: complete.map(fileOf),
    recordedEarlier,
  };
}

async function watchCommits(job: JobContext<CommandWork>, url: string): Promise<{ read(): Promise<Commits> }> {
  // Most jobs need neither the driver nor TLS.
  const [{ readCommits, readNextTransaction }, { addressFor }] = await Promise.all([
    import('../../../../shared/platform/postgres/read-commits.ts'),
    import('./address.ts'),
  ]);
  const address = addressFor(job, url);
  const first = await readNextTransaction(address, job.ending);
  return { read: () => readCommits(address, job.ending, first) };
}
