import { isAwaitingApproval } from '../../model/phase/phase.ts';
import { needsNoApprover, type Run } from '../../model/run/run.ts';
import { nextOpening } from '../../policy/windows.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { Head } from '../ledger/head.ts';
import { readIntactRun } from '../runs/run-store.ts';

/** When the scope's run that waits only for a release window can start, in epoch ms. Undefined if none waits. */
export async function startOfWaitingRun(
  { table, clock }: Pick<Ports, 'table' | 'clock'>,
  head: Head | undefined,
): Promise<number | undefined> {
  for (const id of head?.openRuns ?? []) {
    const run = await readIntactRun(table, id);
    const windows = run && waitsOnlyForWindow(run, clock.now()) ? run.settings.windows : undefined;
    if (windows) return nextOpening(Object.values(windows), clock.now());
  }
  return undefined;
}

function waitsOnlyForWindow(run: Run, now: number): boolean {
  if (!isAwaitingApproval(run) || run.approval.request.expiresAt <= now) return false;
  const { partial, request } = run.approval;
  return needsNoApprover(run) || (partial?.q === request.q && partial.by.length >= partial.required);
}
