/** The actions available to each actor. */

import { submitDecision } from '../../../shared/approvals/decisions/submit-decision.ts';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import { cancelRun } from '../../../shared/lifecycle/control/cancel.ts';
import type { Decision } from '../../../shared/model/approval/decision.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { Item } from '../../../shared/ports/table.ts';
import type { ApprovalRequest } from '../../../shared/store/approvals/approval-request.ts';
import { recordDecision, withdrawDecision } from '../../../shared/store/approvals/decision.ts';
import { freeze } from '../../../shared/store/freezes/freeze.ts';
import { grantLease, releaseLease } from '../../../shared/store/lease/lease.ts';
import { queueStep } from '../../../shared/store/runs/phase.ts';
import { throughAws } from '../../support/harness/approvals.ts';
import { repository } from '../../support/harness/harness.ts';
import { storedRun } from '../../support/harness/stored-run.ts';
import type { Queued } from '../../support/ports/memory-queues.ts';
import type { Move } from './move.ts';
import type { Budget } from './settings.ts';
import { deliver, type ModelState, type ObservedDecision, push, runOfCommit, scope } from './state.ts';
import { windowMoves } from './windows.ts';

const itemsOf = ({ harness }: ModelState): readonly Item[] => harness.memory.each();
const runsIn = (stage: ModelState): Run[] =>
  itemsOf(stage).flatMap((item) => (item['item'] === 'run' ? [storedRun(item)] : []));
const questionsIn = (stage: ModelState): (ApprovalRequest & { pk: string })[] =>
  itemsOf(stage).flatMap((item) =>
    item.sk.startsWith('QUESTION#') ? [item as unknown as ApprovalRequest & { pk: string }] : [],
  );

/** The moves available in this state. The explorer adds crashes and stalls. */
export function movesFrom(stage: ModelState, left: Budget): Move[] {
  const all = [
    ...deliveries(stage),
    ...answers(stage),
    ...edits(stage),
    ...records(stage),
    ...commits(stage),
    ...deployments(stage),
    ...cancels(stage),
    ...freezes(stage),
    ...windowMoves(stage),
    ...passing(stage),
  ];
  return all.filter(({ costs }) => costs === undefined || left[costs] > 0);
}

/** One normal and one duplicate delivery for each distinct due message. */
function deliveries({ harness }: ModelState): Move[] {
  const now = harness.clock.now() + 500;
  const seen = new Set<string>();
  return harness.queues.waiting().flatMap((message, at): Move[] => {
    if (message.at > now) return [];
    const text = JSON.stringify(message.message);
    if (seen.has(text)) return [];
    seen.add(text);
    const says = sayMessage(message);
    return [
      { actor: 'queue', says: `delivers ${says}`, delivers: message, make: (stage) => deliver(stage, take(stage, at)) },
      {
        actor: 'queue',
        says: `delivers ${says}, and keeps it`,
        costs: 'twice',
        make: (stage) => deliver(stage, message),
      },
    ];
  });
}

function take({ harness }: ModelState, at: number): Queued {
  const message = harness.queues.waiting()[at] as Queued;
  if (message.at > harness.clock.now()) harness.clock.set(message.at);
  const due = harness.queues.waiting().filter((one) => one.at <= harness.clock.now());
  return harness.queues.takeAt(due.indexOf(message)) as Queued;
}

function sayMessage({ queue, message }: Queued): string {
  const named = message as { run?: string; step?: string; line?: string; phase?: string; round?: number };
  const run = named.run === runOfCommit('two') ? 'two' : 'one';
  return queue === 'lines'
    ? `line ${named.line} of ${run}, ${named.phase} ${named.round}`
    : `${named.step ?? 'a step'} of ${run}`;
}

/** Decisions on open requests, and late decisions on closed ones. */
function answers(stage: ModelState): Move[] {
  const runs = new Map(runsIn(stage).map((run) => [run.id, run]));
  return questionsIn(stage).flatMap((question) => {
    const run = runs.get(question.run) as Run;
    return ['ann', 'bob', 'mona'].flatMap((person) =>
      (['approve', 'reject'] as const).flatMap((verdict) => answer(stage, run, question, person, verdict)),
    );
  });
}

function answer(
  stage: ModelState,
  run: Run,
  question: ApprovalRequest,
  person: string,
  verdict: ObservedDecision['verdict'],
): Move[] {
  const { q, digest } = question;
  if (person === 'mona' && (verdict === 'reject' || question.state !== 'open')) return [];
  const mine = (one: ObservedDecision): boolean =>
    one.run === run.id && one.q === q && one.digest === digest && one.person === person;
  const before = stage.past.said.filter(mine);
  if (before.some((one) => one.verdict === 'reject' || one.verdict === verdict)) return [];
  const which = `question ${q} of ${run.id === runOfCommit('two') ? 'two' : 'one'}${question.state === 'open' ? '' : ', which is closed'}`;
  const by = throughAws(person);
  /** Tracks an accepted decision, and whether it came before the approval check. */
  const say = async (where: ModelState, answering: () => Promise<Decision>): Promise<void> => {
    const now = storedRun(where.harness.memory.peek(`RUN#${run.id}`, 'META'));
    const inTime = now.approval.consumed?.q !== q && now.phase !== 'done';
    if ((await answering()).verdict !== verdict) return;
    where.past = {
      ...where.past,
      said: [...where.past.said.filter((one) => !mine(one)), { run: run.id, q, digest, person, verdict, inTime }],
    };
  };
  const whole: Move = {
    actor: person,
    says: `${verdict}s ${which}`,
    costs: 'answers',
    make: (where) =>
      say(where, () => submitDecision(where.harness.world(), run, { q, digest }, { verdict, person: by })),
  };
  const cut: Move = {
    actor: person,
    says: `${verdict}s ${which}, and crashes before the run is woken`,
    costs: 'deaths',
    make: (where) =>
      say(where, () =>
        recordDecision(
          where.harness.world(),
          { run: run.id, q, digest },
          { verdict, person: by, at: new Date(where.harness.clock.now()).toISOString() },
        ),
      ),
  };
  const back: Move = {
    actor: person,
    says: `takes back the answer to ${which}`,
    costs: 'withdrawals',
    async make(where) {
      const at = new Date(where.harness.clock.now()).toISOString();
      if ((await withdrawDecision(where.harness.world(), { run: run.id, q, digest }, by, at)) !== 'withdrawn') return;
      where.past = { ...where.past, said: where.past.said.filter((one) => !mine(one)) };
      await queueStep(where.harness.world(), run);
    },
  };
  const more = person === 'ann' ? [cut] : [];
  return before.length > 0 && verdict === 'reject' ? [whole, back, ...more] : [whole, ...more];
}

/** Cancels an unfinished run. */
const cancels = (stage: ModelState): Move[] =>
  runsIn(stage)
    .filter(({ phase, progress }) => phase !== 'done' && progress.stopping === undefined)
    .map((run) => ({
      actor: 'olga',
      says: `cancels ${run.id === runOfCommit('two') ? 'two' : 'one'}`,
      costs: 'cancels',
      make: (where) => cancelRun(where.harness.world(), run, { name: 'olga' }).then(() => undefined, refused),
    }));

const hasStartedApplying = ({ phase, approval }: Run): boolean =>
  approval.consumed?.begun === true || !['guarding', 'preparing', 'planning'].includes(phase);

const freezes = ({ past }: ModelState): Move[] =>
  past.frozen
    ? []
    : [
        {
          actor: 'olga',
          says: 'freezes production',
          costs: 'freezes',
          async make(where) {
            const frozen = runsIn(where).flatMap((run) =>
              run.approval.consumed && hasStartedApplying(run) ? [`${run.id} ${run.approval.consumed.q}`] : [],
            );
            where.past = { ...where.past, frozen };
            const word = {
              by: { name: 'olga', through: 'github' as const },
              start: 'freeze',
              at: new Date(where.harness.clock.now()).toISOString(),
            };
            await freeze(where.harness.world(), repository.id, 'production', word, '20d', 'it is late');
          },
        },
      ];

/** Ignores refusals because the run has ended or is ending. */
function refused(error: unknown): void {
  if (!(error instanceof LockkeeperError)) throw error;
}

function edits({ harness }: ModelState): Move[] {
  const y = harness.provider.find('y');
  if (!y) return [];
  return [
    {
      actor: 'console',
      says: 'writes over y by hand',
      costs: 'edits',
      async make(stage) {
        stage.harness.provider.edit('y', 'by hand');
        stage.past = { ...stage.past, moved: true };
      },
    },
    {
      actor: 'console',
      says: 'removes y',
      costs: 'edits',
      async make(stage) {
        stage.harness.provider.remove('y');
        stage.past = { ...stage.past, moved: true };
      },
    },
    {
      actor: 'provider',
      says: 'takes nothing about x any more',
      costs: 'refusals',
      async make(stage) {
        stage.past = { ...stage.past, refusing: true };
      },
    },
  ];
}

/** A ledger write by another run. Possible only while the lease is free. */
function records({ harness }: ModelState): Move[] {
  const lease = harness.memory.peek(`SCOPE#${scope}`, 'LEASE');
  const live = lease !== undefined && lease['released'] !== true && Number(lease['expiresAt']) >= harness.clock.now();
  const line = harness.memory.peek(`SCOPE#${scope}`, 'LEDGER#b');
  if (live || !line) return [];
  return [
    {
      actor: 'another writer',
      says: 'writes down something about line b',
      costs: 'records',
      async make(stage) {
        const world = stage.harness.world();
        const grant = await grantLease(world, scope, 'another');
        if (!grant.granted) throw new Error('the lease was free');
        const set = { version: world.ids.fresh(), fence: grant.lease.fence, lastRun: 'another' };
        await stage.harness.memory.table.write({ pk: line.pk, sk: line.sk }, { set }, { is: 'always' });
        await releaseLease(world, scope, 'another');
        stage.past = { ...stage.past, moved: true };
      },
    },
  ];
}

function commits(stage: ModelState): Move[] {
  if (runsIn(stage).some(({ id }) => id === runOfCommit('two'))) return [];
  const later = async (where: ModelState, commit: string): Promise<void> => {
    where.harness.clock.advance(1);
    await push(where, 'two', commit);
  };
  return [
    { actor: 'author', says: 'pushes a newer commit', costs: 'commits', make: (where) => later(where, 'two') },
    { actor: 'author', says: 'starts the same commit again', costs: 'again', make: (where) => later(where, 'one') },
  ];
}

/** Completes commit one's deployment, whether or not a line is waiting yet. */
const deployments = ({ past }: ModelState): Move[] =>
  past.deployed
    ? []
    : [
        {
          actor: 'platform',
          says: 'has deployed commit one, and says so',
          costs: 'deployments',
          async make(stage) {
            await stage.harness.deployed('one', 'success');
            stage.past = { ...stage.past, deployed: true };
          },
        },
      ];

/** When the approval request or a waiting run's approval expires. */
const endOfTime = (stage: ModelState): number =>
  Math.max(
    0,
    ...stage.harness.states.waiting().map(({ until }) => until),
    ...runsIn(stage).flatMap(({ phase, approval }) =>
      phase === 'waiting' && approval.consumed ? [approval.consumed.expiresAt] : [],
    ),
  );

function passing(here: ModelState): Move[] {
  const expiry = endOfTime(here);
  return [
    {
      actor: 'time',
      says: 'a minute passes',
      costs: 'minutes',
      make: async (stage) => stage.harness.clock.advance(61_000),
    },
    { actor: 'schedule', says: 'the sweep looks', costs: 'sweeps', make: (stage) => stage.harness.sweepOnce() },
    {
      actor: 'time',
      says: 'an approval request expires',
      costs: 'days',
      async make(stage) {
        const waited = runsIn(stage).flatMap(({ id, phase, approval }) =>
          phase === 'waiting' && approval.consumed ? [`${id} ${approval.consumed.q}`] : [],
        );
        stage.past = { ...stage.past, over: waited };
        stage.harness.clock.set(Math.max(stage.harness.clock.now(), expiry) + 1000);
        stage.harness.states.expire();
      },
    },
  ];
}
