/** Races between approval requests, decisions and stale-plan records (P7). */

import type { Run } from '../../../../shared/model/run/run.ts';
import type { RequestedApproval } from '../../../../shared/model/run/run-approval.ts';
import { recordDecision } from '../../../../shared/store/approvals/decision.ts';
import { runsOf } from '../../property/state.ts';
import { approve, approveAll, newest, thingsAt } from '../scenario.ts';
import { inProduction, pushed } from '../scenarios/approval.ts';
import type { Simulator } from '../simulator.ts';
import { posts, writes } from './calls.ts';
import type { Case } from './case.ts';
import { crashWithoutRedelivery, deliverDue, deliverUntil, line, pastClaim, runUntilCall } from './deliveries.ts';
import { refused } from './refused.ts';

const before = [
  { id: 'b', things: { b: '1' } },
  { id: 'c', things: { c: '1' } },
];

/** Creates `a` and updates the rest, with no dependencies. */
const next = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: '2' } },
  { id: 'c', things: { c: '2' } },
];

/** Applies `b` and `c` in production, then pushes the next plan. */
async function released(simulator: Simulator): Promise<void> {
  await inProduction(simulator, before);
  await pushed(simulator, 'two', next);
}

async function awaitingApproval(simulator: Simulator): Promise<Run> {
  await released(simulator);
  await simulator.runUntilIdle();
  return newest(simulator) as Run;
}

const own = (simulator: Simulator, { id }: Run) => runsOf(simulator.harness).find((run) => run.id === id) as Run;

const counted = (simulator: Simulator, { id }: Run, prefix: string): number =>
  simulator.harness.memory
    .items()
    .filter((item) => item.sk.startsWith(prefix) && (item['run'] === id || item.pk === `RUN#${id}`)).length;

function mustHave(simulator: Simulator, run: Run, { stops, questions }: { stops: number; questions: number }): void {
  const found = [counted(simulator, run, 'STALE#'), counted(simulator, run, 'QUESTION#')];
  if (found.join() !== `${stops},${questions}`)
    throw new Error(
      `I12: expected ${stops} stale records and ${questions} approval requests, found ${found[0]} and ${found[1]}`,
    );
}

/** Approves a plan before its card is posted. */
async function approveByDigest({ harness, answers }: Simulator, run: Run): Promise<void> {
  const { q, digest } = run.approval.request as RequestedApproval;
  const at = harness.clock.now();
  const person = { name: 'robin', through: 'github' } as const;
  const made = { verdict: 'approve', person, at: new Date(at).toISOString() } as const;
  await recordDecision(
    { table: harness.memory.table, ids: { fresh: () => 'of a click' } },
    { q, digest, run: run.id },
    made,
  );
  answers.push({ run: run.id, q, digest, verdict: 'approve', inTime: true, at });
  await harness.queues.queues.control({ format: 1, run: run.id, group: run.repository.id });
}

/** Sets a ledger line's version, as another writer would. */
async function setVersion({ harness }: Simulator, version: unknown): Promise<unknown> {
  const found = harness.memory.items().find(({ sk, pk }) => sk === 'LEDGER#b' && pk.includes('production'));
  if (found) await harness.memory.table.write({ pk: found.pk, sk: found.sk }, { set: { version } }, { is: 'always' });
  return found?.['version'];
}

/** Crashes the approval check after it records a stale plan. Returns the earlier ledger version. */
async function crashAfterStaleRecord(simulator: Simulator): Promise<{ readonly run: Run; readonly version: unknown }> {
  const run = await awaitingApproval(simulator);
  const version = await setVersion(simulator, 'of another run');
  await simulator.click(approve);
  await (await runUntilCall(simulator, 'table.write "sk":"STALE#')).step('after');
  return { run, version };
}

export const decisionCases: readonly Case[] = [
  {
    id: 'late-task-token',
    name: 'a decision is processed before the task token is stored',
    source: 'm4-approval 4-a, findings 27, combined gated GM decisions looked at before the token is stored',
    guards: ['I11'],
    async play(simulator) {
      await released(simulator);
      const late = await deliverUntil(simulator, ({ message }) => 'step' in message && message.step === 'ask');
      await late.until(
        ({ port, method, about }) => port === 'table' && method === 'query' && about.includes('DECISION#'),
      );
      await late.step();
      const run = newest(simulator) as Run;
      simulator.harness.clock.advance(pastClaim);
      await approveByDigest(simulator, run);
      await deliverDue(simulator);
      await late.run();
      await simulator.runUntilIdle();
      const { open } = simulator.harness.states;
      if (own(simulator, run).phase === 'done' && open.size > 0)
        throw new Error(`I11: the run has ended, but ${open.size} executions are still waiting`);
    },
  },
  {
    id: 'crash-after-decision',
    name: 'a step records a decision and crashes before waking the run, and the click is retried',
    source: 'm4-approval 4-b, findings 27',
    guards: ['I11'],
    async play(simulator) {
      const run = await awaitingApproval(simulator);
      await simulator.click(approve);
      const deciding = await runUntilCall(simulator, 'table.write DECISION#');
      await deciding.step('after');
      await simulator.runUntilIdle();
      if (own(simulator, run).phase !== 'done')
        throw new Error(`I11: the run was approved, but is stuck in ${own(simulator, run).phase}`);
    },
  },
  {
    id: 'same-plan-requested-again',
    name: 'a request expires before its approval is processed, and the same plan is requested again',
    source: 'm4-approval 4-c, findings 28, combined gated GM decision keyed by digest and person only',
    guards: ['I7'],
    async play(simulator) {
      const run = await awaitingApproval(simulator);
      await simulator.click(approve);
      const deciding = await runUntilCall(simulator, 'table.write DECISION#');
      await deciding.step();
      crashWithoutRedelivery(simulator, deciding);
      simulator.harness.clock.set(Number(run.approval.request?.expiresAt) + 1000);
      await simulator.runUntilIdle();
      if (own(simulator, run).outcome !== 'expired')
        throw new Error(`I7: the request expired, but its run ended ${own(simulator, run).outcome}`);
      await pushed(simulator, 'two', next);
      await simulator.runUntilIdle();
      const again = newest(simulator) as Run;
      if (again.approval.request?.digest !== run.approval.request?.digest)
        throw new Error('invalid setup: the same plan produced a different digest');
      if (again.phase !== 'awaiting')
        throw new Error(`I7: the new request has no decision, but its run is ${again.outcome ?? again.phase}`);
      await approveAll(simulator);
      if (own(simulator, again).outcome !== 'complete')
        throw new Error(`I11: the new request was approved, but its run ended ${own(simulator, again).outcome}`);
    },
  },
  {
    id: 'new-request-undecided',
    name: 'an approved plan goes stale, and the new request has no decision',
    source: 'combined gated GM decision keyed by run only',
    guards: ['I7'],
    async play(simulator) {
      const run = await awaitingApproval(simulator);
      simulator.harness.provider.remove('b');
      await simulator.click(approve);
      await simulator.runUntilIdle();
      if (own(simulator, run).phase !== 'awaiting')
        throw new Error(`I7: the second request has no decision, but its run is ${own(simulator, run).phase}`);
      await approveAll(simulator);
      mustHave(simulator, run, { stops: 1, questions: 2 });
    },
  },
  {
    id: 'crash-after-stale-record',
    name: 'the approval check records a stale plan and crashes',
    source: 'm4-approval 4-d, findings 29, combined gated GM stale entry under a fresh id',
    guards: ['I12'],
    async play(simulator) {
      const { run } = await crashAfterStaleRecord(simulator);
      await simulator.runUntilIdle();
      await approveAll(simulator);
      mustHave(simulator, run, { stops: 1, questions: 2 });
    },
  },
  {
    id: 'two-lines-stale',
    name: 'two lines detect a stale plan at the same time',
    source: 'm4-approval 4-d2, findings 29',
    guards: ['I12'],
    async play(simulator) {
      const run = await awaitingApproval(simulator);
      await simulator.click(approve);
      const first = await deliverUntil(simulator, line('b'));
      for (const name of ['b', 'c']) simulator.harness.provider.remove(name);
      const second = await simulator.take(line('c'));
      for (const worker of [first, second]) await worker.until('table.write "sk":"STALE#');
      await first.run();
      await second.run();
      await simulator.runUntilIdle();
      await approveAll(simulator);
      mustHave(simulator, run, { stops: 1, questions: 2 });
    },
  },
  {
    id: 'plan-stale-then-reverted',
    name: 'the approval check records a stale plan and crashes, and the change is reverted',
    source: 'm4-approval 4-e, findings 30',
    guards: ['I12'],
    async play(simulator) {
      const { run, version } = await crashAfterStaleRecord(simulator);
      await setVersion(simulator, version);
      await simulator.runUntilIdle();
      await approveAll(simulator);
      mustHave(simulator, run, { stops: 1, questions: 2 });
    },
  },
  {
    id: 'line-stale-then-reverted',
    name: 'a line records a stale plan and crashes, and the change is reverted',
    source: 'm4-approval 4-e, findings 30, combined gated GM stale entry not looked at',
    guards: ['I12'],
    async play(simulator) {
      const run = await awaitingApproval(simulator);
      await simulator.click(approve);
      const worker = await deliverUntil(simulator, line('b'));
      simulator.harness.provider.edit('b', 'by hand');
      await worker.until('table.write "sk":"STALE#');
      await worker.step('after');
      simulator.harness.provider.edit('b', '1');
      await simulator.runUntilIdle();
      if (simulator.harness.provider.find('b')?.value === '2')
        throw new Error('I12: a stale line was applied under the old approval');
      await approveAll(simulator);
      mustHave(simulator, run, { stops: 1, questions: 2 });
    },
  },
  {
    id: 'crash-after-approved-write',
    name: 'a line makes an approved write and crashes before recording it',
    source: 'm4-approval 4-f, findings 31, combined gated GM effects equal instead of among',
    guards: ['I12'],
    async play(simulator) {
      const run = await awaitingApproval(simulator);
      await simulator.click(approve);
      const worker = await deliverUntil(simulator, line('a'));
      await worker.until(posts('a'));
      await worker.step('after');
      await simulator.runUntilIdle();
      mustHave(simulator, run, { stops: 0, questions: 1 });
    },
  },
  {
    id: 'failure-after-stale',
    name: 'one line is refused after another has found the plan stale',
    source: 'findings 34, combined gated GM stale wins over a failed line',
    guards: ['I2', 'I12'],
    async play(simulator) {
      const run = await awaitingApproval(simulator);
      simulator.harness.provider.faults.fail(({ method, name }) => method === 'PATCH' && name === 'c', refused);
      await simulator.click(approve);
      const failing = await deliverUntil(simulator, line('c'));
      await failing.until(({ port, about }) => port === 'provider' && about.includes('"method":"PATCH"'));
      await (await simulator.take(line('a'))).run();
      simulator.harness.provider.remove('b');
      const stale = await simulator.take(line('b'));
      await stale.until(writes('STALE#1'));
      await stale.run();
      await failing.run();
      await simulator.runUntilIdle();
      if (own(simulator, run).outcome !== 'failed')
        throw new Error(
          `I12: a line was refused, and the run is ${own(simulator, run).outcome ?? own(simulator, run).phase}`,
        );
      if (thingsAt(simulator.harness).includes('a')) throw new Error('I2: a remains after the rollback');
      if (counted(simulator, run, 'QUESTION#') > 1)
        throw new Error('I12: approval was requested again after a line failed');
    },
  },
];
