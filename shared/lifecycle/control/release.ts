import { isUnreadable, problemOf } from '../../errors/error.ts';
import { phaseTraits } from '../../model/phase/phase.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { releaseLease } from '../../store/lease/lease.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readRun } from '../../store/runs/run-store.ts';

/** Releases the lease and wakes the newest waiting run. The others wake through their own delayed messages (P3). */
export async function releaseAndWake(ports: BasePorts, run: Run, scope: string = runScope(run)): Promise<void> {
  const waiters = await releaseIfReadable(ports, run, scope);
  const runs = await Promise.all(waiters.map((id) => readRun(ports.table, id)));
  const waiting = runs.filter((one) => one && phaseTraits[one.phase].acquiresLease);
  const newest = waiting.sort((a, b) => ((a as Run).startedAt < (b as Run).startedAt ? 1 : -1))[0];
  if (newest) await queueStep(ports, newest);
}

/** A damaged lease cannot be released. Later runs report the damage. */
async function releaseIfReadable(ports: BasePorts, run: Run, scope: string): Promise<readonly string[]> {
  try {
    return await releaseLease(ports, scope, run.id);
  } catch (error) {
    const { code, message } = problemOf(error);
    if (!isUnreadable(code)) throw error;
    ports.log.error('could not release the lease', { run: run.id, code, why: message });
    return [];
  }
}
