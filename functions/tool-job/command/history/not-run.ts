/** Finds the migrations of which a failed command left nothing, so that correcting them deletes no database. */
import { fileOf } from '../../../../shared/engine/migrations/list.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import type { ToolFailure } from '../../../../shared/model/iac/tool-work.ts';
import type { JobContext } from '../../driver/driver.ts';
import { expectedUrl } from './migrated-url.ts';
import { compareWithTable, migrationsOf, type Start } from './unrecorded.ts';

type FindNotRun = (start: Start) => Promise<Pick<ToolFailure, 'notRun' | 'recordedEarlier'>>;

/** Call it before the command. Undefined if the database cannot be read, and then every file counts as run. */
export async function watchCommits(job: JobContext<CommandWork>, tree: SourceTree): Promise<FindNotRun | undefined> {
  const url = expectedUrl(job.work, tree);
  if (url === undefined) return undefined;
  // Most jobs need neither the driver nor TLS.
  const [{ readCommits, readNextTransaction }, { addressFor }] = await Promise.all([
    import('../../../../shared/platform/postgres/read-commits.ts'),
    import('./address.ts'),
  ]);
  try {
    const address = addressFor(job, url);
    const first = await readNextTransaction(address, job.ending);
    return async (start) => {
      const commits = await readCommits(address, job.ending, first).catch(() => 'other' as const);
      if (commits === 'other') return {};
      const { unrecorded, ...compared } = await compareWithTable(job, tree, url, start);
      const missing = new Set(unrecorded);
      const notRun = migrationsOf(job.work, tree).filter(
        (one) =>
          commits === 'none' || (one.readers?.length ? one.readers : [one]).every((own) => missing.has(fileOf(own))),
      );
      return { ...compared, notRun: notRun.map(fileOf) };
    };
  } catch {
    return undefined;
  }
}
