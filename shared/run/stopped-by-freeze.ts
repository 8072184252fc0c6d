import { frozen, frozenProblem } from '../freeze/frozen.ts';
import { closeEarly } from './close-early.ts';
import type { Run } from './items.ts';
import type { ControlWorld } from './world.ts';

/** Fails a run that needs no approval if its environment is frozen. Later rounds continue, so a release is not left half applied. */
export async function stoppedByFreeze(world: ControlWorld, run: Run): Promise<boolean> {
  if (run.round > 1) return false;
  const freeze = await frozen(world, run);
  if (!freeze) return false;
  const problem = frozenProblem(freeze, run);
  await closeEarly(world, run, 'failed', problem.message, problem);
  return true;
}
