import { releaseAndWake } from '../../lifecycle/control/run-lease.ts';
import { checkWaitOf } from '../../model/run/check-wait.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { limitHostWait, longestHostOutage } from '../../runtime/wait-limits.ts';
import { watchCodeHost } from '../../store/runs/host-outage.ts';
import { freeStep, readRun } from '../../store/runs/run-store.ts';

type Step = (ports: Ports, run: Run) => Promise<void>;

/** Leaves a run that waits for checks to the next sweep while GitHub is unavailable. Its retries would end in a dead letter. */
export function outlastingOutage(prepare: Step): Step {
  return async (ports, run) => {
    const wait = checkWaitOf(run);
    if (!wait || !modeOf(ports).hasTimers) return prepare(ports, run);
    const watched = watchCodeHost(ports);
    try {
      await prepare(watched.ports, run);
    } catch (error) {
      const now = watched.isOutage(error) ? await readRun(ports.table, run.id) : undefined;
      if (!now || !checkWaitOf(now) || now.progress.step?.attempt !== run.progress.step?.attempt) throw error;
      limitHostWait(run.id, wait.until + longestHostOutage, ports.clock.now());
      ports.log.warn('checks cannot be read because GitHub is unavailable', { run: run.id });
      await releaseAndWake(ports, now);
      await freeStep(ports, now);
    }
  };
}
