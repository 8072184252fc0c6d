import { describe, expect, test } from 'vitest';
import { createHarness, type Harness } from '../../../../test/support/harness/harness.ts';
import { countingIds } from '../../../../test/support/ports/counting-ids.ts';
import { manualClock } from '../../../../test/support/ports/manual-clock.ts';
import { memoryTable, written } from '../../../../test/support/ports/memory-table.ts';
import { listItem } from '../../../adapters/http-api/list-item/list-item.ts';
import { createRegistry } from '../../../adapters/registry.ts';
import type { ProviderHttp } from '../../../http/request.ts';
import type { Op } from '../../../model/op/op.ts';
import { lockHolder, ParentBusy, releaseParentLock, takeParentLock } from '../../../store/lease/parent-lock.ts';

/** One object with a list, at an API in memory. `before` is called right before a write takes place. */
function shared() {
  const state = {
    origins: ['https://theirs.example'],
    before: undefined as (() => Promise<void>) | undefined,
    writes: 0,
    gone: false,
    stuck: 0,
  };
  const http: ProviderHttp = {
    async send(request) {
      if (request.method === 'GET') return structuredClone({ name: 'main', origins: state.origins }) as never;
      const { before } = state;
      state.before = undefined;
      await before?.();
      state.writes += 1;
      state.origins = (request.body as { origins: string[] }).origins;
      return undefined as never;
    },
  };
  return { state, http };
}

const providers = { http: { login: { base_url: 'https://api.login.example' } } };
const policy = JSON.stringify({ version: 1, environments: { preview: { http_hosts: ['api.login.example'] } } });
const item = (id: string, origin: string) => ({
  id,
  adapter: 'http',
  op: 'list_item',
  api: 'login',
  parent: { path: '/config/auth', method: 'PATCH' },
  list_path: '/origins',
  item: origin,
});

function openBench() {
  const { state, http } = shared();
  const harness = createHarness('installation', { registry: createRegistry([listItem as Op]), provider: http });
  const tip = '9'.repeat(40);
  harness.code.commit(tip, 'lockkeeper.yaml', policy);
  harness.code.tips.set('main', tip);
  return { harness, state };
}

/** Delivers each due line message once, as concurrent workers would. */
async function otherWorkers(harness: Harness): Promise<void> {
  const ready = harness.queues.waiting().filter((one) => one.queue === 'lines' && one.at <= harness.clock.now()).length;
  for (let count = 0; count < ready; count += 1) {
    const taken = harness.queues.take('lines');
    if (taken) await harness.deliver(taken);
  }
}

const locks = (harness: Harness) => harness.memory.items().filter(({ pk }) => pk.startsWith('PARENT#'));

describe('a parent object shared by several lines (P3)', () => {
  test('keeps the writes of two lines in one run', async () => {
    const { harness, state } = openBench();
    state.before = () => otherWorkers(harness);
    const run = await harness.release(1, 'abc', [item('a', 'https://a.example'), item('b', 'https://b.example')], {
      providers,
    });
    expect(run.outcome).toBe('complete');
    expect(state.origins).toEqual(['https://theirs.example', 'https://a.example', 'https://b.example']);
    expect(state.writes).toBe(2);
  });

  test('keeps the writes of two scopes in any environments', async () => {
    const { harness, state } = openBench();
    harness.pull(1, 'one', [item('a', 'https://one.example')], { providers });
    harness.pull(2, 'two', [item('a', 'https://two.example')], { providers });
    const [one, two] = [await harness.event('opened', 1, 'one'), await harness.event('opened', 2, 'two')];
    state.before = () => otherWorkers(harness);
    await harness.quiet();
    expect([(await harness.run(one)).outcome, (await harness.run(two)).outcome]).toEqual(['complete', 'complete']);
    expect(state.origins).toEqual(['https://theirs.example', 'https://one.example', 'https://two.example']);
    await harness.close(1, 'one');
    expect(state.origins).toEqual(['https://theirs.example', 'https://two.example']);
  });

  test('is locked by a destroy, using the parent recorded in the entry', async () => {
    const { harness, state } = openBench();
    await harness.release(1, 'one', [item('a', 'https://one.example')], { providers });
    harness.pull(2, 'two', [item('a', 'https://two.example')], { providers });
    const two = await harness.event('opened', 2, 'two');
    const pull = harness.code.pulls.get(1);
    if (pull) harness.code.pulls.set(1, { ...pull, open: false });
    const one = await harness.event('closed', 1, 'one');
    state.before = () => otherWorkers(harness);
    await harness.quiet();
    expect([(await harness.run(one)).outcome, (await harness.run(two)).outcome]).toEqual(['complete', 'complete']);
    expect(state.origins).toEqual(['https://theirs.example', 'https://two.example']);
  });

  test('costs two writes of the table, and none where nothing is to be written', async () => {
    const { harness } = openBench();
    await harness.release(1, 'abc', [item('a', 'https://a.example')], { providers });
    const ofLocks = () => harness.memory.writes.filter(({ key }) => key.pk.startsWith('PARENT#')).length;
    expect(ofLocks()).toBe(2);
    expect(locks(harness)).toMatchObject([{ released: true }]);
    await harness.release(1, 'def', [item('a', 'https://a.example')], { providers });
    expect(ofLocks()).toBe(2);
  });

  test('is writable again when the lock of a crashed worker expires', async () => {
    const { harness, state } = openBench();
    harness.fates.plan(
      0,
      'before',
      (call) => call === 'provider.send' && locks(harness).some((lock) => lock['released'] !== true),
    );
    const run = await harness.release(1, 'abc', [item('a', 'https://a.example')], { providers });
    expect(harness.fates.met()).toBeDefined();
    expect(run.outcome).toBe('complete');
    expect(state.origins).toEqual(['https://theirs.example', 'https://a.example']);
  });

  test('a lock that never comes free fails the line with LOCK_HELD, after a bounded wait', async () => {
    const { harness, state } = openBench();
    harness.pull(1, 'abc', [item('a', 'https://a.example')], { providers });
    await harness.release(2, 'def', [item('a', 'https://b.example')], { providers });
    const [lock] = locks(harness);
    if (!lock) throw new Error('no lock');
    await harness.memory.table.write(
      { pk: lock.pk, sk: lock.sk },
      { set: { holder: 'frozen', expiresAt: harness.clock.now() + 86_400_000 }, remove: ['released'] },
      { is: 'always' },
    );
    const id = await harness.event('opened', 1, 'abc');
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ outcome: 'failed' });
    expect(
      (await harness.lines(id))['a']?.applied?.problem ?? (await harness.lines(id))['a']?.result?.problem,
    ).toMatchObject({ code: 'LOCK_HELD' });
    expect(state.origins).toEqual(['https://theirs.example', 'https://b.example']);
  });

  test('a name that carries a secret is refused before anything is sent', async () => {
    const { harness, state } = openBench();
    harness.secrets.set('SPOT', 'canary-in-a-path');
    const secret = {
      ...item('a', 'https://a.example'),
      vars: { spot: { secret: 'env://SPOT' } },
      parent: { path: '/config/{spot}', method: 'PATCH' },
    };
    const run = await harness.release(1, 'abc', [secret], { providers });
    expect(run.outcome).toBe('failed');
    expect((await harness.report(run.id)).lines[0]?.problem?.code).toBe('SECRET_IN_IDENTITY');
    expect([state.writes, locks(harness)]).toEqual([0, []]);
    expect(JSON.stringify(harness.memory.items())).not.toContain('canary-in-a-path');
  });
});

describe('the lock', () => {
  function table(skew = 0) {
    const memory = memoryTable();
    const clock = manualClock();
    return {
      memory,
      clock,
      world: { table: memory.table, ids: countingIds(), clock, timing: { skew, functionTimeout: 30_000 } },
    };
  }
  const [one, two] = [lockHolder('run', 'a', 1), lockHolder('run', 'b', 1)];

  test('belongs to one attempt and blocks other lines and attempts', async () => {
    const { world, clock } = table();
    await takeParentLock(world, 'h', one, clock.now() + 1000);
    for (const other of [two, lockHolder('run', 'a', 2)])
      await expect(takeParentLock(world, 'h', other, clock.now() + 1000)).rejects.toBeInstanceOf(ParentBusy);
  });

  test('has one winner in a race', async () => {
    const { world, clock } = table();
    const asked = await Promise.allSettled(
      [one, two].map((holder) => takeParentLock(world, 'h', holder, clock.now() + 1000)),
    );
    expect(asked.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  });

  test("lasts two clock skews longer than its holder's claim", async () => {
    const { world, clock } = table(30_000);
    const until = clock.now() + 1000;
    await takeParentLock(world, 'h', one, until);
    clock.advance(1000 + 60_000);
    await expect(takeParentLock(world, 'h', two, clock.now() + 1000)).rejects.toBeInstanceOf(ParentBusy);
    clock.advance(1);
    expect(await takeParentLock(world, 'h', two, clock.now() + 1000)).toMatchObject({ holder: two, fence: 2 });
  });

  test.each(['done', 'never', 'late'] as const)('survives a lost response (%s)', async (effect) => {
    const { world, clock, memory } = table();
    memory.faults.loseResponse(written('PARENT#h', 'LEASE'), effect);
    expect(await takeParentLock(world, 'h', one, clock.now() + 1000)).toMatchObject({ holder: one, fence: 1 });
  });

  test('that was taken by another is not released by a late holder', async () => {
    const { world, clock, memory } = table();
    const late = await takeParentLock(world, 'h', one, clock.now() + 1000);
    clock.advance(1001);
    await takeParentLock(world, 'h', two, clock.now() + 1000);
    await releaseParentLock(world, 'h', late);
    expect(memory.peek('PARENT#h', 'LEASE')).toMatchObject({ holder: two });
    expect(memory.peek('PARENT#h', 'LEASE')?.['released']).toBeUndefined();
  });
});
