import { advised } from '../../errors/advice.ts';
import { LockkeeperError, usageError } from '../../errors/error.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { Run } from '../../model/run/run.ts';
import { parseRun } from '../../model/run/run-codec.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { isText } from '../../table/damaged.ts';
import { runKey } from '../../table/keys.ts';
import { damagedRuns, latestRuns, latestScans, maxListedRuns, maxRunsSearched } from './latest-runs.ts';
import { readRun } from './run-store.ts';

/** Fewer digits can match several runs by chance. */
const printedLength = 12;

/** Finds a run by id, or a recent run by id prefix. @throws LockkeeperError NOT_FOUND; USAGE if the prefix is ambiguous. */
export async function findRun(store: Pick<BasePorts, 'table'>, repository: string, wanted: string): Promise<Run> {
  // Another repository's run is not parsed, so that not even its damage shows that it exists.
  const exact = await store.table.get(runKey(wanted));
  const owner = isPlainMap(exact?.['repository']) ? exact['repository']['id'] : undefined;
  if (exact?.['item'] === 'run' && (owner === repository || !isText(owner))) return parseRun(exact);
  const listed = [...(await latestRuns(store, repository)), ...(await latestScans(store, repository))];
  const matches = ({ id }: Run): boolean => id.startsWith(wanted);
  // Filtered lists and a release history print the ids of older runs.
  const older =
    wanted.length < printedLength || !listed.some(matches) ? await latestRuns(store, repository, matches) : [];
  const found = [...new Map([...listed.filter(matches), ...older].map((one) => [one.id, one])).values()];
  const [run, another] = found;
  if (run && !another) return run;
  // Throws if the prefix is that of a damaged run.
  for (const id of await damagedRuns(store, repository)) if (id.startsWith(wanted)) await readRun(store.table, id);
  if (!run) throw runNotFound(wanted, listed);
  const message = `${found.length} runs begin with ${JSON.stringify(wanted)}: ${found.map(({ id }) => id.slice(0, 12)).join(', ')}.`;
  throw usageError(message, 'Use a longer run id.');
}

/** Plan digests look like run ids, so the error names the right run if the user gave a digest. */
function runNotFound(wanted: string, runs: readonly Run[]): LockkeeperError {
  const message = `Run ${JSON.stringify(wanted)} was not found.`;
  const owner =
    wanted.length >= 12
      ? runs.find(({ approval }) => approval.request?.digest.startsWith(wanted.toLowerCase()))
      : undefined;
  const advice = advised(`A run before the last ${maxRunsSearched} needs its whole id, which --json prints.`, {
    verb: 'list-runs',
    to: 'list recorded runs',
  });
  if (!owner) return new LockkeeperError({ code: 'NOT_FOUND', message, ...(runs.length >= maxListedRuns && advice) });
  return new LockkeeperError({
    code: 'NOT_FOUND',
    message: `${message} That is the plan digest of run ${owner.id.slice(0, 12)}.`,
    hint: 'Use the run id instead.',
  });
}
