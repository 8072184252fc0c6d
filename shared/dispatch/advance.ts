import { isPermanent, problemOf } from '../errors/error.ts';
import { isFromOldExecution, receiveTask, type StateMachineTask } from '../lifecycle/control/receive-task.ts';
import { completeAllTasks, completeObsoleteTasks } from '../lifecycle/control/task-tokens.ts';
import { isIdle } from '../model/phase/phase.ts';
import type { Ports } from '../runtime/ports.ts';
import { claimStep, freeStep, readRun } from '../store/runs/run-store.ts';
import { phaseSteps } from '../workflows/run-lifecycle.ts';

/**
 * Runs one control step. The stored phase decides what to do, not the message (P2).
 * @throws RetryLater if the message must be redelivered.
 */
export async function advance(ports: Ports, id: string, task?: StateMachineTask): Promise<void> {
  const run = await readRun(ports.table, id);
  if (!run) return;
  if (isIdle(run)) {
    if (task) await ports.machine.succeed(task.token, { next: 'done' });
    await completeAllTasks(ports, run);
    return phaseSteps[run.phase](ports, run);
  }
  const claimed = await claimStep(ports, run, await completeObsoleteTasks(ports, run));
  try {
    const now = task ? await receiveTask(ports, claimed, task) : claimed;
    await phaseSteps[now.phase](ports, now, task && !isFromOldExecution(claimed, task) ? task : undefined);
  } catch (error) {
    // The step may have saved the run since its claim. Failing the run needs the claim at once.
    const latest = isPermanent(problemOf(error)) ? await readRun(ports.table, id) : undefined;
    await freeStep(ports, latest && latest.step?.attempt === claimed.step?.attempt ? latest : claimed);
    throw error;
  }
}
