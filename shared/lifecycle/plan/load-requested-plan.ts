import { LockkeeperError } from '../../errors/error.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { findEffects, type LineEffects } from '../../model/approval/plan-document.ts';
import { dashboardRequestOf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { withDependencies } from '../../plan/with-dependencies.ts';
import type { Ports } from '../../runtime/ports.ts';
import { closeEarly } from '../finish/close-early.ts';
import { type LoadedPlan, loadPlanOrEndRun } from './load-plan.ts';

export interface RequestedPlan {
  readonly loaded: LoadedPlan;
  readonly effects: LineEffects;
}

/** Loads only the requested lines and their dependencies. If the plan or stored effects are unreadable, ends the run and returns undefined. */
export async function loadRequestedPlan(ports: Ports, run: Run): Promise<RequestedPlan | undefined> {
  const loaded = await loadPlanOrEndRun(ports, run);
  if (!loaded) return undefined;
  try {
    const effects = await findEffects(ports.objects, dashboardRequestOf(run)?.digest ?? '');
    return {
      loaded: {
        ...loaded,
        lines: withDependencies(
          loaded.lines,
          effects.map(({ id }) => id),
        ),
      },
      effects,
    };
  } catch (error) {
    if (!(error instanceof LockkeeperError) || error.code !== 'PLAN_CORRUPT') throw error;
    await closeEarly(ports, run, 'failed', error.problem);
    return undefined;
  }
}

/** Lines included only as dependencies have no entry. */
export const effectsByLine = (effects: LineEffects): ReadonlyMap<string, readonly Effect[]> =>
  new Map(effects.map((line) => [line.id, line.effects]));
