import type { Run } from '../../model/run/run.ts';
import { runAddress, runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { grantLease } from '../../store/lease/lease.ts';
import { ensureHead } from '../../store/ledger/head.ts';
import { releaseAndWake } from '../control/release.ts';
import { checkBranchState } from '../prepare/check-commit.ts';
import { predecessorOf } from './predecessor.ts';
import { transferOwnership } from './transfer-ownership.ts';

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
