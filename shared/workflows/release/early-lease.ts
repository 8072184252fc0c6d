/**
 * A run normally reads its pull request twice: before it loads the plan, and again under the lease. When one event starts several runs that
 * need no approval, each takes a free lease first, so that one read serves as both (P6).
 */
import type { Run } from '../../model/run/run.ts';
import { runAddress, runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { grantLease, readLease } from '../../store/lease/lease.ts';
import { ensureHead } from '../../store/ledger/head.ts';

/** Takes the lease and creates the scope's head. Returns the fence, or undefined if the run must check its commit first. */
export async function takeLeaseEarly(ports: Ports, run: Run): Promise<number | undefined> {
  if (!run.request.leaseFirst || run.round > 1 || run.kind !== undefined) return undefined;
  const lease = await readLease(ports, runScope(run));
  // Only a run whose commit is known to be current may take over an expired lease.
  if (lease && !lease.released && lease.holder !== run.id) return undefined;
  const grant = await grantLease(ports, runScope(run), run.id);
  if (!grant.granted) return undefined;
  await ensureHead(ports, runAddress(run), grant.lease);
  return grant.lease.fence;
}
