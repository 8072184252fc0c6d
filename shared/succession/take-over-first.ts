import { grantLease } from '../lease/lease.ts';
import { ensureHead } from '../ledger/head.ts';
import type { Run } from '../run/items.ts';
import { releaseAndWake } from '../run/release.ts';
import { runAddress, runScope } from '../run/run-scope.ts';
import type { ControlWorld } from '../run/world.ts';
import { judgeWorld } from '../run/world-judgement.ts';
import { predecessorOf } from './predecessor.ts';
import { takeOver } from './take-over.ts';

/**
 * Transfers ownership before a run plans for approval, so the transfer cannot make the plan stale. Holds the lease only briefly. If the lease
 * is busy, the next run transfers instead.
 */
export async function takeOverFirst(world: ControlWorld, run: Run): Promise<void> {
  if (!(await predecessorOf(world, run))) return;
  const grant = await grantLease(world, runScope(run), run.id);
  if (!grant.granted) return;
  await ensureHead(world, runAddress(run), grant.tenure);
  if ((await judgeWorld(world, run)).is === 'apply') await takeOver(world, run, grant.tenure);
  await releaseAndWake(world, run);
}
