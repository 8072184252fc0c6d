/**
 * A scan plans without a lease, so that it never blocks runs. The lease and ledger line are read before and after. If the lease was held at
 * either point, or the fence or ledger version changed, the reads may be inconsistent and the findings are discarded.
 */

import { RetryLater } from '../../errors/error.ts';
import type { LineActivity } from '../../model/run/lines/run-line.ts';
import { all, equal, lacks } from '../../ports/table.ts';
import { isLive, readLease } from '../../store/lease/lease.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { lineKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import type { PlanJob } from './line-kind.ts';

/** Called after a scan's reads. False if a concurrent run may have invalidated them. */
export type ReadValidityCheck = () => Promise<boolean>;

export const quietSince =
  (job: PlanJob, before: LineActivity): ReadValidityCheck =>
  async () => {
    const after = await readScopeActivity(job);
    return before.quiet && after.quiet && before.mark === after.mark;
  };

/** A stack scan spans several jobs, so the first one stores its observation in the run line. @throws RetryLater if another job stored one first. */
export async function initialScopeActivity(job: PlanJob): Promise<LineActivity> {
  const { ports, run, line } = job;
  if (line.quiet) return line.quiet;
  const now = await readScopeActivity(job);
  const isFirst = all(equal('round', line.round), lacks('quiet'), lacks('result'));
  const noted = await write(ports, lineKey(run.id, line.spec.id), { set: { quiet: now } }, isFirst);
  if (!noted.won) throw new RetryLater(`line ${line.spec.id} is already being scanned`, 1);
  return now;
}

/** Returns whether the scope is idle, and a marker that changes with each lease grant or ledger write. Extends the lease by the allowed clock skew. */
export async function readScopeActivity({ ports, scope, line: { spec } }: PlanJob): Promise<LineActivity> {
  const lease = await readLease(ports, scope);
  const ledger = await readLedgerLine(ports.table, scope, spec.id);
  const live = isLive(lease, ports.clock.now() - 2 * ports.timing.skew);
  return { quiet: !live, mark: `${lease?.fence ?? 0} ${ledger?.version ?? 'none'}` };
}
