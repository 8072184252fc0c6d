import { grantLease } from '../lease/lease.ts';
import { ensureHead } from '../ledger/head.ts';
import type { Run } from '../run/items.ts';
import { releaseAndWake } from '../run/release.ts';
import { runAddress, runScope } from '../run/run-scope.ts';
import type { Ports } from '../run/world.ts';
import { checkBranchState } from '../run/world-judgement.ts';
import { predecessorOf } from './predecessor.ts';
import { transferOwnership } from './take-over.ts';

/**
 * Transfers ownership before a run plans for approval, so the transfer cannot make the plan stale. Holds the lease only briefly. If the lease
 * is busy, the next run transfers instead.
 */
export async function transferBeforePlanning(ports: Ports, run: Run): Promise<void> {
  if (!(await predecessorOf(ports, run))) return;
  const grant = await grantLease(ports, runScope(run), run.id);
  if (!grant.granted) return;
  await ensureHead(ports, runAddress(run), grant.tenure);
  if ((await checkBranchState(ports, run)).is === 'apply') await transferOwnership(ports, run, grant.tenure);
  await releaseAndWake(ports, run);
}
