import { phaseTraits } from '../../model/phase/phase.ts';
import { isRechecking, type Run } from '../../model/run/run.ts';
import type { Removable } from '../../model/run/run-change.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readApprovalRequest } from '../../store/approvals/approval-request.ts';

type StateMachinePorts = Pick<Ports, 'machine' | 'clock' | 'table'>;

/** The task output that sends the execution to RequestApproval until the request expires, for at least a minute. */
export function requestApprovalOutput(
  ports: Pick<Ports, 'clock'>,
  run: Run,
): { readonly next: 'ask'; readonly expiresSeconds: number } {
  const left = (run.approval.request?.expiresAt ?? 0) - ports.clock.now();
  return { next: 'ask', expiresSeconds: Math.max(60, Math.ceil(left / 1000)) };
}

/** Completes the tasks of phases that the run has already left, which a crash may have skipped. Returns the token fields that can be removed. */
export async function completeObsoleteTasks(ports: StateMachinePorts, run: Run): Promise<Removable[]> {
  const completed: Removable[] = [];
  const complete = async (name: 'checkTask' | 'replanTask', output: object | undefined): Promise<void> => {
    const waiting = run.approval[name];
    if (waiting === undefined || output === undefined) return;
    await ports.machine.succeed(waiting.token, { ...output });
    completed.push(`approval.${name}`);
  };
  await complete('checkTask', guardOutput(run));
  await complete('replanTask', replanOutput(ports, run));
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
  const { request } = run.approval;
  const stored = request && (await readApprovalRequest(ports.table, request.digest, run.id, request.q));
  if (stored?.token !== undefined) await ports.machine.succeed(stored.token, { next: 'done' });
}
