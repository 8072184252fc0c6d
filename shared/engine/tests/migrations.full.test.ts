/** What the scenarios in test/scenarios/migrations cannot arrange, and the tests that mutants must fail. */
import { expect, test } from 'vitest';
import type { PortFault } from '../../../test/support/faults/injector.ts';
import { answer, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { commandLine, createCommandHarness, withDatabase } from '../../../test/support/harness/commands.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import { searchSize } from '../../../test/support/search-size.ts';
import type { Op } from '../../model/op/op.ts';

const plan = [
  { id: 'db', things: { db: '1' } },
  commandLine('migrate', { migrations: 'sql', env: { DATABASE: { from: 'db.id' } } }),
  commandLine('seed', { once: true, depends_on: ['migrate'] }),
];

/** Commit `two` edits the migration of commit `one`. */
function begin(more: Partial<Op> = {}) {
  const { harness, commands } = createCommandHarness({ registry: withDatabase(more) });
  for (const [commit, text] of Object.entries({ one: 'integer', two: 'numeric', three: 'numeric' }))
    harness.code.commit(commitOf(commit), 'sql/1_height.sql', text);
  const migrated = () => new Set(commands.ran().filter((text) => text.startsWith('./migrate')));
  return { harness, commands, migrated };
}

test('a database that its line keeps is not rebuilt [SEC-790] [MUT-790]', async () => {
  const { harness } = begin({ retains: () => true });
  await harness.release(7, 'one', plan);
  const { id } = await harness.release(7, 'two', plan);
  expect(await harness.statuses(id)).toEqual({ db: 'unchanged', migrate: 'blocked', seed: 'skipped' });
  expect((await harness.report(id)).lines[1]?.problem?.message).toContain('destroy: keep');
});

test('a protected environment keeps its database, and warns the approver [SEC-791] [MUT-791]', async () => {
  const { harness, migrated } = begin();
  await answer(harness, await runAwaitingApproval(harness, plan));
  harness.code.history.push(commitOf('one'), commitOf('two'));
  const run = await runAwaitingApproval(harness, plan, 'two');
  expect((await answer(harness, run)).outcome).toBe('complete');
  expect((await harness.report(run.id)).warnings).toMatchObject([{ code: 'MIGRATIONS_CHANGED' }]);
  expect(migrated().size).toBe(1);
});

test('a run that ends between the rebuild and the migration is finished without a second rebuild [MUT-792]', async () => {
  const { harness, commands } = begin();
  await harness.release(7, 'one', plan);
  commands.next = ['init-failed'];
  await harness.release(7, 'two', plan);
  const { id } = await harness.release(7, 'three', plan);
  expect(await harness.statuses(id)).toEqual({ db: 'unchanged', migrate: 'applied', seed: 'applied' });
});

test('a preview that needs approval is rebuilt after one, and not before', async () => {
  const { harness, commands, migrated } = begin();
  await harness.release(7, 'one', plan);
  const gated = [...plan, { id: 'flag', things: { flag: '1' }, environment: 'production' }];
  const run = await harness.release(7, 'two', gated);
  expect([run.phase, migrated().size]).toEqual(['awaiting', 1]);
  expect([(await answer(harness, run)).outcome, migrated().size, commands.ran().length]).toEqual(['complete', 2, 4]);
});

test.each([
  ['the preview’s own database is rebuilt', 7, 'applied'],
  ['a database that was handed over is kept', 8, 'unchanged'],
])('after the run that created it has expired, %s', async (_what, number, db) => {
  const { harness } = begin();
  const creator = await harness.release(7, 'one', plan);
  if (number !== 7) {
    await harness.release(number, 'one', plan);
    await harness.close(7, 'one');
    harness.code.commit(commitOf('same'), 'sql/1_height.sql', 'integer');
    await harness.release(number, 'same', plan);
  }
  await harness.memory.table.write({ pk: `RUN#${creator.id}`, sk: 'META' }, { delete: true }, { is: 'always' });
  const { id } = await harness.release(number, 'two', plan);
  expect(await harness.statuses(id)).toMatchObject({ db });
});

test('a second migration line downloads no further archive', async () => {
  async function downloads(lines: object[]): Promise<number> {
    const { harness } = begin();
    const { host } = harness.code;
    const archive = host.archive.bind(host);
    let calls = 0;
    host.archive = (...args) => {
      calls += 1;
      return archive(...args);
    };
    await harness.release(7, 'two', lines);
    return calls;
  }
  const second = commandLine('tenants', { migrations: 'sql', env: { DATABASE: { from: 'db.id' } } });
  expect([await downloads(plan), await downloads([...plan, second])]).toEqual([2, 2]);
});

async function beforeRebuild() {
  const self = begin();
  await self.harness.release(7, 'one', plan);
  self.harness.pull(7, 'two', plan);
  return { ...self, run: await self.harness.event('synchronize', 7, 'two') };
}

test.each<PortFault>(['before', 'after', 'lost'])(
  'one edit migrates and seeds one new database, with the fault %s at any call',
  { timeout: 600_000 },
  async (fate) => {
    const baseline = (await beforeRebuild()).harness;
    const first = baseline.fates.calls.length;
    await baseline.quiet();
    const calls = baseline.fates.calls.length - first;
    expect(calls).toBeGreaterThan(50);
    for (let at = 0; at < calls; at += searchSize({ short: 97, long: 1 })) {
      const { harness, commands, migrated, run } = await beforeRebuild();
      harness.fates.plan(at, fate);
      await harness.quiet();
      for (let times = 0; times < 4 && (await harness.run(run)).phase !== 'done'; times += 1) await harness.sweep();
      const { outcome } = await harness.release(7, 'three', plan);
      const found = [outcome, migrated().size, commands.ran().length, harness.provider.names()];
      expect(found, `${at} ${harness.fates.met()}`).toEqual(['complete', 2, 4, ['db=1']]);
    }
  },
);

test.each([
  ['two', false],
  ['reverted', true],
])('the advice to keep the files of commit %s has an exception for removed ones: %s', async (commit, isExcepted) => {
  const { harness } = begin();
  harness.code.commit(commitOf('reverted'), 'sql/2_width.sql', 'text');
  await answer(harness, await runAwaitingApproval(harness, plan));
  harness.code.history.push(commitOf('one'), commitOf(commit));
  const { warnings } = await harness.report((await runAwaitingApproval(harness, plan, commit)).id);
  expect(warnings[0]?.hint?.includes('first restore a removed file')).toBe(isExcepted);
});
