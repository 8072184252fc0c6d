import { describe, expect, test } from 'vitest';
import { createHarness } from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { LockkeeperError } from '../../errors/error.ts';

const refused = new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'The provider refuses this.' });
const chain = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
  { id: 'c', things: { c: { from: 'b.id' } } },
];
const posting = (name: string) => (call: { method: string; name?: string }) =>
  call.method === 'POST' && call.name === name;
const deleting = (name: string) => (call: { method: string; name?: string }) =>
  call.method === 'DELETE' && call.name === name;

describe('a line that fails', () => {
  test('rolls back the creates of its run, newest first (I2)', async () => {
    const harness = createHarness();
    harness.provider.faults.fail(posting('c'), refused);
    const run = await harness.release(7, 'one', chain);
    expect(run.outcome).toBe('failed');
    expect(await harness.statuses(run.id)).toEqual({ a: 'rolled_back', b: 'rolled_back', c: 'failed' });
    expect(harness.provider.writes.map((one) => `${one.method} ${one.name}`)).toEqual([
      'POST a',
      'POST b',
      'DELETE b',
      'DELETE a',
    ]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('skips unstarted lines and lets running ones finish', async () => {
    const harness = createHarness();
    harness.provider.faults.fail(posting('a'), refused);
    const run = await harness.release(7, 'one', [...chain, { id: 'z', things: { z: '1' }, depends_on: ['a'] }]);
    expect(await harness.statuses(run.id)).toEqual({ a: 'failed', b: 'skipped', c: 'skipped', z: 'skipped' });
  });

  test('keeps resources from earlier runs and reports updates that remain (I2)', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', [{ id: 'a', things: { old: '1' } }]);
    harness.provider.faults.fail(posting('c'), refused);
    const changes = [
      { id: 'a', things: { old: '2', young: '1' } },
      { id: 'c', things: { c: { from: 'a.id' } } },
    ];
    const run = await harness.release(7, 'two', changes);
    expect(run.outcome).toBe('failed');
    expect(harness.provider.names()).toEqual(['old=2']);
    expect((await harness.report(run.id)).notUndone).toEqual(['thing old']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('after the provider created the resource still rolls it back', async () => {
    const harness = createHarness();
    harness.provider.faults.loseResponse(posting('c'));
    const run = await harness.release(7, 'one', chain);
    expect(run.outcome).toBe('failed');
    expect(harness.provider.names()).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('on a conflict keeps the existing resource (I5)', async () => {
    const harness = createHarness();
    harness.provider.faults.before(posting('c'), () => harness.provider.edit('c', 'theirs'));
    const run = await harness.release(7, 'one', chain);
    expect(await harness.statuses(run.id)).toEqual({ a: 'rolled_back', b: 'rolled_back', c: 'failed' });
    expect(harness.provider.names()).toEqual(['c=theirs']);
    expect(consistencyViolations(harness, ['c'])).toEqual([]);
  });

  test('runs again when the cause is gone', async () => {
    const harness = createHarness();
    harness.provider.faults.fail(posting('c'), refused);
    await harness.release(7, 'one', chain);
    expect((await harness.release(7, 'one', chain)).outcome).toBe('complete');
    expect(consistencyViolations(harness)).toEqual([]);
  });
});

test('a refusal stops the run and rolls back exactly as a failure', async () => {
  const harness = createHarness();
  harness.provider.edit('c', 'made by hand');
  const run = await harness.release(7, 'one', chain);
  expect(run.outcome).toBe('failed');
  expect(await harness.statuses(run.id)).toEqual({ a: 'rolled_back', b: 'rolled_back', c: 'blocked' });
  expect((await harness.report(run.id)).lines[2]?.problem?.code).toBe('ADOPT_REQUIRED');
  expect(harness.provider.names()).toEqual(['c=made by hand']);
});

describe('a rollback that fails', () => {
  test('reports remaining resources and keeps their dependencies', async () => {
    const harness = createHarness();
    harness.provider.faults.fail(posting('c'), refused);
    harness.provider.faults.fail(deleting('b'), refused);
    const run = await harness.release(7, 'one', chain);
    expect(await harness.statuses(run.id)).toEqual({ a: 'rollback_failed', b: 'rollback_failed', c: 'failed' });
    const [a, b] = (await harness.report(run.id)).lines;
    expect(b?.problem).toMatchObject({ code: 'ROLLBACK_FAILED', message: expect.stringContaining('thing b') });
    expect(a?.problem).toMatchObject({ code: 'DEPENDENCY_BLOCKED', details: { line: 'b' } });
    expect(harness.provider.names().map((name) => name[0])).toEqual(['a', 'b']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('is cleaned up by destroy', async () => {
    const harness = createHarness();
    harness.provider.faults.fail(posting('c'), refused);
    harness.provider.faults.fail(deleting('b'), refused);
    await harness.release(7, 'one', chain);
    expect((await harness.close(7, 'one')).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual([]);
  });

  test('is not interrupted by a second failure', async () => {
    const harness = createHarness();
    harness.provider.faults.fail(posting('c'), refused);
    harness.provider.faults.fail(posting('e'), refused);
    const run = await harness.release(7, 'one', [
      ...chain,
      { id: 'd', things: { d: '1' } },
      { id: 'e', things: { e: '1' } },
    ]);
    expect(run.outcome).toBe('failed');
    expect(harness.provider.names()).toEqual([]);
  });
});

describe('a provider retry delay during rollback', () => {
  const pauseOf = (harness: ReturnType<typeof createHarness>, seconds: number) =>
    new LockkeeperError({
      code: 'PROVIDER_AGAIN',
      message: 'later',
      details: { at: harness.clock.now() + seconds * 1000 },
    });

  test('is respected if it is short', async () => {
    const harness = createHarness();
    harness.provider.faults.fail(posting('c'), refused);
    harness.provider.faults.fail(deleting('b'), pauseOf(harness, 4));
    const run = await harness.release(7, 'one', chain);
    expect(await harness.statuses(run.id)).toEqual({ a: 'rolled_back', b: 'rolled_back', c: 'failed' });
    expect(harness.provider.names()).toEqual([]);
  });

  test('fails the rollback of the line if it passes the deadline', async () => {
    const harness = createHarness();
    harness.provider.faults.fail(posting('c'), refused);
    harness.provider.faults.fail(deleting('b'), pauseOf(harness, 7_200));
    const run = await harness.release(7, 'one', chain);
    expect(await harness.statuses(run.id)).toEqual({ a: 'rollback_failed', b: 'rollback_failed', c: 'failed' });
    expect(harness.provider.names().map((name) => name[0])).toEqual(['a', 'b']);
  });
});
