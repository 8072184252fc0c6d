/** The entries of `wait_for`, by `checkId`, that a commit has passed. A code host deletes old results (P18). */

import type { Run } from '../../model/run/run.ts';
import { always } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { passedChecksKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { epochSeconds } from '../../time/timestamps.ts';
import { members } from './check-watch.ts';

/** Well beyond the 400 days for which GitHub keeps a result at most, ms. */
const lifetime = 3 * 365 * 86_400_000;

/** Undefined if nothing was ever recorded. */
export async function readPassedChecks({ table }: Pick<Ports, 'table'>, run: Run): Promise<string[] | undefined> {
  const item = await table.get(passedChecksKey(run.repository.id, run.commit));
  return item && members(item['passed']);
}

/** Safe to repeat. Runs with other entries may write at the same time. */
export async function changePassedChecks(
  ports: Pick<Ports, 'table' | 'ids' | 'clock'>,
  run: Run,
  change: 'add' | 'drop',
  passed: readonly string[],
): Promise<void> {
  if (passed.length === 0) return;
  const set = { format: 1, ttl: epochSeconds(ports.clock.now() + lifetime) };
  await write(ports, passedChecksKey(run.repository.id, run.commit), { set, [change]: { passed } }, always);
}
