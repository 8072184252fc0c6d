import { expect } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { mayFail, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { commitOf, type Harness, planOf, repository, scopeOf } from '../../../test/support/harness/harness.ts';
import { commitToChain } from '../../../test/support/harness/promotion.ts';
import { policyFor, requestRollback, setting } from '../../../test/support/harness/rollbacks.ts';
import { readActiveHolds } from '../../store/holds/holds.ts';
import { liveCommitsOf, readHead } from '../../store/ledger/head.ts';

const plan = (n: number) => [
  setting('db', n),
  setting('limit', n),
  setting('app', `${n} \${lines.db.token}`, { depends_on: ['limit'] }),
];

let rollback = '';

async function releaseTwice(harness: Harness): Promise<void> {
  for (const n of [1, 2]) {
    commitToChain(
      harness,
      `${n}`,
      policyFor('production'),
      planOf([...plan(n), ...(n > 1 ? [setting('new', n)] : [])]),
    );
    const id = await harness.push(`${n}`);
    await harness.quiet();
    await answer(harness, await harness.run(id));
  }
  rollback = await requestRollback(harness, { exclude: ['db'] });
}

const holds = ({ memory }: Harness) =>
  readActiveHolds(memory.table, { repository: repository.id, plan: 'main', environment: 'production' });

/** Delivers the first message twice, as SQS may. */
async function ask(harness: Harness): Promise<string | undefined> {
  const [message] = harness.queues.waiting();
  await harness.quiet();
  if (message) await harness.deliver(message);
  await harness.sweep();
  expect(await holds(harness)).toHaveLength(1);
  if (mayFail(harness)) return undefined;
  expect((await harness.run(rollback)).phase).toBe('awaiting');
  return rollback;
}

async function approve(harness: Harness, id: string): Promise<void> {
  await answer(harness, await harness.run(id));
  await runUntilIdle(harness);
  if (mayFail(harness) && (await harness.run(id)).outcome === 'failed') {
    const again = await requestRollback(harness, { exclude: ['db'] });
    await harness.quiet();
    if ((await harness.run(again)).phase === 'awaiting') await answer(harness, await harness.run(again));
  }
  expect(harness.provider.names()).toEqual(['app=1 token-of-id-1', 'db=2', 'limit=1', 'new=2']);
  expect(await holds(harness)).toHaveLength(1);
  const live = liveCommitsOf(await readHead(harness.memory.table, scopeOf('main', 'production')));
  expect([live?.commit, live?.lines]).toEqual([commitOf('1'), { db: commitOf('2'), new: commitOf('2') }]);
}

sweepFaults(
  'holds once and records its live commits, wherever one fault falls',
  { 'a rollback': [ask, approve] },
  { first: releaseTwice },
);
