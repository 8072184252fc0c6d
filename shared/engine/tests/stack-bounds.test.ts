/** Tool output is unbounded, but table items are not. */

import { expect, test } from 'vitest';
import { scopeOf } from '../../../test/support/harness/harness.ts';
import { createStackHarness, type StackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import { toolFailed } from '../../../test/support/ports/fake-stacks.ts';
import type { ToolOutcome, ToolWork } from '../../model/iac/tool-work.ts';
import { stackEntriesIn } from '../../model/kinds/stack.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { summarizeAbandonedJob } from '../../store/tool-jobs/stop-recorded-jobs.ts';

/** DynamoDB's item size limit. */
const largestItem = 400 * 1024;

const state = { lineage: 'one', serial: 3 };

const thingsOf = (count: number) =>
  Array.from({ length: count }, (_, at) => `module.network.thing.of_which_there_are_many[${at}]`);

const changesOf = (addresses: readonly string[]) =>
  addresses.map((address) => ({ address, type: 'thing', actions: ['create' as const], paths: [] }));

const applied = (addresses: readonly string[], changed = addresses): object => ({
  did: 'applied',
  changes: changesOf(changed),
  differs: [],
  outputs: {},
  resources: addresses,
  state,
});

/** A plan for an empty stack. */
const planOf = (addresses: readonly string[]) => ({
  changes: changesOf(addresses),
  drift: [],
  outputs: {},
  version: '1.11.4',
});

/** Runs a commit with the given tool outcomes. */
async function answered(self: StackHarness, commit: string, ...answers: readonly object[]) {
  const left = [...answers];
  self.instead = (work: ToolWork): ToolOutcome | undefined => {
    const next = work.do === 'plan' ? undefined : left.shift();
    return next && ({ format: 1, toolOutput: '', ...next } as ToolOutcome);
  };
  return self.harness.release(7, commit, [stackLine('net', { a: '1' })]);
}

const largestOf = ({ harness }: StackHarness): number =>
  Math.max(...harness.memory.items().map((item) => Buffer.byteLength(JSON.stringify(item))));

const ledgerOf = ({ harness }: StackHarness) => readLedgerLine(harness.memory.table, scopeOf(7), 'net');

test('the receipt lists an apply that is too large for the item (I11)', async () => {
  const self = createStackHarness();
  const run = await answered(self, 'one', applied(thingsOf(3000)));
  expect(await self.harness.statuses(run.id)).toEqual({ net: 'applied' });
  expect(largestOf(self)).toBeLessThan(largestItem);
  const [line] = (await self.harness.report(run.id)).lines;
  expect(line?.changes).toHaveLength(3000);
  expect(line?.notes).toBeUndefined();
});

test('a large interrupted apply is still destroyed with its scope (I3)', async () => {
  const self = createStackHarness();
  const all = thingsOf(300);
  await answered(
    self,
    'one',
    toolFailed('apply-failed', { done: all.slice(0, 250), notDone: all.slice(250), state, planned: planOf(all) }),
  );
  expect(largestOf(self)).toBeLessThan(largestItem);
  await answered(self, 'two', applied(all, all.slice(250)));
  expect((await ledgerOf(self))?.entries[0]).toMatchObject({ createdBy: 'lockkeeper' });
});

test('very long addresses can be recorded by the run or the next lease holder (P9)', async () => {
  const self = createStackHarness();
  const long = Array.from({ length: 200 }, (_, at) => `thing.a["${'x'.repeat(4000)}${at}"]`);
  const failure = {
    format: 1,
    toolOutput: '',
    ...toolFailed('apply-failed', { done: long, notDone: long, state }),
  } as const;
  const run = await answered(self, 'one', failure);
  expect(await self.harness.statuses(run.id)).toEqual({ net: 'failed' });
  expect(largestOf(self)).toBeLessThan(largestItem);
  const record = {
    token: 't',
    purpose: 'apply',
    run: 'r',
    round: 1,
    phase: 'applying',
    started: 0,
    deadline: 1,
  } as const;
  expect(JSON.stringify(summarizeAbandonedJob(record, { outcome: failure }, 2)).length).toBeLessThan(largestItem / 4);
});

test('a secret in an address is not stored, and the resource still counts as ours (I1)', async () => {
  const self = createStackHarness();
  self.harness.secrets.set('K', 'CANARY-address');
  const address = 'thing.a["CANARY-address"]';
  const lines = [stackLine('net', { a: { secret: 'env://K' } })];
  const answers = [
    toolFailed('apply-failed', { done: [address], notDone: [], state, planned: planOf([address]) }),
    applied([address], []),
  ];
  self.instead = () => ({ format: 1, toolOutput: '', ...answers.shift() }) as ToolOutcome;
  await self.harness.release(7, 'one', lines);
  expect(stackEntriesIn(await ledgerOf(self))[0]?.record.made).toEqual(['thing.a["[REDACTED]"]']);
  await self.harness.release(7, 'two', lines);
  expect((await ledgerOf(self))?.entries[0]).toMatchObject({ createdBy: 'lockkeeper' });
  expect(JSON.stringify(self.harness.memory.items())).not.toContain('CANARY');
});

test('an oversized output fails its line after the apply is recorded (I11)', async () => {
  const self = createStackHarness();
  self.instead = () =>
    ({
      format: 1,
      toolOutput: '',
      ...applied(['thing.a']),
      outputs: { a: { value: 'x'.repeat(500_000), sensitive: false } },
    }) as unknown as ToolOutcome;
  const run = await self.harness.release(7, 'one', [stackLine('net', { a: '1' }, { outputs: ['a'] })]);
  expect((await self.harness.report(run.id)).lines).toMatchObject([
    { id: 'net', status: 'failed', problem: { code: 'PARAM_INVALID' } },
  ]);
  expect(stackEntriesIn(await ledgerOf(self))[0]?.record).toMatchObject({ state });
  expect(largestOf(self)).toBeLessThan(largestItem);
});
