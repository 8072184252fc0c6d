import type { Run } from '../run/items.ts';
import { isRemoval, type RunReport } from '../run/report.ts';
import type { ControlWorld } from '../run/world.ts';
import { lookAgain } from '../ticks/look-again.ts';
import { leftUnsure, metDrift, tookAway } from './left-unsure.ts';
import { isTold } from './note-run.ts';

/**
 * Starts a scan if the run left the row's state unknown. Call after releasing the lease, or the scan's results are discarded. The scan id
 * derives from the run id, so this is idempotent.
 */
export async function lookAfterEnd(world: ControlWorld, run: Run, report: RunReport): Promise<void> {
  const removed = report.status === 'complete' && tookAway(report);
  if (!removed && !leftUnsure(report) && !isKeptByDrift(run, report)) return;
  if (await isTold(world, run, report)) await lookAgain(world, run);
}

/** The scan costs no more than the blocked run would have. Dashboard requests start their own rescan. */
const isKeptByDrift = ({ options }: Run, report: RunReport): boolean => metDrift(report) && options.ticked === undefined;

/** Repeats {@link rescanAfterRun} from the stored report, in case a crash interrupted it. */
export async function lookAfterRest(world: ControlWorld, run: Run): Promise<void> {
  if (run.report === undefined || (!run.board && !isRemoval(run.kind) && run.kind !== 'recover')) return;
  const stored = await world.objects.get(run.report);
  if (stored) await lookAfterEnd(world, run, JSON.parse(stored.body) as RunReport);
}
