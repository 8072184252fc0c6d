import { orUndefined } from '../../../../shared/errors/error.ts';
import { isVerification } from '../../../../shared/model/run/purpose/selection.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { parseRun } from '../../../../shared/model/run/run-codec.ts';
import type { Store } from '../../../queries/reader.ts';
import { isReadingRun } from '../../model/read-only.ts';
import type { WaitingRun } from '../../model/session.ts';
import { isPausedOrDone, isReadyToResume, remainsAwaiting } from '../../runs/poll-run.ts';

/**
 * Lists the runs that would go on if a command resumed them.
 * @param isAttended whether a live process executes the run.
 */
export async function listWaitingRuns(
  store: Store,
  repository: string,
  isAttended: (run: Run) => Promise<boolean>,
): Promise<WaitingRun[]> {
  const listed = await Promise.all(
    ['open', 'awaiting'].map((partition) => store.table.list({ index: 'due', partition })),
  );
  // On PostgreSQL, a run may have a newer format.
  const runs = listed.flat().flatMap((item) => (item['item'] === 'run' && orUndefined(() => parseRun(item))) || []);
  const waiting: WaitingRun[] = [];
  for (const run of runs.filter((one) => one.repository.id === repository && !isReadingRun(one))) {
    const reason = await reasonToWait(store, run, isAttended);
    const { id, request, environment, scope, plan } = run;
    if (reason) waiting.push({ run: id, intent: request.intent, environment, scope, plan: plan.name, reason });
  }
  return waiting;
}

async function reasonToWait(
  store: Store,
  run: Run,
  isAttended: (run: Run) => Promise<boolean>,
): Promise<WaitingRun['reason'] | undefined> {
  if (run.phase === 'awaiting') {
    if (run.approval.request.expiresAt <= store.clock.now()) return undefined;
    return (await isReadyToResume(store, run)) && !(await remainsAwaiting(store, run)) ? 'decided' : undefined;
  }
  if (isPausedOrDone(run) || (await isAttended(run))) return undefined;
  return isVerification(run) ? 'soak-check' : 'interrupted';
}
