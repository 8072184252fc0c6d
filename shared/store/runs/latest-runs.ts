import { hasEnded } from '../../model/phase/phase.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun, isDamagedRun, runIdOfItem } from '../../model/run/run-codec.ts';
import type { Item, Table } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { readIntactRun } from './run-store.ts';

export const maxListedRuns = 50;

/** Narrows a list, which then reaches further back. */
export type RunTest = (run: Run) => boolean;

/** Newest first, excluding scans. */
export const latestRuns = (store: Pick<BasePorts, 'table'>, repository: string, isWanted?: RunTest): Promise<Run[]> =>
  listedRuns(store, repository, 'run#', isWanted);

/** Newest first. */
export const latestScans = (store: Pick<BasePorts, 'table'>, repository: string, isWanted?: RunTest): Promise<Run[]> =>
  listedRuns(store, repository, 'scan#', isWanted);

/** Also limits the search by id prefix. */
export const maxRunsSearched = 500;

/** A repository's latest runs, newest first, from an index that may lag. */
export const recentRuns = async (table: Table, repository: string, limit = maxRunsSearched): Promise<Run[]> =>
  (await listIndexed(table, repository, 'run#', limit)).filter(isIntact).map(decodeRun);

const isIntact = (item: Item): boolean => !isDamagedRun(item);

/** The ids of the damaged runs and scans that the latest ones leave out. */
export async function damagedRuns({ table }: Pick<BasePorts, 'table'>, repository: string): Promise<string[]> {
  const listed = await Promise.all(
    ['run#', 'scan#'].map((prefix) => listIndexed(table, repository, prefix, maxListedRuns)),
  );
  return listed.flat().filter(isDamagedRun).map(runIdOfItem);
}

/** The ids of a commit's damaged runs, which {@link recentRuns} leaves out. */
export const damagedRunsOf = async (table: Table, repository: string, commit: string): Promise<string[]> =>
  (await listIndexed(table, repository, 'run#', maxRunsSearched))
    .filter((item) => item['commit'] === commit && isDamagedRun(item))
    .map(runIdOfItem);

const maxCheckedScans = 20;

/** Eventually consistent; use for display only. */
export async function runningScans(
  { table }: Pick<BasePorts, 'table'>,
  repository: string,
): Promise<readonly Pick<Run, 'plan' | 'environment' | 'scan'>[]> {
  return (await listIndexed(table, repository, 'scan#', maxCheckedScans))
    .filter(isIntact)
    .map(decodeRun)
    .filter((run) => !hasEnded(run));
}

const listIndexed = (table: Table, repository: string, prefix: string, limit: number): Promise<readonly Item[]> =>
  table.list({ index: 'repo', partition: repository, prefix, newestFirst: true, limit });

async function listedRuns(
  { table }: Pick<BasePorts, 'table'>,
  repository: string,
  prefix: string,
  isWanted: RunTest | undefined,
): Promise<Run[]> {
  const found = await listIndexed(table, repository, prefix, isWanted ? maxRunsSearched : maxListedRuns);
  const listed = isWanted
    ? found.filter((item) => isIntact(item) && isWanted(decodeRun(item))).slice(0, maxListedRuns)
    : found;
  const runs = await Promise.all(listed.map((item) => readIntactRun(table, runIdOfItem(item))));
  return runs.filter((run) => run !== undefined);
}
