import { describe, expect, test } from 'vitest';
import { commitOf, createHarness, scopeOf } from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { readHead } from '../../store/ledger/head.ts';

const chain = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
  { id: 'c', things: { c: { from: 'b.id' } } },
];
const refused = new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'The provider refuses this.' });
const deleted = (harness: ReturnType<typeof createHarness>) =>
  harness.provider.writes.filter((one) => one.method === 'DELETE').map((one) => one.name);

describe('a destroy', () => {
  test('deletes dependents first, and the newest resource of a line first', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', [{ id: 'a', things: { a1: '1', a2: '1', a3: '1' } }, ...chain.slice(1)]);
    await harness.close(7, 'one');
    expect(deleted(harness)).toEqual(['c', 'b', 'a3', 'a2', 'a1']);
  });

  test('needs no plan file: its commit may be gone', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', chain, { providers: { example: { place: 'there' } } });
    expect(harness.provider.names()).toHaveLength(3);
    const pull = harness.code.pulls.get(7);
    if (pull)
      harness.code.pulls.set(7, {
        ...pull,
        open: false,
        head: { ...pull.head, sha: commitOf('a commit without a plan') },
      });
    const id = await harness.event('closed', 7, 'a commit without a plan');
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual([]);
  });

  test('keeps, reports and forgets adopted resources', async () => {
    const harness = createHarness();
    harness.provider.edit('a', '1');
    await harness.release(7, 'one', chain);
    const run = await harness.close(7, 'one');
    expect(harness.provider.names()).toEqual(['a=1']);
    expect((await harness.report(run.id)).kept).toEqual(['thing a (existed before Lockkeeper managed it)']);
    expect(consistencyViolations(harness, ['a'])).toEqual([]);
  });

  test('keeps a resource that was replaced outside Lockkeeper', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', chain);
    harness.provider.remove('c');
    harness.provider.edit('c', 'made again');
    const run = await harness.close(7, 'one');
    expect(run.outcome).toBe('complete');
    expect((await harness.report(run.id)).kept).toEqual(['thing c (recreated outside Lockkeeper)']);
    expect(harness.provider.names()).toEqual(['c=made again']);
    expect(consistencyViolations(harness, ['c'])).toEqual([]);
  });

  test('keeps, reports and forgets a resource that was moved (I7)', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', chain);
    harness.provider.rename('c', 'elsewhere');
    const run = await harness.close(7, 'one');
    expect(run.outcome).toBe('complete');
    expect((await harness.report(run.id)).kept).toEqual(['thing c (moved outside Lockkeeper)']);
    expect(harness.provider.names().map((name) => name.split('=')[0])).toEqual(['elsewhere']);
    expect(consistencyViolations(harness, ['elsewhere'])).toEqual([]);
  });

  test('deletes and reports a resource changed outside Lockkeeper', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', chain);
    harness.provider.edit('b', 'edited by hand');
    const run = await harness.close(7, 'one');
    expect(harness.provider.names()).toEqual([]);
    expect((await harness.report(run.id)).lines.find((line) => line.id === 'b')?.notes).toMatchObject({
      changedOutside: 'thing b',
    });
  });

  test('succeeds if the resources are already gone', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', chain);
    harness.provider.remove('b');
    expect((await harness.close(7, 'one')).outcome).toBe('complete');
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('keeps the dependencies and tombstone when a delete fails, and is retried (P4)', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', chain);
    harness.provider.faults.fail((call) => call.method === 'DELETE' && call.name === 'b', refused, 2);
    const run = await harness.close(7, 'one');
    expect(run).toMatchObject({ outcome: 'failed' });
    expect(await harness.statuses(run.id)).toMatchObject({ c: 'destroyed', b: 'destroy_failed', a: 'skipped' });
    expect(harness.provider.names().map((name) => name[0])).toEqual(['a', 'b']);
    expect(await readHead(harness.memory.table, scopeOf(7))).toHaveProperty('tombstone');
    expect(consistencyViolations(harness)).toEqual([]);
    await harness.sweep(14);
    expect((await harness.run(run.id)).round).toBe(1);
    await harness.sweep(2);
    expect(await harness.run(run.id)).toMatchObject({ round: 2, outcome: 'failed' });
    await harness.sweep(31);
    expect(await harness.run(run.id)).toMatchObject({ round: 3, outcome: 'complete' });
    expect(harness.provider.names()).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('removes orphans and leftovers of failed runs', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', chain);
    await harness.release(7, 'two', chain.slice(0, 1));
    expect(harness.provider.names()).toHaveLength(3);
    expect((await harness.close(7, 'two')).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('terminates despite a dependency cycle across commits (I11)', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', [
      { id: 'a', things: { a: '1' }, depends_on: ['b'] },
      { id: 'b', things: { b: '1' } },
    ]);
    await harness.release(7, 'two', [
      { id: 'a', things: { a: '1' } },
      { id: 'b', things: { b: '2' }, depends_on: ['a'] },
    ]);
    expect((await harness.close(7, 'two')).outcome).toBe('complete');
    expect(deleted(harness)).toEqual(['b', 'a']);
  });

  test('of an unknown scope is a no-op', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', chain);
    const id = await harness.command({ commit: 'one', intent: 'destroy' });
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ outcome: 'complete' });
    expect(harness.provider.calls).toEqual([]);
  });

  test('is idempotent', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', chain);
    await harness.close(7, 'one');
    expect((await harness.close(7, 'one')).outcome).toBe('complete');
    expect(deleted(harness)).toEqual(['c', 'b', 'a']);
  });
});

describe('when a plan switches provider projects', () => {
  test('a destroy removes the resources in both (I8)', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', [{ id: 'a', things: { x: '1' } }]);
    await harness.release(7, 'two', [{ id: 'a', things: { x: '1' } }], { providers: { example: { place: 'there' } } });
    expect(harness.provider.names()).toEqual(['there/x=1', 'x=1']);
    await harness.close(7, 'two');
    expect(harness.provider.names()).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });
});

test('a repeated destroy keeps a scope that was applied again', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  const id = await harness.command({
    commit: 'one',
    scope: 'pr-7',
    pullRequest: 7,
    purpose: { name: 'repeat-destroy' },
  });
  await harness.quiet();
  expect([(await harness.run(id)).outcome, harness.provider.names()]).toEqual(['superseded', ['x=1']]);
});
