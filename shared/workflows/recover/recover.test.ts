import { describe, expect, test } from 'vitest';
import {
  commitOf,
  createHarness,
  type Harness,
  planOf,
  repository,
  scopeOf,
} from '../../../test/support/harness/harness.ts';
import type { StoredOptions } from '../../../test/support/harness/stored-request.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { things } from '../../../test/support/ports/example-op.ts';
import { step } from '../../adapters/manual/step.ts';
import { createRegistry } from '../../adapters/registry.ts';
import { confirmStep, findStep } from '../../intake/requests/confirm-line.ts';
import type { Op } from '../../model/op/op.ts';
import type { Run } from '../../model/run/run.ts';
import type { Item } from '../../ports/table.ts';
import { grantLease, readLease } from '../../store/lease/lease.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { latestKey } from '../../store/receipts/chain.ts';
import { verifyChain } from '../../store/receipts/verify-chain.ts';
import { scopePath } from '../../table/keys.ts';

const lines = [
  { id: 'a', things: { x: '1', y: '1' } },
  { id: 'b', things: { z: { from: 'a.id' } } },
];
const scope = scopeOf(7);
const path = scopePath({ repository: repository.id, plan: 'main', environment: 'preview', scope: 'pr-7' });
const at = { commit: 'one', pullRequest: 7, scope: 'pr-7', branch: 'feat-7' };

async function released(): Promise<Harness> {
  const harness = createHarness();
  await harness.release(7, 'one', lines);
  return harness;
}

async function recover(harness: Harness, options: Partial<StoredOptions> = { confirmed: true }): Promise<Run> {
  const id = await harness.command({ ...at, intent: 'recover', options: { busy: 'fail', ...options } });
  await harness.quiet();
  return harness.run(id);
}

async function recoverOf(harness: Harness, number: number): Promise<Run> {
  const where = { commit: `of ${number}`, pullRequest: number, scope: `pr-${number}`, branch: `feat-${number}` };
  const id = await harness.command({ ...where, intent: 'recover', options: { busy: 'fail', confirmed: true } });
  await harness.quiet();
  return harness.run(id);
}

const stored = (harness: Harness, test: (item: Item) => boolean): Item[] =>
  harness.memory.items().filter((item) => item.pk === `SCOPE#${scope}` && test(item));

async function lose(harness: Harness, test: (item: Item) => boolean = () => true): Promise<void> {
  for (const { pk, sk } of stored(harness, test))
    await harness.memory.table.write({ pk, sk }, { delete: true }, { is: 'always' });
}

async function damage(harness: Harness, sk: string, change: object): Promise<void> {
  await harness.memory.table.write({ pk: `SCOPE#${scope}`, sk }, { set: { ...change } }, { is: 'always' });
}

async function overwriteReceipt(harness: Harness, body: string): Promise<void> {
  const top = await harness.bucket.objects.get(latestKey(path));
  await harness.bucket.objects.put(latestKey(path), body, { ifMatch: top?.etag ?? '' });
}

const held = async (harness: Harness) =>
  (await readLedger(harness.memory.table, scope)).flatMap(({ line, entries }) =>
    entries.map(({ key }) => `${line} ${key.slice(6)}`),
  );
const does = async (harness: Harness, run: Run) =>
  (await harness.report(run.id)).recovery?.lines.map((one) => `${one.does} ${one.line}`);

describe('a recovery', () => {
  test('defaults to a dry run', async () => {
    const harness = await released();
    await lose(harness);
    const before = harness.memory.items().filter((item) => !item.pk.startsWith('RUN#'));
    const run = await recover(harness, {});
    expect(run).toMatchObject({ outcome: 'complete', kind: 'recover' });
    expect((await harness.report(run.id)).recovery).toMatchObject({
      dry: true,
      head: 'restore',
      skipped: [],
      lines: [
        { line: 'a', does: 'restore', resources: ['thing x', 'thing y'], foreign: [] },
        { line: 'b', does: 'restore', resources: ['thing z'], foreign: [] },
      ],
    });
    expect(harness.memory.items().filter((item) => !item.pk.startsWith('RUN#'))).toEqual(before);
    expect(harness.bucket.bodies(latestKey(path))).toHaveLength(1);
  });

  test('restores a lost ledger with a higher fence, so apply is a no-op and destroy removes everything (I3, I8)', async () => {
    const harness = await released();
    const fence = JSON.parse(harness.bucket.bodies(latestKey(path)).at(-1) as string).fence as number;
    await lose(harness);
    expect(await recover(harness)).toMatchObject({ outcome: 'complete' });
    expect(await held(harness)).toEqual(['a x', 'a y', 'b z']);
    expect((await readLease(harness.world(), scope))?.fence).toBe(fence + 1);
    expect(await readHead(harness.memory.table, scope)).toMatchObject({
      history: [{ sha: commitOf('one') }],
      fence: fence + 1,
    });
    expect(await verifyChain(harness.bucket.objects, path)).toMatchObject({
      links: 2,
      latest: { kind: 'recover', fence: fence + 1 },
    });
    expect(consistencyViolations(harness)).toEqual([]);
    const writes = harness.provider.writes.length;
    expect((await harness.release(7, 'one', lines)).outcome).toBe('complete');
    expect(harness.provider.writes).toHaveLength(writes);
    await harness.close(7, 'one');
    expect(harness.provider.names()).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('leaves an intact ledger alone and does not restore removed lines', async () => {
    const harness = await released();
    await harness.release(7, 'two', lines.slice(0, 1));
    const id = await harness.command({ ...at, intent: 'prune', options: { busy: 'wait', confirmed: true } });
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
    expect(await does(harness, await recover(harness, {}))).toEqual(['keep a']);
  });

  test('uses a fence above that of a run that crashed before its receipt (I9)', async () => {
    const harness = await released();
    await damage(harness, 'LEDGER#a', { fence: 41 });
    await lose(harness, ({ sk }) => sk === 'LEASE' || sk === 'LEDGER#b');
    await recover(harness);
    expect((await readLease(harness.world(), scope))?.fence).toBe(42);
  });

  test('skips and reports corrupt receipts, and repairs the chain', async () => {
    const harness = await released();
    await harness.release(7, 'two', [...lines, { id: 'c', things: { w: '1' } }]);
    await overwriteReceipt(harness, '{"format":1');
    await lose(harness);
    const run = await recover(harness);
    expect(run.outcome).toBe('complete');
    const { recovery } = await harness.report(run.id);
    expect(recovery?.skipped).toMatchObject([{ why: 'A stored receipt is not JSON.' }]);
    expect(await held(harness)).toEqual(['a x', 'a y', 'b z', 'c w']);
    expect(await verifyChain(harness.bucket.objects, path)).not.toHaveProperty('broken');
    expect((await harness.release(7, 'two', [...lines, { id: 'c', things: { w: '1' } }])).outcome).toBe('complete');
  });

  test('never goes back past a receipt of a newer format', async () => {
    const harness = await released();
    await overwriteReceipt(harness, JSON.stringify({ format: 2, run: 'newer', ledger: [] }));
    await lose(harness);
    expect(await recover(harness)).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'RECEIPT_VERSION' } },
    });
    expect(await held(harness)).toEqual([]);
  });

  test('never overwrites a readable or newer-format line', async () => {
    const harness = await released();
    const newer = { entries: [], version: 'a newer write' };
    await damage(harness, 'LEDGER#a', newer);
    await lose(harness, ({ sk }) => sk === 'LEDGER#b');
    const run = await recover(harness);
    expect(await does(harness, run)).toEqual(['keep a', 'restore b']);
    expect(await held(harness)).toEqual(['b z']);
    await damage(harness, 'LEDGER#a', { format: 2 });
    expect(await recover(harness)).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'RECEIPT_VERSION' } },
    });
  });

  test('replaces a corrupt ledger line and head', async () => {
    const harness = await released();
    await damage(harness, 'LEDGER#a', { entries: 'none' });
    await damage(harness, 'HEAD', { history: 'none' });
    const run = await recover(harness);
    expect([await does(harness, run), await held(harness)]).toEqual([
      ['restore a', 'keep b'],
      ['a x', 'a y', 'b z'],
    ]);
    expect(await readHead(harness.memory.table, scope)).toMatchObject({ history: [{ sha: commitOf('one') }] });
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('fails on a corrupt line that is in no receipt', async () => {
    const harness = await released();
    await harness.memory.table.write(
      { pk: `SCOPE#${scope}`, sk: 'LEDGER#q' },
      { put: { line: 'q', format: 1, fence: 1 } },
      { is: 'always' },
    );
    expect(await does(harness, await recover(harness, {}))).toEqual(['keep a', 'keep b', 'lost q']);
    expect(await recover(harness)).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'RECEIPT_CORRUPT', message: expect.stringContaining('LEDGER#q') } },
    });
  });

  test('reclaims resources and reports those that have a new owner (I5)', async () => {
    const harness = await released();
    await lose(harness);
    harness.code.tips.set('other', commitOf('other'));
    harness.code.commit(commitOf('other'), 'release.plan.yaml', planOf([{ id: 'mine', things: { x: '1' } }]));
    await harness.command({ commit: 'other', branch: 'other', scope: 'branch-other' });
    await harness.quiet();
    for (const run of [await recover(harness, {}), await recover(harness)]) {
      const [a] = (await harness.report(run.id)).recovery?.lines ?? [];
      expect(a).toMatchObject({
        line: 'a',
        resources: ['thing y'],
        foreign: [{ label: 'thing x', owner: expect.stringContaining('line mine of scope') }],
      });
    }
    expect(await held(harness)).toEqual(['a y', 'b z']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('keeps a destroyed scope destroyed: the tombstone is in the receipt', async () => {
    const harness = await released();
    const { id } = await harness.close(7, 'one');
    await lose(harness);
    await recover(harness);
    expect(await readHead(harness.memory.table, scope)).toMatchObject({ tombstone: { run: id } });
    await lose(harness);
    await recover(harness);
    expect(await readHead(harness.memory.table, scope)).toMatchObject({ tombstone: { run: id } });
  });

  test('preserves an ownership transfer when repeated', async () => {
    const harness = createHarness();
    harness.code.tips.set('feat-7', commitOf('zero'));
    harness.code.commit(commitOf('zero'), 'release.plan.yaml', planOf(lines));
    const branch = { commit: 'zero', branch: 'feat-7', scope: 'branch-feat-7' };
    await harness.command(branch);
    await harness.quiet();
    await harness.release(7, 'one', lines);
    for (const _time of ['first', 'second']) {
      await harness.memory.table.write(
        { pk: `SCOPE#${scopeOf('branch-feat-7')}`, sk: 'HEAD' },
        { delete: true },
        { is: 'always' },
      );
      await harness.command({ ...branch, intent: 'recover', options: { busy: 'fail', confirmed: true } });
      await harness.quiet();
    }
    expect(await readHead(harness.memory.table, scopeOf('branch-feat-7'))).toMatchObject({
      supersededBy: { scope: 'pr-7', hasReceipt: true },
    });
  });

  test('restores manual steps per scope without claiming them', async () => {
    const harness = createHarness('installation', { registry: createRegistry([things as Op, step as Op]) });
    const steps = [
      { id: 'invite', adapter: 'manual', op: 'step', title: 'Invite the bot', instructions: 'Press Invite.' },
    ];
    for (const number of [7, 8]) {
      const run = await harness.release(number, `of ${number}`, steps);
      const found = await findStep(harness.world(), scopeOf(number), 'invite');
      if ('done' in found) throw new Error('it was done before');
      const by = { name: 'kim', through: 'github' } as const;
      await confirmStep(harness.world(), scopeOf(number), found, {
        by,
        start: harness.world().ids.fresh(),
        at: new Date(harness.clock.now()).toISOString(),
      });
      await harness.quiet();
      expect(await harness.run(run.id)).toMatchObject({ outcome: 'complete' });
    }
    for (const number of [7, 8]) {
      await harness.memory.table.write(
        { pk: `SCOPE#${scopeOf(number)}`, sk: 'LEDGER#invite' },
        { delete: true },
        { is: 'always' },
      );
      const run = await recoverOf(harness, number);
      expect((await harness.report(run.id)).recovery?.lines).toMatchObject([
        { line: 'invite', does: 'restore', resources: [expect.any(String)], foreign: [] },
      ]);
      const again = await harness.release(number, `again ${number}`, steps);
      expect(await harness.statuses(again.id)).toEqual({ invite: 'unchanged' });
    }
    expect(harness.memory.items().filter(({ pk }) => pk.startsWith('CLAIM#'))).toEqual([]);
  });

  test('fails immediately while another run holds the lease', async () => {
    const harness = await released();
    await lose(harness, ({ sk }) => sk === 'LEDGER#b');
    await grantLease(harness.world(), scope, 'an active run');
    expect(await recover(harness)).toMatchObject({ outcome: 'failed', progress: { problem: { code: 'LOCK_HELD' } } });
    expect(await held(harness)).toEqual(['a x', 'a y']);
  });

  test('changes nothing without a readable receipt', async () => {
    const harness = createHarness();
    expect(await recover(harness)).toMatchObject({ outcome: 'failed', progress: { problem: { code: 'NOT_FOUND' } } });
    await harness.bucket.objects.put(latestKey(path), 'nothing of ours', { ifAbsent: true });
    expect(await recover(harness)).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'RECEIPT_CORRUPT' } },
    });
    expect(stored(harness, () => true)).toEqual([]);
  });

  test.each(['before', 'after', 'lost', 'unsent'] as const)(
    'completes after a fault at any call (%s)',
    async (fate) => {
      let step = 0;
      for (; ; step += 1) {
        const harness = await released();
        await lose(harness);
        const id = await harness.command({ ...at, intent: 'recover', options: { busy: 'fail', confirmed: true } });
        harness.fates.plan(step, fate);
        await harness.quiet();
        await harness.sweep();
        const met = harness.fates.met();
        if (met === undefined) break;
        expect([step, met, (await harness.run(id)).outcome, await held(harness)]).toEqual([
          step,
          met,
          'complete',
          ['a x', 'a y', 'b z'],
        ]);
        expect((await harness.report(id)).recovery?.lines.map((one) => one.does)).toEqual(['restore', 'restore']);
        expect(consistencyViolations(harness)).toEqual([]);
      }
      expect(step).toBeGreaterThan(25);
    },
  );
});
