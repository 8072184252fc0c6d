import { describe, expect, test } from 'vitest';
import { answer, putPolicy } from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import type { Run } from '../../model/run/run.ts';

const policy = (isProtected: boolean) =>
  JSON.stringify({ version: 1, environments: { staging: { protected: isProtected } } });
const broken = '{ "version": 1, "environments": { "staging": { "protected": "yes" } } }';
const writing = (environment: string) => [
  { id: 'a', things: { x: '1' } },
  { id: 'b', things: { y: '2' }, environment },
];

/** Releases a pull request to `preview`, approving it if required. */
async function released(harness: Harness, changes: readonly object[]): Promise<Run> {
  const run = await harness.release(7, 'one', changes);
  const ended = run.phase === 'awaiting' ? await answer(harness, run) : run;
  expect(ended.outcome).toBe('complete');
  harness.clock.advance(1000);
  return run;
}

describe('a destroy requires approval (I7)', () => {
  test('for a whole preview if one line changes a protected environment', async () => {
    const harness = createHarness();
    putPolicy(harness, policy(true));
    expect((await released(harness, writing('staging'))).settings.gated).toBe(true);
    const run = await harness.close(7, 'one');
    expect(run).toMatchObject({ phase: 'awaiting', kind: 'destroy', settings: { protects: ['staging'] } });
    expect(await harness.statuses(run.id)).toEqual({ a: 'delete', b: 'delete' });
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
    expect(await answer(harness, run)).toMatchObject({ outcome: 'complete' });
    expect(harness.provider.names()).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('in a protected environment', async () => {
    const harness = createHarness();
    putPolicy(harness, policy(true));
    harness.pull(7, 'one', writing('preview'), { environments: ['preview', 'staging'] });
    const ids = { commit: 'one', environment: 'staging', scope: 'main' };
    const id = await harness.command(ids);
    await harness.quiet();
    await answer(harness, await harness.run(id));
    const destroy = await harness.command({ ...ids, intent: 'destroy' });
    await harness.quiet();
    const asked = await harness.run(destroy);
    expect(asked).toMatchObject({ phase: 'awaiting', kind: 'destroy', settings: { protects: ['staging'] } });
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
    expect(await answer(harness, asked, 'reject')).toMatchObject({ outcome: 'rejected' });
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
  });

  test('once requested, even if protection is removed, while a new destroy does not', async () => {
    const harness = createHarness();
    putPolicy(harness, policy(true));
    await released(harness, writing('staging'));
    const run = await harness.close(7, 'one');
    putPolicy(harness, policy(false));
    await harness.sweep(16);
    expect(await harness.run(run.id)).toMatchObject({ phase: 'awaiting' });
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
    harness.clock.advance(1000);
    expect(await harness.close(7, 'one')).toMatchObject({ outcome: 'complete' });
    expect((await harness.run(run.id)).outcome).toBe('superseded');
    expect(harness.provider.names()).toEqual([]);
  });
});

describe('resources stay protected after their line moves to another environment (I7)', () => {
  const inProduction = [{ id: 'a', things: { x: '1' }, environment: 'production' }];
  const elsewhere = { id: 'a', things: { y: '2' } };

  test.each([
    ['at another environment', [{ ...elsewhere, environment: 'preview' }]],
    ['at none of its own', [elsewhere]],
    ['elsewhere under another name', [{ id: 'b', things: { x: '1', y: '2' }, environment: 'preview' }]],
  ])('%s', async (_where, second) => {
    const harness = createHarness();
    await released(harness, inProduction);
    expect((await harness.release(7, 'two', second)).outcome).toBe('complete');
    harness.clock.advance(1000);
    expect((await harness.release(7, 'three', second)).outcome).toBe('complete');
    expect(await harness.close(7, 'three')).toMatchObject({
      phase: 'awaiting',
      settings: { protects: ['production'] },
    });
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
  });

  test.each([
    ['the same line', [elsewhere]],
    ['another name of the line', [{ id: 'b', things: { x: '1', y: '2' } }]],
  ])('with an invalid policy: %s', async (_which, second) => {
    const harness = createHarness();
    putPolicy(harness, policy(true));
    await released(harness, [{ id: 'a', things: { x: '1' }, environment: 'staging' }]);
    expect((await harness.release(7, 'two', second)).outcome).toBe('complete');
    putPolicy(harness, broken);
    expect(await harness.close(7, 'two')).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'ENV_NOT_APPROVED' } },
    });
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
  });

  test('an older ledger that records only the latest environment is readable', async () => {
    const harness = createHarness();
    await released(harness, inProduction);
    const held = harness.memory.items().find((item) => item.sk === 'LEDGER#a');
    expect(held).toMatchObject({ writes: 'production' });
    expect(held).not.toHaveProperty('wrote');
    await harness.release(7, 'two', [elsewhere]);
    expect(harness.memory.items().find((item) => item.sk === 'LEDGER#a')).toMatchObject({ wrote: ['production'] });
  });

  test('a resource that was never created there adds no protection (I8)', async () => {
    const harness = createHarness();
    const begun = {
      line: 'a',
      adapter: 'example',
      op: 'things',
      needs: [],
      entries: [],
      writes: 'production',
      wrote: ['staging'],
      protected: true,
    };
    const item = { ...begun, format: 1, version: 'of a run that died', fence: 0, lastRun: 'one' };
    await harness.memory.table.write(
      { pk: `SCOPE#${repository.id}#main#preview#pr-7`, sk: 'LEDGER#a' },
      { put: item },
      { is: 'always' },
    );
    await released(harness, [{ ...elsewhere, environment: 'preview' }]);
    expect(harness.memory.items().find((item) => item.sk === 'LEDGER#a')).toMatchObject({
      writes: 'preview',
      wrote: [],
      protected: false,
    });
    expect((await harness.close(7, 'one')).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual([]);
  });
});

describe('a destroy with an invalid policy', () => {
  test('removes resources that were unprotected when created (I8)', async () => {
    const harness = createHarness();
    putPolicy(harness, policy(true));
    await released(harness, writing('preview'));
    putPolicy(harness, broken);
    expect((await harness.close(7, 'one')).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual([]);
  });

  test('keeps protected resources until a valid policy allows removal (I7) [SEC-10]', async () => {
    const harness = createHarness();
    putPolicy(harness, policy(true));
    await released(harness, writing('staging'));
    putPolicy(harness, broken);
    const run = await harness.close(7, 'one');
    expect(run).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'ENV_NOT_APPROVED', message: expect.stringContaining('lockkeeper.yaml') } },
    });
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
    putPolicy(harness, policy(false));
    await harness.sweep(16);
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });

  test('uses the protection recorded by the last apply', async () => {
    const harness = createHarness();
    putPolicy(harness, policy(true));
    await released(harness, writing('staging'));
    putPolicy(harness, policy(false));
    expect((await released(harness, writing('staging'))).settings.gated).toBeUndefined();
    putPolicy(harness, broken);
    expect((await harness.close(7, 'one')).outcome).toBe('complete');
  });

  test('never removes production resources', async () => {
    const harness = createHarness();
    await released(harness, writing('production'));
    putPolicy(harness, broken);
    expect(await harness.close(7, 'one')).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'ENV_NOT_APPROVED' } },
    });
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
  });

  test('does not mistake a GitHub outage for an invalid policy', async () => {
    const harness = createHarness();
    await released(harness, writing('preview'));
    let asked = 0;
    harness.code.onAsk = (what) => {
      if (what === 'defaultTip' && ++asked > 1 && asked < 4) throw new Error('GitHub does not respond'); // The first call comes from the inbound event.
    };
    expect((await harness.close(7, 'one')).outcome).toBe('complete');
    expect(asked).toBe(4);
  });
});
