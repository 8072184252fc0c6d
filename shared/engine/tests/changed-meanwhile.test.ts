/** What happens when the state or the provider changes in the middle of a line. */

import { expect, test } from 'vitest';
import { answer, runAwaitingApproval, wake, writeDecision } from '../../../test/support/harness/approvals.ts';
import { deliverUntil, pass } from '../../../test/support/harness/deliver-until.ts';
import { createHarness, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { things } from '../../../test/support/ports/example-op.ts';
import { written } from '../../../test/support/ports/memory-table.ts';
import { createRegistry } from '../../adapters/registry.ts';
import { hintOf } from '../../advice/sentences.ts';
import { codedError, LockkeeperError, type Problem } from '../../errors/error.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { Op } from '../../model/op/op.ts';
import { always } from '../../ports/table.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';

const x = (value: string) => [{ id: 'a', things: { x: value } }];
const items = (harness: Harness, sk: string) => harness.memory.items((item) => item.sk === sk);
const lineOf = async (harness: Harness, id: string) => (await harness.report(id)).lines[0];

async function lose(harness: Harness, sk: string): Promise<void> {
  for (const { pk } of items(harness, sk)) await harness.memory.table.write({ pk, sk }, { delete: true }, always);
}

test('a preview does not start to use a value that its owner is changing (P10)', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', x('1'));
  let other = '';
  harness.provider.faults.before(
    ({ method }) => method === 'PATCH',
    async () => {
      harness.pull(8, 'two', x('1'));
      other = await harness.event('opened', 8, 'two');
      await pass(harness, 0);
    },
  );
  await harness.release(7, 'three', x('2'));
  expect((await lineOf(harness, other))?.problem?.code).toBe('OWNED_BY_OTHER_SCOPE');
  expect([harness.provider.names(), items(harness, 'CLAIM')[0]?.['users']]).toEqual([['x=2'], undefined]);
});

test('an owner notices a user that joins just before its write (P10)', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', x('1'));
  harness.memory.faults.before(written('CLAIM#', 'CLAIM'), () => harness.release(8, 'two', x('1')));
  const { id } = await harness.release(7, 'three', x('2'));
  expect(JSON.stringify(await lineOf(harness, id))).toContain('pr-8 (preview)');
});

test('a line that loses the race for a missing claim does not delete the resource', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', x('1'));
  await lose(harness, 'CLAIM');
  harness.memory.faults.before(written('CLAIM#', 'CLAIM'), () => harness.release(8, 'two', x('1')));
  const { id } = await harness.release(7, 'three', x('1'));
  expect(await harness.statuses(id)).toEqual({ a: 'unchanged' });
  expect(items(harness, 'CLAIM')).toMatchObject([{ scope: scopeOf(8) }]);
  await harness.close(7, 'three');
  expect(harness.provider.names()).toEqual(['x=1']);
});

test('a preview does not record or delete a resource that production takes meanwhile (I13)', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', x('1'));
  harness.provider.edit('x', '2');
  const recorded = () => items(harness, 'LEDGER#a').find(({ pk }) => pk === `SCOPE#${scopeOf(7)}`)?.['entries'];
  const before = recorded();
  const production = await runAwaitingApproval(harness, x('2'), 'two');
  harness.memory.faults.before(written('CLAIM#', 'CLAIM'), () => answer(harness, production));
  const { id } = await harness.release(7, 'two', x('2'));
  expect([await harness.statuses(id), recorded()]).toEqual([{ a: 'unchanged' }, before]);
  await harness.close(7, 'two');
  expect([harness.provider.names(), items(harness, 'CLAIM')]).toMatchObject([
    ['x=2'],
    [{ scope: scopeOf('main', 'production') }],
  ]);
});

test('a ledger line that disappears before the apply is created again, and stays protected', async () => {
  const harness = createHarness();
  const run = await runAwaitingApproval(harness, x('1'));
  await writeDecision(harness, run, 'approve');
  await wake(harness, run);
  await deliverUntil(
    harness,
    async ({ queue }) => queue === 'lines' && (await harness.lines(run.id))['a']?.phase === 'applying',
  );
  expect(items(harness, 'LEDGER#a')).toHaveLength(1);
  await lose(harness, 'LEDGER#a');
  await harness.quiet();
  expect(await readLedgerLine(harness.memory.table, scopeOf('main', 'production'), 'a')).toMatchObject({
    protected: true,
    entries: [{ key: 'thing:x', createdBy: 'lockkeeper' }],
  });
});

test('a refused update is reported even if the resource cannot be read afterwards', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', x('1'));
  const { faults, calls } = harness.provider;
  const refusal = new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'Too long.', details: { status: 400 } });
  faults.fail(({ method }) => method === 'PATCH', refusal);
  faults.fail(() => calls.at(-2)?.method === 'PATCH', codedError('PROVIDER_TIMEOUT', 'No answer.'));
  const { id } = await harness.release(7, 'two', x('2'));
  expect((await lineOf(harness, id))?.problem?.code).toBe('PROVIDER_INVALID');
  await harness.release(7, 'three', x('3'));
  expect(harness.provider.names()).toEqual(['x=3']);
});

test.each([
  ['PROVIDER_INVALID', true],
  ['PROVIDER_NOT_FOUND', false],
] as const)('a resource that never became ready fails with %s. Advice to recreate it: %s', async (code, advises) => {
  const whyNotReady = () => Promise.reject(codedError(code, 'It did not start.'));
  const harness = createHarness('installation', { registry: createRegistry([{ ...things, whyNotReady } as Op]) });
  await harness.release(7, 'one', x('1'));
  for (const { pk, sk, entries } of items(harness, 'LEDGER#a')) {
    const unready = (entries as Entry[]).map(({ cleanAt: _never, ...entry }) => entry);
    await harness.memory.table.write({ pk, sk }, { set: { entries: unready } }, always);
  }
  const line = await lineOf(harness, (await harness.release(7, 'two', x('1'))).id);
  expect(line).toMatchObject({ status: 'failed', problem: { code } });
  expect(hintOf(line?.problem as Problem).includes('resource recreate')).toBe(advises);
});
