import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { findActiveFreeze, frozenProblem } from '../../store/freezes/active-freeze.ts';
import { closeEarly } from './close-early.ts';

/** Fails a run that needs no approval if its environment is frozen. Later rounds continue, so a release is not left half applied. */
export async function endIfFrozen(ports: Ports, run: Run): Promise<boolean> {
  if (run.round > 1) return false;
  const freeze = await findActiveFreeze(ports, run);
  if (!freeze) return false;
  const problem = frozenProblem(freeze, run);
  await closeEarly(ports, run, 'failed', problem.message, problem);
  return true;
}
