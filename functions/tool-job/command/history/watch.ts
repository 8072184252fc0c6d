/** Reads the database before and after a migration command, because its exit status does not say what has run. */
import { fileOf, type Migration } from '../../../../shared/engine/migrations/list.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import type { ToolFailure } from '../../../../shared/model/iac/tool-work.ts';
import type { Commits } from '../../../../shared/platform/postgres/read-commits.ts';
import type { JobContext } from '../../driver/driver.ts';
import { migratedUrl } from './migrated-url.ts';
import { type Comparison, compareWithTable, migrationsOf, readStart } from './unrecorded.ts';

interface DatabaseWatch {
  afterSuccess(): Promise<Comparison>;
  afterFailure(): Promise<Pick<ToolFailure, 'notRun' | 'recordedEarlier'>>;
}

/** Undefined if the line has no migrations, or its database is unknown. */
export async function watchDatabase(
  job: JobContext<CommandWork>,
  tree: SourceTree,
): Promise<DatabaseWatch | undefined> {
  const url = migratedUrl(job.work, tree);
  if (url === undefined) return undefined;
  // Without an answer, every file of a failed command counts as run.
  const readCommits = await watchCommits(job, url).catch(() => undefined);
  const start = await readStart(job, tree, url);
  return {
    afterSuccess: () => compareWithTable(job, tree, url, start),
    async afterFailure() {
      const commits = await readCommits?.().catch(() => undefined);
      if (commits === undefined || commits === 'other') return {};
      const { unrecorded, ...compared } = await compareWithTable(job, tree, url, start);
      const missing = new Set(unrecorded);
      const isMissing = (one: Migration): boolean =>
        one.readers?.length ? one.readers.every(isMissing) : missing.has(fileOf(one));
      const all = migrationsOf(job.work, tree);
      return { ...compared, notRun: (commits === 'none' ? all : all.filter(isMissing)).map(fileOf) };
    },
  };
}

async function watchCommits(job: JobContext<CommandWork>, url: string): Promise<() => Promise<Commits>> {
  // Most jobs need neither the driver nor TLS.
  const [{ readCommits, readNextTransaction }, { addressFor }] = await Promise.all([
    import('../../../../shared/platform/postgres/read-commits.ts'),
    import('./address.ts'),
  ]);
  const address = addressFor(job, url);
  const first = await readNextTransaction(address, job.ending);
  return () => readCommits(address, job.ending, first);
}
