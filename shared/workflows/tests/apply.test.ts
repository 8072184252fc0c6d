import { describe, expect, test } from 'vitest';
import { createHarness, type Picker, scopeOf } from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { readHead } from '../../store/ledger/head.ts';

const chain = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
  { id: 'c', things: { c: { from: 'b.token' } } },
];
const diamond = [
  { id: 'top', things: { top: '1' } },
  { id: 'left', things: { left: { from: 'top.id' } } },
  { id: 'right', things: { right: { from: 'top.id' } } },
  { id: 'bottom', things: { bottom: '2' }, depends_on: ['left', 'right'] },
];

/** A seeded random delivery order. */
function shuffled(seed: number): Picker {
  let state = seed;
  return (ready) => {
    state = (state * 1_103_515_245 + 12_345) % 2_147_483_648;
    return state % ready;
  };
}

describe('a pull request', () => {
  test('is applied in dependency order', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', chain);
    expect(run).toMatchObject({ kind: 'apply', phase: 'done', outcome: 'complete' });
    expect(await harness.statuses(run.id)).toEqual({ a: 'applied', b: 'applied', c: 'applied' });
    expect(harness.provider.writes.map((one) => one.name)).toEqual(['a', 'b', 'c']);
    expect(harness.provider.find('c')?.value).toBe(`token-of-${harness.provider.find('b')?.id}`);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('makes no provider writes when applied again (I3)', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', chain);
    const writes = harness.provider.writes.length;
    const again = await harness.release(7, 'two', chain);
    expect(await harness.statuses(again.id)).toEqual({ a: 'unchanged', b: 'unchanged', c: 'unchanged' });
    expect(harness.provider.writes.length).toBe(writes);
  });

  test('updates only the changed resources', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', [{ id: 'a', things: { x: '1', y: '1' } }]);
    const run = await harness.release(7, 'two', [{ id: 'a', things: { x: '1', y: '2' } }]);
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
    expect(harness.provider.writes.slice(2)).toEqual([expect.objectContaining({ method: 'PATCH', name: 'y' })]);
    const [line] = (await harness.report(run.id)).lines;
    expect(line?.changes.map(({ key, kind }) => [key, kind])).toEqual([
      ['thing:x', 'unchanged'],
      ['thing:y', 'update'],
    ]);
  });

  test('records its commit and last finalized run', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', chain);
    const head = await readHead(harness.memory.table, scopeOf(7));
    expect(head?.history.map((one) => one.sha)).toEqual([run.commit]);
    expect(head?.settled).toEqual({ run: run.id, fence: 1 });
  });

  test('shows one comment and one check per commit, updated in place', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', chain);
    await harness.release(7, 'two', chain);
    expect(harness.code.comments.size).toBe(1);
    const own = [...harness.code.checks.values()].filter(({ name }) => name === 'lockkeeper / preview');
    expect(own.map((check) => [check.status, check.conclusion])).toEqual([
      ['completed', 'success'],
      ['completed', 'success'],
    ]);
  });

  test('with no lines completes', async () => {
    const harness = createHarness();
    expect((await harness.release(7, 'one', [])).outcome).toBe('complete');
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('with an invalid plan fails before using a lease, secret or scope item', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', [{ id: 'a', op: 'thingies' }]);
    expect(run).toMatchObject({ outcome: 'failed', progress: { problem: { code: 'OP_UNKNOWN' } } });
    expect(harness.memory.items().filter((item) => item.pk.startsWith('SCOPE#') && item.sk !== 'SURFACE')).toEqual([]);
  });
});

describe('lines run by dependency, in whatever order the queue delivers', () => {
  test.each(Array.from({ length: 20 }, (_, seed) => seed))('a diamond, shuffled %i', async (seed) => {
    const harness = createHarness();
    harness.pull(7, 'one', diamond);
    const id = await harness.event('opened', 7, 'one');
    await harness.quiet(shuffled(seed));
    expect((await harness.run(id)).outcome).toBe('complete');
    const order = harness.provider.writes.map((one) => one.name);
    expect([order[0], order[3]]).toEqual(['top', 'bottom']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('200 independent lines are queued at once', async () => {
    const harness = createHarness();
    const lines = Array.from({ length: 200 }, (_, at) => ({ id: `l${at}`, things: { [`t${at}`]: '1' } }));
    const run = await harness.release(7, 'one', lines);
    expect(run.outcome).toBe('complete');
    expect(harness.queues.sent.filter((one) => one.queue === 'lines')).toHaveLength(200);
    expect(harness.provider.names()).toHaveLength(200);
  });

  test('a chain of forty, each queued by the one before it', async () => {
    const harness = createHarness();
    const lines = Array.from({ length: 40 }, (_, at) => ({
      id: `l${at}`,
      things: { [`t${at}`]: at === 0 ? '1' : { from: `l${at - 1}.id` } },
    }));
    expect((await harness.release(7, 'one', lines)).outcome).toBe('complete');
    expect(harness.provider.writes.map((one) => one.name)).toEqual(lines.map((_, at) => `t${at}`));
  });
});

describe('every message may arrive twice (I10)', () => {
  test.each(Array.from({ length: 10 }, (_, seed) => seed))(
    'each one delivered again at once, shuffled %i',
    async (seed) => {
      const harness = createHarness();
      harness.pull(7, 'one', diamond);
      const id = await harness.event('opened', 7, 'one');
      const pick = shuffled(seed);
      for (let next = harness.queues.nextAt(); next !== undefined; next = harness.queues.nextAt()) {
        if (next > harness.clock.now()) harness.clock.set(next);
        const ready = harness.queues.waiting().filter((one) => one.at <= harness.clock.now()).length;
        const message = harness.queues.takeAt(pick(ready));
        if (!message) break;
        await Promise.all([harness.deliver(message), harness.deliver({ ...message })]);
        if (harness.queues.sent.length > 2_000) throw new Error('duplicates breed messages without end');
      }
      expect((await harness.run(id)).outcome).toBe('complete');
      expect(harness.provider.writes).toHaveLength(4);
      expect(consistencyViolations(harness)).toEqual([]);
    },
  );

  test('every message ever sent, replayed when all is done, changes nothing', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', chain);
    const items = harness.memory.items();
    const writes = harness.provider.writes.length;
    for (const message of harness.queues.sent) harness.queues.deliver(message);
    await harness.quiet();
    expect(harness.memory.items()).toEqual(items);
    expect(harness.provider.writes.length).toBe(writes);
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });
});

test('a plan writes nothing to a provider and nothing of the scope (I4)', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', chain);
  const before = harness.memory.items().filter((item) => item.pk.startsWith('SCOPE#') || item.pk.startsWith('CLAIM#'));
  const writes = harness.provider.writes.length;
  harness.pull(7, 'two', [...chain.slice(0, 2), { id: 'd', things: { d: { from: 'a.id' } } }]);
  const { commit } = await harness.run(
    await harness.command({ commit: 'two', intent: 'plan', scope: 'pr-7', pullRequest: 7 }),
  );
  await harness.quiet();
  expect(commit).toBeDefined();
  const plans = harness.bucket.keys().filter((key) => key.startsWith('runs/'));
  expect(JSON.parse(harness.bucket.bodies(plans.at(-1) as string)[0] as string)).toMatchObject({
    kind: 'plan',
    status: 'complete',
  });
  expect(harness.provider.writes.length).toBe(writes);
  expect(harness.memory.items().filter((item) => item.pk.startsWith('SCOPE#') || item.pk.startsWith('CLAIM#'))).toEqual(
    before,
  );
});

test('a run with a production line requests approval before taking the lease (I7)', async () => {
  const harness = createHarness();
  const run = await harness.release(7, 'one', [...chain, { id: 'p', things: { p: '1' }, environment: 'production' }]);
  expect(run).toMatchObject({ phase: 'awaiting', settings: { gated: true } });
  expect(harness.provider.writes).toEqual([]);
  expect(harness.memory.items().some((item) => item.sk === 'LEASE')).toBe(false);
});
