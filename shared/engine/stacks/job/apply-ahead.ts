/** Tells a state lock that one of Lockkeeper's own applies holds from a foreign one, which may be stale. */

import { isJobOpen } from '../../../model/iac/tool-record.ts';
import { runScope } from '../../../model/run/run-scope.ts';
import { readClaimByHash } from '../../../store/lease/claim.ts';
import { isLive, readLease } from '../../../store/lease/lease.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { readIntactLine } from '../../../store/runs/run-store.ts';
import type { StackContext } from './job.ts';

/**
 * The id of another run that has a tool job open in this scope, or on this stack in the scope that owns it. Any job of
 * this scope counts, because a line that was renamed or moved to another folder keeps its state.
 * @param stack the stack's identity hash.
 */
export async function applyAhead(job: StackContext, stack: string): Promise<string | undefined> {
  const scope = runScope(job.run);
  const inScope = await applyingRun(job, scope);
  const owner = inScope === undefined ? (await readClaimByHash(job.ports, stack))?.scope : undefined;
  return owner === undefined || owner === scope ? inScope : applyingRun(job, owner, stack);
}

/** Polls renew the lease, so a job under an expired one has nobody who would ever close its record. */
async function applyingRun({ ports, run }: StackContext, scope: string, stack?: string): Promise<string | undefined> {
  const lease = await readLease(ports, scope);
  if (!lease || lease.holder === run.id || !isLive(lease, ports.clock.now())) return undefined;
  for (const { line, external } of await readLedger(ports.table, scope)) {
    if (!isJobOpen(external) || (stack !== undefined && external.stack !== stack)) continue;
    // A line that is itself trying to get the lock does not hold it.
    if ((await readIntactLine(ports.table, external.run, line))?.lockWait?.holder === undefined) return external.run;
  }
  return undefined;
}
