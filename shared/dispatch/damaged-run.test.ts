/** An item is damaged while a run is open. The run ends with the item's name, and the next one works. */
import { describe, expect, test } from 'vitest';
import { damagesOf } from '../../test/support/faults/damage.ts';
import { answer, runAwaitingApproval, wake, writeDecision } from '../../test/support/harness/approvals.ts';
import { commandLine, createCommandHarness } from '../../test/support/harness/commands.ts';
import { pass } from '../../test/support/harness/deliver-until.ts';
import { createHarness, type Harness, scopeOf } from '../../test/support/harness/harness.ts';
import { always, type Item, type Key, present } from '../ports/table.ts';
import { findPendingApproval } from '../store/approvals/find-request.ts';
import { keyRecordKey } from '../store/keys/key-use.ts';
import { takeParentLock } from '../store/lease/parent-lock.ts';
import { readLedgerLine } from '../store/ledger/ledger-line.ts';
import { readOverride, writeOverride } from '../store/overrides/override.ts';
import {
  derivedUsesKey,
  headKey,
  leaseKey,
  ledgerKey,
  lineKey,
  openKey,
  overrideKey,
  parentLockKey,
  runSecretsKey,
} from '../table/keys.ts';

const minute = 60_000;
const plan = (value: string) => [
  { id: 'a', things: { a: value } },
  commandLine('app', { depends_on: ['a'], destroy: './remove', env: { NAME: value } }),
  { id: 'b', depends_on: ['app'], things: { b: value } },
];

const set = ({ memory }: Harness, { pk, sk }: Key, fields: Record<string, unknown>) =>
  memory.table.write({ pk, sk }, { set: fields }, present);
const itemAt = ({ memory }: Harness, prefix: string) => memory.items(({ sk }) => sk.startsWith(prefix))[0] as Item;
const thrown = ({ logged }: Harness) => logged.filter(({ level }) => level === 'thrown');
const namesIt = (name: string) => ({
  outcome: 'failed',
  progress: { problem: { code: 'RECEIPT_CORRUPT', message: expect.stringContaining(name) } },
});

async function recover(harness: Harness): Promise<void> {
  await harness.command({
    intent: 'recover',
    commit: 'one',
    scope: 'pr-7',
    options: { busy: 'fail', confirmed: true },
  });
  await harness.quiet();
}

/** A run whose command works until `finishTool`. */
async function working(hasReceipt = false) {
  const { harness, commands } = createCommandHarness({}, { time_limit: '3h' });
  if (hasReceipt) await harness.release(7, 'zero', plan('0'));
  const { tool } = harness.runner;
  harness.runner.tool = () => 'works';
  harness.pull(7, 'one', plan('1'));
  const id = await harness.event('synchronize', 7, 'one');
  await pass(harness, 3 * minute);
  const finishTool = (): void => {
    harness.runner.tool = tool;
  };
  return { harness, commands, id, finishTool };
}

describe('while a command runs,', () => {
  test('every damaged field of its line item ends the run at once, and a close still runs its destroy', async () => {
    const { harness, commands, id, finishTool } = await working();
    finishTool();
    const back = harness.keep();
    const unread = ['format', 'ttl', 'writeId'];
    const damages = damagesOf(itemAt(harness, 'LINE#app'), 2).filter(
      ({ path, wrong }) => wrong === null && !unread.includes(path),
    );
    expect(damages.length).toBeGreaterThan(15);
    for (const { path, item } of damages) {
      back();
      await harness.memory.table.write(lineKey(id, 'app'), { put: item }, always);
      await pass(harness, minute);
      expect(await harness.run(id), path).toMatchObject(namesIt('LINE#app'));
      expect(thrown(harness), path).toEqual([]);
      expect((await harness.close(7, 'one')).outcome, path).toBe('complete');
      expect(commands.ran().at(-1), path).toMatch(/^\.\/remove .*NAME=1/);
      expect(harness.provider.names(), path).toEqual([]);
    }
  });

  test.each([
    ['a finished line', (id: string) => lineKey(id, 'a'), { result: 7 }],
    ['a line that has not begun', (id: string) => lineKey(id, 'b'), { spec: null }],
    ['the secrets', runSecretsKey, { salt: 7 }],
  ])('damage to %s ends the run after the command, and blocks no later one', async (_what, keyOf, fields) => {
    const { harness, id, finishTool } = await working();
    await set(harness, keyOf(id), fields);
    await wake(harness, await harness.run(id));
    await pass(harness, minute);
    expect((await harness.run(id)).phase).toBe('applying');
    finishTool();
    await pass(harness, minute);
    expect(await harness.run(id)).toMatchObject(namesIt(keyOf(id).sk));
    expect((await harness.release(7, 'two', plan('2'))).outcome).toBe('complete');
  });

  test('its damaged line item ends the run after it, which says that it may have been applied', async () => {
    const { harness, id, finishTool } = await working();
    await set(harness, lineKey(id, 'app'), { spec: null });
    await pass(harness, 5 * minute);
    expect((await harness.run(id)).phase).toBe('applying');
    finishTool();
    await pass(harness, 2 * minute);
    expect(await harness.run(id)).toMatchObject(namesIt('LINE#app'));
    expect(JSON.stringify([...harness.code.checks.values()])).toContain('line app (it may have been applied)');
  });

  test('a lost line item ends the run', async () => {
    const { harness, id, finishTool } = await working();
    await harness.memory.table.write(lineKey(id, 'b'), { delete: true }, present);
    finishTool();
    await harness.sweep(1);
    expect(await harness.run(id)).toMatchObject(namesIt('LINE#b'));
  });

  test.each([{ line: null }, { after: 7 }])('a work item with %j is written again, in its order', async (fields) => {
    const { harness, id, finishTool } = await working();
    await set(harness, openKey(id, 1, 'applying', 'b'), fields);
    await pass(harness, minute);
    expect(harness.provider.names()).toEqual(['a=1']);
    finishTool();
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
  });

  test.each([
    ['lease', leaseKey(scopeOf(7)), { fence: null }, true],
    ['lease', leaseKey(scopeOf(7)), { holder: 7 }, false],
    ['LEDGER#app', ledgerKey(scopeOf(7), 'app'), { entries: 7 }, true],
  ])('a damaged %s fails the run as soon as the command has ended', async (name, key, fields, hasReceipt) => {
    const { harness, id, finishTool } = await working(hasReceipt);
    await set(harness, key, fields);
    await wake(harness, await harness.run(id));
    await pass(harness, 5 * minute);
    expect((await harness.run(id)).phase).toBe('applying');
    finishTool();
    await pass(harness, minute);
    expect(await harness.run(id)).toMatchObject(namesIt(name));
    expect(thrown(harness)).toEqual([]);

    await recover(harness);
    expect((await harness.release(7, 'two', plan('2'))).outcome).toBe('complete');
    expect((await readLedgerLine(harness.memory.table, scopeOf(7), 'app'))?.external?.ended).toBeDefined();
  });
});

test('a run that waits for a deployment fails at its next poll if a line is damaged', async () => {
  const harness = createHarness();
  const waits = [
    { id: 'a', things: { a: '1' } },
    { id: 'b', things: { b: { from: 'a.url' } } },
  ];
  const { id, phase } = await harness.release(7, 'one', waits);
  expect(phase).toBe('waiting');
  await set(harness, lineKey(id, 'b'), { spec: null });
  await harness.sweep(60);
  expect(await harness.run(id)).toMatchObject(namesIt('LINE#b'));
  expect(thrown(harness)).toEqual([]);
});

describe('a run that waits for approval', () => {
  const things = [{ id: 'a', things: { a: '1' } }];

  test.each([
    ['QUESTION#', { state: null }],
    ['QUESTION#', { expiresAt: 'soon' }],
    ['LINE#a', { result: 7 }],
  ])('fails if its %s item has %j, and applies nothing', async (prefix, fields) => {
    const harness = createHarness();
    const run = await runAwaitingApproval(harness, things);
    await set(harness, itemAt(harness, prefix), fields);
    if (prefix === 'QUESTION#')
      await expect(findPendingApproval(harness.world(), '7101', run.approval.request?.digest ?? '')).rejects.toThrow(
        prefix,
      );
    await writeDecision(harness, run, 'approve');
    await wake(harness, run);
    await pass(harness, minute);
    expect(await harness.run(run.id)).toMatchObject(namesIt(prefix));
    expect(harness.provider.names()).toEqual([]);
    expect((await answer(harness, await runAwaitingApproval(harness, things))).outcome).toBe('complete');
  });

  test('takes a new decision from a user whose first one is damaged', async () => {
    const harness = createHarness();
    const run = await runAwaitingApproval(harness, things);
    await writeDecision(harness, run, 'approve');
    await set(harness, itemAt(harness, 'DECISION#'), { at: null });
    expect((await answer(harness, run)).outcome).toBe('complete');
  });
});

describe('between runs,', () => {
  const things = (value: string) => [{ id: 'a', things: { a: value } }];

  test.each([
    ['the migration’s progress', () => derivedUsesKey, { done: 7 }],
    ['the record of keys', () => keyRecordKey, { sealing: null }],
    ['a comment’s section', (harness: Harness) => itemAt(harness, 'SECTION#'), { section: null }],
  ])('the next run replaces %s', async (_what, keyOf, fields) => {
    const harness = createHarness();
    await harness.release(7, 'one', things('1'));
    const { pk, sk } = keyOf(harness);
    await set(harness, { pk, sk }, fields);
    expect((await harness.release(7, 'two', things('2'))).outcome).toBe('complete');
    expect(harness.memory.peek(pk, sk)).not.toMatchObject(fields);
  });

  test.each([{ openRuns: 7 }, { notes: null }, { history: [null] }, { tombstone: 7 }, { settled: null }])(
    'a head with %j is named, and recovered',
    async (fields) => {
      const harness = createHarness();
      await harness.release(7, 'one', things('1'));
      await set(harness, headKey(scopeOf(7)), fields);
      expect(await harness.release(7, 'two', things('2'))).toMatchObject(namesIt('The head'));
      await recover(harness);
      expect((await harness.release(7, 'three', things('3'))).outcome).toBe('complete');
    },
  );

  test('a damaged override gives way to a new one', async () => {
    const harness = createHarness();
    const by = { name: 'kim', through: 'github' } as const;
    const confirm = (at: string) =>
      writeOverride(harness.world(), scopeOf(7), at, { kind: 'confirm', line: 'a', by, at });
    await confirm('2026-01-01T00:00:00.000Z');
    await set(harness, overrideKey(scopeOf(7), 'confirm', 'a'), { said: null });
    await confirm('2026-01-02T00:00:00.000Z');
    expect((await readOverride(harness.memory.table, scopeOf(7), 'confirm', 'a'))?.at).toBe('2026-01-02T00:00:00.000Z');
  });

  test.each([{ fence: null }, { expiresAt: 'soon' }])('a parent lock with %j can be taken', async (fields) => {
    const harness = createHarness();
    await takeParentLock(harness.world(), 'parent', 'one', harness.clock.now());
    await set(harness, parentLockKey('parent'), fields);
    harness.clock.advance(1);
    expect((await takeParentLock(harness.world(), 'parent', 'two', harness.clock.now())).holder).toBe('two');
  });
});
