import { describe, expect, test } from 'vitest';
import { disagreements } from '../../../test/support/ports/agreement.ts';
import { answer, putPolicy } from '../../../test/support/ports/people.ts';
import { openWorkbench, repository, type Workbench } from '../../../test/support/ports/workbench.ts';
import type { Run } from '../../model/run/run.ts';

const policy = (isProtected: boolean) => JSON.stringify({ version: 1, environments: { staging: { protected: isProtected } } });
const broken = '{ "version": 1, "environments": { "staging": { "protected": "yes" } } }';
const writing = (environment: string) => [
  { id: 'a', things: { x: '1' } },
  { id: 'b', things: { y: '2' }, environment },
];

/** Releases a pull request to `preview`, approving it if required. */
async function released(bench: Workbench, changes: readonly object[]): Promise<Run> {
  const run = await bench.release(7, 'one', changes);
  const ended = run.phase === 'awaiting' ? await answer(bench, run) : run;
  expect(ended.outcome).toBe('complete');
  bench.clock.advance(1000);
  return run;
}

describe('a destroy requires approval (I7)', () => {
  test('for a whole preview if one line changes a protected environment', async () => {
    const bench = openWorkbench();
    putPolicy(bench, policy(true));
    expect((await released(bench, writing('staging'))).gated).toBe(true);
    const run = await bench.close(7, 'one');
    expect(run).toMatchObject({ phase: 'awaiting', kind: 'destroy', protects: ['staging'] });
    expect(await bench.statuses(run.id)).toEqual({ a: 'delete', b: 'delete' });
    expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
    expect(await answer(bench, run)).toMatchObject({ outcome: 'complete' });
    expect(bench.provider.names()).toEqual([]);
    expect(disagreements(bench)).toEqual([]);
  });

  test('in a protected environment', async () => {
    const bench = openWorkbench();
    putPolicy(bench, policy(true));
    bench.pull(7, 'one', writing('preview'), { environments: ['preview', 'staging'] });
    const ids = { commit: 'one', environment: 'staging', scope: 'main' };
    const id = await bench.command(ids);
    await bench.quiet();
    await answer(bench, await bench.run(id));
    const destroy = await bench.command({ ...ids, intent: 'destroy' });
    await bench.quiet();
    const asked = await bench.run(destroy);
    expect(asked).toMatchObject({ phase: 'awaiting', kind: 'destroy', protects: ['staging'] });
    expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
    expect(await answer(bench, asked, 'reject')).toMatchObject({ outcome: 'rejected' });
    expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
  });

  test('once requested, even if protection is removed, while a new destroy does not', async () => {
    const bench = openWorkbench();
    putPolicy(bench, policy(true));
    await released(bench, writing('staging'));
    const run = await bench.close(7, 'one');
    putPolicy(bench, policy(false));
    await bench.sweep(16);
    expect(await bench.run(run.id)).toMatchObject({ phase: 'awaiting' });
    expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
    bench.clock.advance(1000);
    expect(await bench.close(7, 'one')).toMatchObject({ outcome: 'complete' });
    expect((await bench.run(run.id)).outcome).toBe('superseded');
    expect(bench.provider.names()).toEqual([]);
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
    const bench = openWorkbench();
    await released(bench, inProduction);
    expect((await bench.release(7, 'two', second)).outcome).toBe('complete');
    bench.clock.advance(1000);
    expect((await bench.release(7, 'three', second)).outcome).toBe('complete');
    expect(await bench.close(7, 'three')).toMatchObject({ phase: 'awaiting', protects: ['production'] });
    expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
  });

  test.each([
    ['the same line', [elsewhere]],
    ['another name of the line', [{ id: 'b', things: { x: '1', y: '2' } }]],
  ])('with an invalid policy: %s', async (_which, second) => {
    const bench = openWorkbench();
    putPolicy(bench, policy(true));
    await released(bench, [{ id: 'a', things: { x: '1' }, environment: 'staging' }]);
    expect((await bench.release(7, 'two', second)).outcome).toBe('complete');
    putPolicy(bench, broken);
    expect(await bench.close(7, 'two')).toMatchObject({ outcome: 'failed', problem: { code: 'ENV_NOT_APPROVED' } });
    expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
  });

  test('an older ledger that records only the latest environment is readable', async () => {
    const bench = openWorkbench();
    await released(bench, inProduction);
    const held = bench.memory.items().find((item) => item.sk === 'LEDGER#a');
    expect(held).toMatchObject({ writes: 'production' });
    expect(held).not.toHaveProperty('wrote');
    await bench.release(7, 'two', [elsewhere]);
    expect(bench.memory.items().find((item) => item.sk === 'LEDGER#a')).toMatchObject({ wrote: ['production'] });
  });

  test('a resource that was never created there adds no protection (I8)', async () => {
    const bench = openWorkbench();
    const begun = { line: 'a', adapter: 'example', op: 'things', needs: [], entries: [], writes: 'production', wrote: ['staging'], protected: true };
    const item = { ...begun, format: 1, version: 'of a run that died', fence: 0, lastRun: 'one' };
    await bench.memory.table.write({ pk: `SCOPE#${repository.id}#main#preview#pr-7`, sk: 'LEDGER#a' }, { put: item }, { is: 'always' });
    await released(bench, [{ ...elsewhere, environment: 'preview' }]);
    expect(bench.memory.items().find((item) => item.sk === 'LEDGER#a')).toMatchObject({ writes: 'preview', wrote: [], protected: false });
    expect((await bench.close(7, 'one')).outcome).toBe('complete');
    expect(bench.provider.names()).toEqual([]);
  });
});

describe('a destroy with an invalid policy', () => {
  test('removes resources that were unprotected when created (I8)', async () => {
    const bench = openWorkbench();
    putPolicy(bench, policy(true));
    await released(bench, writing('preview'));
    putPolicy(bench, broken);
    expect((await bench.close(7, 'one')).outcome).toBe('complete');
    expect(bench.provider.names()).toEqual([]);
  });

  test('keeps protected resources until a valid policy allows removal (I7) [SEC-10]', async () => {
    const bench = openWorkbench();
    putPolicy(bench, policy(true));
    await released(bench, writing('staging'));
    putPolicy(bench, broken);
    const run = await bench.close(7, 'one');
    expect(run).toMatchObject({ outcome: 'failed', problem: { code: 'ENV_NOT_APPROVED', message: expect.stringContaining('lockkeeper.yaml') } });
    expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
    putPolicy(bench, policy(false));
    await bench.sweep(16);
    expect((await bench.run(run.id)).outcome).toBe('complete');
  });

  test('uses the protection recorded by the last apply', async () => {
    const bench = openWorkbench();
    putPolicy(bench, policy(true));
    await released(bench, writing('staging'));
    putPolicy(bench, policy(false));
    expect((await released(bench, writing('staging'))).gated).toBeUndefined();
    putPolicy(bench, broken);
    expect((await bench.close(7, 'one')).outcome).toBe('complete');
  });

  test('never removes production resources', async () => {
    const bench = openWorkbench();
    await released(bench, writing('production'));
    putPolicy(bench, broken);
    expect(await bench.close(7, 'one')).toMatchObject({ outcome: 'failed', problem: { code: 'ENV_NOT_APPROVED' } });
    expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
  });

  test('does not mistake a GitHub outage for an invalid policy', async () => {
    const bench = openWorkbench();
    await released(bench, writing('preview'));
    let asked = 0;
    bench.code.onAsk = (what) => {
      if (what === 'defaultTip' && ++asked > 1 && asked < 4) throw new Error('GitHub does not respond'); // The first call comes from the inbound event.
    };
    expect((await bench.close(7, 'one')).outcome).toBe('complete');
    expect(asked).toBe(4);
  });
});
