import { readDecisions } from '../approvals/decision.ts';
import { isRechecking, questionOf, type Run } from './items.ts';
import { saveOrAgain } from './run-store.ts';
import { toQuestion } from './tell-machine.ts';
import type { ControlWorld } from './world.ts';

/** A Step Functions state that is waiting for the controller to complete its task token. */
export interface Arrival {
  readonly step: 'ask' | 'guard' | 'replan';
  readonly token: string;
  /** When the state was entered, ISO 8601. */
  readonly entered: string;
  /** Name of the waiting execution. Absent in messages from older versions. */
  readonly execution?: string;
}

/** Replanning can start a new execution, which makes the previous execution's tasks obsolete. */
export const isLeftBehind = (run: Run, { execution }: Arrival): boolean =>
  execution !== undefined && run.execution !== undefined && execution !== run.execution;

/**
 * Handles a state machine task under the step claim. Tasks can arrive late, twice or out of order: one that matches the run's phase is stored,
 * and any other is completed so the execution catches up. `processApprovalRequest` stores the RequestApproval token.
 */
export async function arrive(world: ControlWorld, run: Run, arrival: Arrival): Promise<Run> {
  const { phase } = run;
  if (isLeftBehind(run, arrival)) return answered(world, run, arrival, 'done');
  if (isRechecking(run)) return arrival.step === 'guard' ? remember(world, run, arrival) : answered(world, run, arrival, 'done');
  if (phase === 'preparing' || phase === 'planning') return arrival.step === 'replan' ? remember(world, run, arrival) : answered(world, run, arrival, 'replan');
  if (phase === 'guarding') return arrival.step === 'guard' ? remember(world, run, arrival) : answered(world, run, arrival, 'done');
  if (phase !== 'awaiting') return answered(world, run, arrival, 'done');
  if (arrival.step === 'ask') return run;
  return arrival.step === 'guard' && !run.stopping && (await hasApproval(world, run)) ? enterGuard(world, run, arrival) : answered(world, run, arrival, 'ask');
}

async function answered(world: ControlWorld, run: Run, { token }: Arrival, next: 'done' | 'replan' | 'ask'): Promise<Run> {
  await world.machine.succeed(token, next === 'ask' ? toQuestion(world, run) : { next });
  return run;
}

/** Tests only that an approval exists. The approval check validates it. */
async function hasApproval(world: ControlWorld, run: Run): Promise<boolean> {
  const { q, digest } = questionOf(run);
  return (await readDecisions(world.table, { q, digest, run: run.id })).some(({ verdict }) => verdict === 'approve');
}

async function enterGuard(world: ControlWorld, run: Run, { token, entered }: Arrival): Promise<Run> {
  const since = new Date(world.clock.now()).toISOString();
  return saveOrAgain(world, run, { phase: 'guarding', status: 'open', guard: { token, entered }, since });
}

/** Keeps the token of the most recently entered state, since retries invalidate older tokens. */
async function remember(world: ControlWorld, run: Run, { step, token, entered }: Arrival): Promise<Run> {
  const name = step === 'guard' ? 'guard' : 'replan';
  const known = run[name];
  if (known !== undefined && known.entered >= entered) return run;
  // mutation-point: step.store-token
  return saveOrAgain(world, run, { [name]: { token, entered } });
}
