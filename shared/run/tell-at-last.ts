import { watchCodeHost } from './host-away.ts';
import type { Run } from './items.ts';
import { publish } from './publish.ts';
import { readCurrentReport } from './read-asked.ts';
import { saveRun } from './run-store.ts';
import type { Ports } from './world.ts';

/** Publishes the result of a run that ended during a GitHub outage. The sweep retries until GitHub responds. */
export async function publishAfterOutage(ports: Ports, run: Run): Promise<void> {
  if (!run.untold) return;
  const watched = watchCodeHost(ports);
  await publish(watched.world, run, await readCurrentReport(ports, run));
  if (!watched.sawOutage()) await saveRun(ports, run, { ...(run.outcome ? { status: run.outcome } : {}) }, ['untold', 'since']);
}
