import { findActiveFreeze, frozenProblem } from '../freeze/frozen.ts';
import { closeEarly } from './close-early.ts';
import type { Run } from './items.ts';
import type { Ports } from './world.ts';

/** Fails a run that needs no approval if its environment is frozen. Later rounds continue, so a release is not left half applied. */
export async function endIfFrozen(ports: Ports, run: Run): Promise<boolean> {
  if (run.round > 1) return false;
  const freeze = await findActiveFreeze(ports, run);
  if (!freeze) return false;
  const problem = frozenProblem(freeze, run);
  await closeEarly(ports, run, 'failed', problem.message, problem);
  return true;
}
