import type { Effect } from '../approvals/effect.ts';
import { findEffects, type LineEffects } from '../approvals/effects-document.ts';
import { LockkeeperError } from '../errors/error.ts';
import { withNeeds } from '../plan/with-needs.ts';
import { closeEarly } from '../run/close-early.ts';
import type { Run } from '../run/items.ts';
import { type LoadedPlan, loadOrEnd } from '../run/load-plan.ts';
import type { ControlWorld } from '../run/world.ts';

export interface TickedPlan {
  readonly loaded: LoadedPlan;
  readonly effects: LineEffects;
}

/** Loads only the requested lines and their dependencies. If the plan or stored effects are unreadable, ends the run and returns undefined. */
export async function loadTicked(world: ControlWorld, run: Run): Promise<TickedPlan | undefined> {
  const loaded = await loadOrEnd(world, run);
  if (!loaded) return undefined;
  try {
    const effects = await findEffects(world.objects, run.options.ticked?.digest ?? '');
    return {
      loaded: {
        ...loaded,
        lines: withNeeds(
          loaded.lines,
          effects.map(({ id }) => id),
        ),
      },
      effects,
    };
  } catch (error) {
    if (!(error instanceof LockkeeperError) || error.code !== 'PLAN_CORRUPT') throw error;
    await closeEarly(world, run, 'failed', error.message, error.problem);
    return undefined;
  }
}

/** Lines included only as dependencies have no entry. */
export const tickedByLine = (effects: LineEffects): ReadonlyMap<string, readonly Effect[]> => new Map(effects.map((line) => [line.id, line.effects]));
