import { isOpposedSinceRequest } from '../../approvals/gate/opposed-since-request.ts';
import { isAwaitingApproval, phaseTraits } from '../../model/phase/phase.ts';
import { isRechecking, needsNoApprover, type Run, type RunWithRequest } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readDecisions } from '../../store/approvals/decision.ts';
import { saveRunOrRetry } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';
import { requestApprovalOutput } from './task-tokens.ts';

/** A Step Functions state that is waiting for the controller to complete its task token. */
export interface StateMachineTask {
  readonly step: 'ask' | 'guard' | 'replan';
  readonly token: string;
  /** When the state was entered, ISO 8601. */
  readonly entered: string;
  /** Name of the waiting execution. Absent in messages from older versions. */
  readonly execution?: string;
}

/** Replanning can start a new execution, which makes the previous execution's tasks obsolete. */
export const isFromOldExecution = (run: Run, { execution }: StateMachineTask): boolean =>
  execution !== undefined && run.approval.execution !== undefined && execution !== run.approval.execution;

/**
 * Handles a state machine task under the step claim. Tasks can arrive late, twice or out of order: one that matches the run's phase is stored,
 * and any other is completed so the execution catches up. `processApprovalRequest` stores the RequestApproval token.
 */
export async function receiveTask(ports: Ports, run: Run, task: StateMachineTask): Promise<Run> {
  if (isFromOldExecution(run, task)) return completeTask(ports, run, task, 'done');
  const expected = isRechecking(run) ? 'guard' : phaseTraits[run.phase].task;
  if (task.step === expected) return expected === 'ask' ? run : storeTaskToken(ports, run, task);
  if (!isAwaitingApproval(run)) return completeTask(ports, run, task, expected === 'replan' ? 'replan' : 'done');
  return task.step === 'guard' && !run.progress.stopping && (await hasApproval(ports, run))
    ? enterApprovalCheck(ports, run, task)
    : completeTask(ports, run, task, 'ask');
}

async function completeTask(
  ports: Pick<Ports, 'machine' | 'clock'>,
  run: Run,
  { token }: StateMachineTask,
  next: 'done' | 'replan' | 'ask',
): Promise<Run> {
  await ports.machine.succeed(token, next === 'ask' ? requestApprovalOutput(ports, run) : { next });
  return run;
}

/** Tests only that an approval exists, may not be needed, or has to be asked for again. The approval check validates it. */
async function hasApproval(ports: Ports, run: RunWithRequest): Promise<boolean> {
  const { q, digest } = run.approval.request;
  if (needsNoApprover(run) || run.settings.ruled || run.settings.heldOnly) return true;
  if (await isOpposedSinceRequest(ports, run)) return true;
  return (await readDecisions(ports.table, { q, digest, run: run.id })).some(({ verdict }) => verdict === 'approve');
}

async function enterApprovalCheck(
  ports: Pick<Ports, 'table' | 'clock' | 'ids'>,
  run: RunWithRequest,
  { token, entered }: StateMachineTask,
): Promise<Run> {
  const since = isoNow(ports.clock);
  return saveRunOrRetry(ports, run, {
    phase: 'guarding',
    status: 'open',
    approval: { checkTask: { token, entered } },
    since,
  });
}

/** Keeps the token of the most recently entered state, since retries invalidate older tokens. */
async function storeTaskToken(
  ports: Pick<Ports, 'table' | 'ids'>,
  run: Run,
  { step, token, entered }: StateMachineTask,
): Promise<Run> {
  const name = step === 'guard' ? 'checkTask' : 'replanTask';
  const known = run.approval[name];
  if (known !== undefined && known.entered >= entered) return run;
  // mutation-point: step.store-token
  return saveRunOrRetry(ports, run, { approval: { [name]: { token, entered } } });
}
