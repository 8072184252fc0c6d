import { phaseTraits } from '../../model/phase/phase.ts';
import type { Run } from '../../model/run/run.ts';
import { isRechecking } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readApprovalRequest } from '../../store/approvals/approval-request.ts';

type StateMachinePorts = Pick<Ports, 'machine' | 'clock' | 'table'>;

/** The task output that sends the execution to RequestApproval until the request expires, for at least a minute. */
export function requestApprovalOutput(
  ports: Pick<Ports, 'clock'>,
  run: Run,
): { readonly next: 'ask'; readonly expiresSeconds: number } {
  const left = (run.question?.expiresAt ?? 0) - ports.clock.now();
  return { next: 'ask', expiresSeconds: Math.max(60, Math.ceil(left / 1000)) };
}

/** Completes the tasks of phases that the run has already left, which a crash may have skipped. Returns the token fields that can be removed. */
export async function completeObsoleteTasks(
  ports: StateMachinePorts,
  run: Run,
): Promise<readonly ('guard' | 'replan')[]> {
  const completed: ('guard' | 'replan')[] = [];
  const complete = async (name: 'guard' | 'replan', output: object | undefined): Promise<void> => {
    const waiting = run[name];
    if (waiting === undefined || output === undefined) return;
    await ports.machine.succeed(waiting.token, { ...output });
    completed.push(name);
  };
  await complete('guard', guardOutput(run));
  await complete('replan', replanOutput(ports, run));
  return completed;
}

function guardOutput(run: Run): object | undefined {
  const { task } = phaseTraits[run.phase];
  if (task === 'guard' || isRechecking(run)) return undefined;
  return { next: task ? 'replan' : 'done' };
}

function replanOutput(ports: Pick<Ports, 'clock'>, run: Run): object | undefined {
  const { task } = phaseTraits[run.phase];
  if (task === 'replan') return undefined;
  return task === 'ask' ? requestApprovalOutput(ports, run) : { next: 'done' };
}

/** Also completes the RequestApproval task. */
export async function completeAllTasks(ports: StateMachinePorts, run: Run): Promise<void> {
  await completeObsoleteTasks(ports, run);
  if (!run.question) return;
  const question = await readApprovalRequest(ports.table, run.question.digest, run.id, run.question.q);
  if (question?.token !== undefined) await ports.machine.succeed(question.token, { next: 'done' });
}
