import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { watchCodeHost } from '../../store/runs/host-outage.ts';
import { readCurrentReport } from '../../store/runs/read-report.ts';
import { saveRun } from '../../store/runs/run-store.ts';
import { publish } from './publish.ts';

/** Publishes the result of a run that ended during a GitHub outage. The sweep retries until GitHub responds. */
export async function publishAfterOutage(ports: Ports, run: Run): Promise<void> {
  if (!run.untold) return;
  const watched = watchCodeHost(ports);
  await publish(watched.world, run, await readCurrentReport(ports, run));
  if (!watched.sawOutage()) await saveRun(ports, run, { ...(run.outcome ? { status: run.outcome } : {}) }, ['untold', 'since']);
}
