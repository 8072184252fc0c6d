import { setTimeout } from 'node:timers/promises';
import { z } from 'zod';
import { LockkeeperError } from '../../../../shared/errors/error.ts';
import { type Decision, decision } from '../../../../shared/model/approval/decision.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { accountOf, readDecisions } from '../../../../shared/store/approvals/decision.ts';
import { findWithdrawableRequest } from '../../../../shared/store/approvals/find-request.ts';
import { readRun } from '../../../../shared/store/runs/run-store.ts';
import type { Patience } from '../../runs/await-run.ts';
import type { ApprovalRef, Give } from '../backend.ts';
import { type DeployedStack, restInStack, stillRunning } from './installation.ts';

type Given = Pick<Decision, 'person'> & { readonly ignored?: string | undefined };

/** Waits until the run pauses or finishes. Loops because the approval check, repeated under the lease, can return the run to the same request. */
export async function restAfter(stack: DeployedStack, asked: ApprovalRef, given: Given, patience: Patience): Promise<Run> {
  for (;;) {
    const counted = await untilHeard(stack, asked, given, patience);
    if (counted) return counted;
    const run = await restInStack(stack, asked.run, patience);
    if (run.phase !== 'awaiting' || run.question?.q !== asked.q) return run;
  }
}

/** Sends a decision through the API, which takes the person from the request's signature. */
export const giveThrough =
  ({ api }: DeployedStack): Give =>
  async ({ ids }, run, { q, digest }, { verdict }) =>
    z.object({ decision }).parse(await api.decide({ action: verdict, requestId: ids.fresh(), run: run.id, q, digest })).decision;

const wakeEveryMs = 60_000;

/** How long to wait for the controller to accept a decision that it ignored earlier. */
const rejudgedWithinMs = 20_000;

/**
 * Waits until the controller has evaluated a decision. `ignored` is the reason it gave for ignoring the same decision earlier.
 * @returns the run if the decision counts but the run is still awaiting; undefined if the run has moved on.
 * @throws LockkeeperError NOT_AN_APPROVER; Interrupted
 */
export async function untilHeard(
  stack: DeployedStack,
  question: ApprovalRef,
  { person, ignored: before }: Given,
  { progress, signal, everyMs = 0 }: Patience,
): Promise<Run | undefined> {
  const { table, clock } = stack.store;
  const since = clock.now();
  let woken = since;
  for (;;) {
    const run = await readRun(table, question.run);
    if (run?.phase !== 'awaiting' || run.question?.q !== question.q) return undefined;
    if (run.approvals?.q === question.q && run.approvals.by.some((name) => name.toLowerCase() === person.name.toLowerCase())) return run;
    const why = (await readDecisions(table, question)).find((one) => one.person.through === person.through && one.person.name === person.name)?.ignored;
    const isNews = why !== before || clock.now() - since > rejudgedWithinMs;
    if (why !== undefined && isNews) throw new LockkeeperError({ code: 'NOT_AN_APPROVER', message: `Your decision was recorded but does not count. ${why}` });
    if (signal.aborted) throw stillRunning(stack, question.run);
    // While GitHub is unavailable, the controller evaluates decisions only when it is woken.
    if (clock.now() - woken > wakeEveryMs) {
      woken = clock.now();
      await stack.api.decide({ action: 'wake', ...question });
    }
    progress.show('Waiting for the installation', `run ${question.run.slice(0, 8)}`);
    await setTimeout(everyMs);
  }
}

/** Withdraws the caller's decision on a plan. `login` only serves to look up when it was made; it is not sent. */
export async function sendWithdrawal({ store, api }: DeployedStack, repository: string, digestPrefix: string, login: string): Promise<Run> {
  const { run, q, digest } = await findWithdrawableRequest(store, repository, digestPrefix);
  const question = { run: run.id, q, digest };
  const own = (await readDecisions(store.table, question)).find(({ person }) => accountOf(person) === accountOf({ name: login, through: 'aws' }));
  await api.decide({ action: 'withdraw', ...question, ...(own && { decidedAt: own.at }) });
  return run;
}
