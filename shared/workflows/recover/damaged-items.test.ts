/** A stored item with one field of the wrong type is named, and `recover` repairs it. */
import { expect, test } from 'vitest';
import { commitOf, createHarness, scopeOf } from '../../../test/support/harness/harness.ts';
import { fire, released, scans } from '../../../test/support/harness/scans.ts';
import { type Item, present } from '../../ports/table.ts';
import { addOpenRun, listHeads } from '../../store/ledger/head.ts';
import { damagedRuns, recentRuns } from '../../store/runs/latest-runs.ts';
import { headKey, ledgerKey, runKey } from '../../table/keys.ts';

const plan = (value: string) => [{ id: 'a', things: { [`a${value}`]: '1' } }];

test.each([[null], [['main', 'main']], [[[[]]]], [7], ['']])(
  'a head whose plan is %j stops only its own scope',
  async (wrong) => {
    const harness = createHarness();
    const { table } = harness.memory;
    await harness.release(7, 'one', plan('7'));
    const head = (await listHeads(table, '7101'))[0] as Item;
    await table.write(
      { pk: head.pk, sk: head.sk },
      { set: { address: { ...(head['address'] as object), plan: wrong } } },
      present,
    );

    expect((await listHeads(table, '7101')).map(({ address }) => address)).toEqual([head['address']]);
    expect((await harness.release(8, 'other', plan('8'))).outcome).toBe('complete');
    const stopped = await harness.release(7, 'two', plan('7'));
    expect((await harness.report(stopped.id)).problem).toMatchObject({
      code: 'RECEIPT_CORRUPT',
      message: expect.stringContaining('The head of 7101 / main / preview / pr-7 is damaged'),
    });

    await harness.command({
      intent: 'recover',
      commit: 'two',
      scope: 'pr-7',
      options: { busy: 'fail', confirmed: true },
    });
    await harness.quiet();
    expect((await harness.release(7, 'three', plan('7'))).outcome).toBe('complete');
  },
);

test('a damaged head fails the removal of a closed pull request, and no event is repeated', async () => {
  const harness = createHarness('installation');
  const { table } = harness.memory;
  await harness.release(7, 'one', plan('7'));
  await table.write(headKey(scopeOf(7)), { set: { address: { plan: null } } }, present);
  await harness.deployed('one', 'success');
  await harness.quiet();
  const pull = harness.code.pulls.get(7);
  if (pull) harness.code.pulls.set(7, { ...pull, open: false });
  await harness.event('closed', 7, 'one');
  await harness.quiet();

  const failed = (await recentRuns(table, '7101')).filter(({ outcome }) => outcome === 'failed');
  expect(failed).toMatchObject([{ kind: 'destroy' }]);
  expect((await harness.report(failed[0]?.id as string)).problem).toMatchObject({
    code: 'RECEIPT_CORRUPT',
    message: expect.stringContaining('The head of 7101 / main / preview / pr-7 is damaged'),
  });
  expect(JSON.stringify(harness.code.checks.get(`${commitOf('one')} lockkeeper / preview`))).toContain(
    'lockkeeper state recover',
  );
  expect(harness.provider.names()).toEqual(['a7=1']);
});

test('a damaged open run stops neither the sweep nor a later push, and is not woken for ever', async () => {
  const harness = createHarness();
  const { table } = harness.memory;
  const { id } = await harness.release(7, 'one', plan('7'));
  const open = { phase: 'applying', status: 'open', since: '2000-01-01T00:00:00.000Z' };
  await table.write(runKey(id), { set: { ...open, repository: null } }, present);
  await addOpenRun(harness.world(), scopeOf(7), id);

  await harness.sweep();
  expect(await table.list({ index: 'due', partition: 'open' })).toEqual([]);
  expect(await damagedRuns({ table }, '7101')).toEqual([id]);
  expect(await recentRuns(table, '7101')).toEqual([]);
  expect((await harness.release(7, 'two', plan('8'))).outcome).toBe('complete');
});

test('an item that is damaged during a run fails it at once, with its name', async () => {
  const harness = createHarness('installation');
  const { table } = harness.memory;
  await harness.release(7, 'one', plan('7'));
  harness.pull(7, 'two', plan('8'));
  const id = await harness.event('synchronize', 7, 'two');
  while (!harness.provider.names().includes('a8=1')) await harness.deliver(harness.queues.take() as never);
  await table.write(ledgerKey(scopeOf(7), 'a'), { set: { entries: 7 } }, present);
  await harness.quiet();

  expect(await harness.run(id)).toMatchObject({
    outcome: 'failed',
    progress: { problem: { code: 'RECEIPT_CORRUPT', message: expect.stringContaining('LEDGER#a') } },
  });
});

test("a damaged head fails its plan's scheduled scan with its name", async () => {
  const harness = createHarness('installation');
  await released(harness);
  await harness.memory.table.write(headKey(scopeOf('main')), { set: { version: 7 } }, present);
  await fire(harness);

  const [scan] = scans(harness);
  expect((await harness.report(scan?.id as string)).problem).toMatchObject({ code: 'RECEIPT_CORRUPT' });
  expect(harness.bucket.bodies(`runs/${scan?.id}/findings.json`).at(-1)).toContain('RECEIPT_CORRUPT');
});

test('a line that lost its entries is named, recovered and then removed', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', plan('7'));
  await harness.memory.table.write(ledgerKey(scopeOf(7), 'a'), { set: { entries: [] } }, present);
  expect((await harness.report((await harness.close(7, 'one')).id)).problem?.code).toBe('LEDGER_LOST');
  await harness.command({
    intent: 'recover',
    commit: 'one',
    scope: 'pr-7',
    options: { busy: 'fail', confirmed: true },
  });
  await harness.quiet();
  expect([(await harness.close(7, 'one')).outcome, harness.provider.names()]).toEqual(['complete', []]);
});
