import { LockkeeperError } from '../errors/error.ts';
import type { Run } from './items.ts';
import { latestRuns, latestScans } from './latest-runs.ts';
import { readRun } from './run-store.ts';
import type { JobWorld } from './world.ts';

/** Finds a run by id, or a recent run by id prefix. @throws LockkeeperError NOT_FOUND; USAGE if the prefix is ambiguous. */
export async function findRun(store: Pick<JobWorld, 'table'>, repository: string, wanted: string): Promise<Run> {
  const exact = await readRun(store.table, wanted);
  if (exact?.repository.id === repository) return exact;
  const listed = [...(await latestRuns(store, repository)), ...(await latestScans(store, repository))];
  const found = listed.filter((run) => run.id.startsWith(wanted));
  const [run, another] = found;
  if (run && !another) return run;
  if (!run) throw noRun(wanted, listed);
  const message = `${found.length} runs begin with ${JSON.stringify(wanted)}: ${found.map(({ id }) => id.slice(0, 12)).join(', ')}.`;
  throw new LockkeeperError({ code: 'USAGE', message, hint: 'Use a longer run id.' });
}

/** Plan digests look like run ids, so the error names the right run if the user gave a digest. */
function noRun(wanted: string, runs: readonly Run[]): LockkeeperError {
  const message = `Run ${JSON.stringify(wanted)} was not found.`;
  const asks = wanted.length >= 12 ? runs.find(({ question }) => question?.digest.startsWith(wanted.toLowerCase())) : undefined;
  if (!asks) return new LockkeeperError({ code: 'NOT_FOUND', message });
  return new LockkeeperError({
    code: 'NOT_FOUND',
    message: `${message} That is the plan digest of run ${asks.id.slice(0, 12)}.`,
    hint: 'Use the run id instead.',
  });
}
