/** Tells the webhook function which runs a finished check concerns (P18). An entry only causes a wake-up, so none is removed. */

import type { RequiredCheck } from '../../model/config/policy.ts';
import type { Run } from '../../model/run/run.ts';
import { always, type Table } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { checkWatchKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { epochSeconds } from '../../time/timestamps.ts';

/** How long after the start of its wait a successful re-run continues a stopped release, ms. */
export const longestCheckWatch = 7 * 86_400_000;

export const members = (set: unknown): string[] => (set instanceof Set ? [...set] : []);

/** Safe to repeat. */
export async function watchChecks(
  ports: Pick<Ports, 'table' | 'ids' | 'clock'>,
  run: Run,
  checks: readonly RequiredCheck[],
): Promise<void> {
  const key = checkWatchKey(run.repository.id, run.commit);
  const names = [...new Set(checks.map(({ name }) => name.toLowerCase()))];
  const item = await ports.table.get(key);
  if (members(item?.['runs']).includes(run.id) && names.every((name) => members(item?.['names']).includes(name)))
    return;
  // The run may wait again after an approval, which can take two weeks.
  const ttl = epochSeconds(ports.clock.now() + 4 * longestCheckWatch);
  await write(ports, key, { set: { format: 1, ttl }, add: { runs: [run.id], names } }, always);
}

/** The ids of the runs to wake when this check has finished or, without a name, a check suite. */
export async function readCheckWatchers(
  table: Pick<Table, 'get'>,
  repository: string,
  commit: string,
  name?: string,
): Promise<string[]> {
  const item = await table.get(checkWatchKey(repository, commit));
  return name === undefined || members(item?.['names']).includes(name.toLowerCase()) ? members(item?.['runs']) : [];
}
