import { maskProblem } from '../engine/line-call.ts';
import { problemOf } from '../errors/error.ts';
import { always } from '../table/condition.ts';
import { surfaceKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import type { Run } from './items.ts';
import { logEvent } from './run-log.ts';
import { runScope } from './run-scope.ts';
import type { ControlWorld } from './world.ts';

/** The `SURFACE` item: ids of a scope's comment, check and card, so they can be updated in place. */
export interface Shown {
  readonly comment?: number;
  /** `run` last updated the check. */
  readonly check?: { readonly commit: string; readonly id: number; readonly run?: string };
  /** The run that owns the scope's latest Slack card. */
  readonly card?: { readonly run: string };
  /** The approval comment on the merged pull request, and the run it reports. */
  readonly told?: { readonly pullRequest: number; readonly comment: number; readonly run: string };
}

export async function readShown(world: ControlWorld, run: Run): Promise<Shown> {
  return ((await world.table.get(surfaceKey(runScope(run)))) ?? {}) as Shown;
}

export async function saveShown(world: ControlWorld, run: Run, shown: Shown): Promise<void> {
  await write(world, surfaceKey(runScope(run)), { set: { ...shown } }, always);
}

/** Logs publishing errors instead of failing the run. */
export async function attempt(world: ControlWorld, run: Run, show: () => Promise<void>): Promise<void> {
  try {
    await show();
  } catch (error) {
    const problem = problemOf(error);
    world.log.warn('could not publish to GitHub or Slack', { run: run.id, code: problem.code });
    await logEvent(world, run, 'surface failed', { problem: maskProblem(world, { code: 'SURFACE_FAILED', message: problem.message }) });
  }
}
