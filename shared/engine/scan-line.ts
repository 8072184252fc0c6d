import { isLive, readLease } from '../lease/lease.ts';
import { readLedgerLine } from '../ledger/ledger-line.ts';
import { Again } from '../run/again.ts';
import type { JobAnswer, Quietness, Run, RunLine } from '../run/items.ts';
import { runScope } from '../run/run-scope.ts';
import type { World } from '../run/world.ts';
import { all, equal, lacks } from '../table/condition.ts';
import { lineKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import { planPhaseLine } from './plan-job.ts';
import type { RunSecrets } from './run-secrets.ts';

/**
 * Scans one line by planning it without a lease, so that scans never block runs. The lease and ledger line are read before and after. If the
 * lease was held at either point, or the fence or ledger version changed, the reads may be inconsistent and the findings are discarded.
 */
export async function scanPhaseLine(world: World, run: Run, line: RunLine, secrets: RunSecrets): Promise<JobAnswer> {
  const before = line.spec.stack ? await quietnessBefore(world, run, line) : await quietness(world, run, line);
  return planPhaseLine(world, run, line, secrets, async () => {
    const after = await quietness(world, run, line);
    return before.quiet && after.quiet && before.mark === after.mark;
  });
}

/** A stack scan spans several jobs, so the first one stores its observation in the run line. @throws RetryLater if another job stored one first. */
async function quietnessBefore(world: World, run: Run, line: RunLine): Promise<Quietness> {
  if (line.quiet) return line.quiet;
  const now = await quietness(world, run, line);
  const noted = await write(world, lineKey(run.id, line.spec.id), { set: { quiet: now } }, all(equal('round', line.round), lacks('quiet'), lacks('result')));
  if (!noted.won) throw new Again(`line ${line.spec.id} is already being scanned`, 1);
  return now;
}

/** Returns whether the scope is idle, and a marker that changes with each lease grant or ledger write. Extends the lease by the allowed clock skew. */
async function quietness(world: World, run: Run, { spec }: RunLine): Promise<Quietness> {
  const scope = runScope(run);
  const lease = await readLease(world, scope);
  const ledger = await readLedgerLine(world.table, scope, spec.id);
  const live = isLive(lease, world.clock.now() - 2 * world.timing.skew);
  return { quiet: !live, mark: `${lease?.fence ?? 0} ${ledger?.version ?? 'none'}` };
}
