import { readQuestion } from '../approvals/question.ts';
import { isRechecking, type Run } from './items.ts';
import type { ControlWorld } from './world.ts';

/** A Step Functions task token that the run has yet to complete. */
export interface Waiting {
  readonly token: string;
  /** When its state was entered. */
  readonly entered: string;
}

type MachineWorld = Pick<ControlWorld, 'machine' | 'clock' | 'table'>;

/** The task output that sends the execution to RequestApproval until the request expires, for at least a minute. */
export function toQuestion(world: Pick<ControlWorld, 'clock'>, run: Run): { readonly next: 'ask'; readonly expiresSeconds: number } {
  const left = (run.question?.expiresAt ?? 0) - world.clock.now();
  return { next: 'ask', expiresSeconds: Math.max(60, Math.ceil(left / 1000)) };
}

/** Completes the tasks of phases that the run has already left, which a crash may have skipped. Returns the token fields that can be removed. */
export async function tellMachine(world: MachineWorld, run: Run): Promise<readonly ('guard' | 'replan')[]> {
  const told: ('guard' | 'replan')[] = [];
  const tell = async (name: 'guard' | 'replan', answer: object | undefined): Promise<void> => {
    const waiting = run[name];
    if (waiting === undefined || answer === undefined) return;
    await world.machine.succeed(waiting.token, { ...answer });
    told.push(name);
  };
  await tell('guard', answerOfGuard(run));
  await tell('replan', answerOfReplan(world, run));
  return told;
}

function answerOfGuard(run: Run): object | undefined {
  const { phase } = run;
  if (phase === 'guarding' || isRechecking(run)) return undefined;
  return phase === 'preparing' || phase === 'planning' || phase === 'awaiting' ? { next: 'replan' } : { next: 'done' };
}

function answerOfReplan(world: Pick<ControlWorld, 'clock'>, run: Run): object | undefined {
  if (run.phase === 'preparing' || run.phase === 'planning') return undefined;
  return run.phase === 'awaiting' ? toQuestion(world, run) : { next: 'done' };
}

/** Also completes the RequestApproval task. */
export async function dismissMachine(world: MachineWorld, run: Run): Promise<void> {
  await tellMachine(world, run);
  if (!run.question) return;
  const question = await readQuestion(world.table, run.question.digest, run.id, run.question.q);
  if (question?.token !== undefined) await world.machine.succeed(question.token, { next: 'done' });
}
