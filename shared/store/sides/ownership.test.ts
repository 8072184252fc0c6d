import { describe, expect, test } from 'vitest';
import { answer, putPolicy } from '../../../test/support/harness/approvals.ts';
import { type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { createTwoSides, type TwoSides } from '../../../test/support/harness/two-sides.ts';
import { written } from '../../../test/support/ports/memory-table.ts';
import { listItem } from '../../adapters/http-api/list-item/list-item.ts';
import { createRegistry } from '../../adapters/registry.ts';
import type { ProviderHttp } from '../../http/request.ts';
import type { Op } from '../../model/op/op.ts';
import { always, type Item, type Key } from '../../ports/table.ts';
import { ledgerKey } from '../../table/keys.ts';

const flag = (value: string): object[] => [{ id: 'app', things: { flag: value } }];
const itemsOf = ({ memory }: Harness, kind: string): Item[] => memory.items(({ pk }) => pk.startsWith(kind));
const forge = ({ preview }: TwoSides, key: Key, put: Record<string, unknown>): Promise<unknown> =>
  preview.memory.table.write(key, { put }, always);

async function destroyProduction({ production }: TwoSides): Promise<string> {
  const id = await production.command({ commit: 'one', intent: 'destroy', environment: 'production', scope: 'main' });
  await production.quiet();
  return id;
}

describe('a resource that production owns', () => {
  test('[SEC-412] is used by a preview that matches it, and never changed or deleted', async () => {
    const sides = createTwoSides();
    const { preview, provider } = sides;
    await sides.release('one', flag('on'));
    const refused = await preview.release(1, 'a', flag('off'));
    expect((await preview.lines(refused.id))['app']?.result?.problem).toMatchObject({
      code: 'OWNED_BY_OTHER_SCOPE',
      message: expect.stringContaining('production / main'),
    });
    expect((await preview.release(1, 'b', flag('on'))).outcome).toBe('complete');
    expect((await preview.close(1, 'b')).outcome).toBe('complete');
    expect([provider.names(), provider.writes.length]).toEqual([['flag=on'], 1]);
    expect(itemsOf(preview, 'CLAIM#')).toEqual([]);
  });

  test('is deleted only by an approval that names the preview, which then makes its own', async () => {
    const sides = createTwoSides();
    const { preview, production, provider } = sides;
    await sides.release('one', flag('on'));
    const id = await destroyProduction(sides);
    await preview.release(1, 'a', flag('on'));
    const again = await answer(production, await production.run(id));
    expect([again.phase, provider.names()]).toEqual(['awaiting', ['flag=on']]);
    expect(JSON.stringify(await production.report(id))).toContain('still used by pr-1 (preview)');
    await answer(production, again);
    expect([provider.names(), itemsOf(production, 'CLAIM#')]).toEqual([[], []]);
    expect((await preview.release(1, 'b', flag('on'))).outcome).toBe('complete');
    expect(provider.names()).toEqual(['flag=on']);
    await preview.close(1, 'b');
    expect([provider.names(), itemsOf(preview, 'CLAIM#')]).toEqual([[], []]);
  });

  test.each(['done', 'never'] as const)('gets its user although the answer is lost (%s)', async (effect) => {
    const sides = createTwoSides();
    await sides.release('one', flag('on'));
    sides.preview.memory.faults.loseResponse(written('CLAIM#'), effect);
    expect((await sides.preview.release(1, 'a', flag('on'))).outcome).toBe('complete');
    expect(itemsOf(sides.preview, 'CLAIM#')).toMatchObject([{ users: [{ scope: scopeOf(1), line: 'app' }] }]);
    sides.preview.memory.faults.loseResponse(written('CLAIM#'), effect);
    expect((await sides.preview.close(1, 'a')).outcome).toBe('complete');
    expect([sides.provider.names(), itemsOf(sides.preview, 'CLAIM#')]).toEqual([['flag=on'], []]);
  });
});

test.each(['done', 'never', 'late'] as const)('production’s first claim survives lost answers (%s)', async (effect) => {
  const sides = createTwoSides();
  sides.production.memory.faults.loseResponse(written('CLAIM#'), effect, 3);
  expect((await sides.release('one', flag('live'))).outcome).toBe('complete');
  sides.production.memory.faults.landLate();
  expect((await sides.preview.release(1, 'a', flag('on'))).outcome).toBe('failed');
  expect([sides.provider.names(), sides.provider.writes.length]).toEqual([['flag=live'], 1]);
});

describe('a resource that a preview had first', () => {
  test.each(['on', 'live'])('stays as production has it, %s, when the preview closes', async (value) => {
    const sides = createTwoSides();
    const { preview, production, provider } = sides;
    await preview.release(1, 'a', flag('on'));
    const run = await sides.request('one', [...flag(value), { id: 'other', things: { other: '1' } }]);
    expect((await production.report(run.id)).lines[0]?.notes?.['takes']).toContain('from pr-1 (preview)');
    expect((await answer(production, run)).outcome).toBe('complete');
    expect((await preview.close(1, 'a')).outcome).toBe('complete');
    expect([provider.names(), itemsOf(preview, 'CLAIM#')]).toEqual([[`flag=${value}`, 'other=1'], []]);
  });

  test('is not restored by the preview that had overwritten it', async () => {
    const sides = createTwoSides();
    const { preview, provider } = sides;
    provider.edit('flag', 'on');
    await preview.release(1, 'a', flag('on'));
    await preview.release(1, 'b', flag('live'));
    await sides.release('one', flag('live'));
    expect((await preview.close(1, 'b')).outcome).toBe('complete');
    expect([provider.names(), provider.writes.length]).toEqual([['flag=live'], 1]);
  });

  test('stays with the preview if production’s approved create goes stale', async () => {
    const sides = createTwoSides();
    const run = await sides.request('one', flag('live'));
    await sides.preview.release(1, 'a', flag('on'));
    expect((await answer(sides.production, run)).phase).toBe('awaiting');
    expect([sides.provider.names(), itemsOf(sides.production, 'CLAIM#')]).toEqual([['flag=on'], []]);
    await sides.preview.close(1, 'a');
    expect(sides.provider.names()).toEqual([]);
  });
});

/**
 * Stops one side before its nth request, and lets the other run as far as it can without time passing. Then both finish.
 * @returns false if the side makes fewer requests.
 */
async function race(sides: TwoSides, stopped: 'preview' | 'production', nth: number): Promise<boolean> {
  const other = sides[stopped === 'preview' ? 'production' : 'preview'];
  let count = 0;
  sides.before[stopped] = async () => {
    if (++count !== nth) return;
    while ((other.queues.nextAt() ?? Number.POSITIVE_INFINITY) <= other.clock.now())
      await other.deliver(other.queues.takeAt(0) as Parameters<Harness['deliver']>[0]);
  };
  await sides[stopped].quiet();
  await other.quiet();
  return count >= nth;
}

/** Plays the race at each request of each side. */
async function eachRace<T extends { sides: TwoSides }>(
  start: () => Promise<T>,
  check: (started: T, where: string) => Promise<void>,
): Promise<void> {
  for (const stopped of ['preview', 'production'] as const)
    for (let nth = 1, isReached = true; isReached; nth += 1) {
      const started = await start();
      isReached = await race(started.sides, stopped, nth);
      await check(started, `${stopped} stopped before request ${nth}`);
    }
}

describe('production and a preview at once', () => {
  test('[MUT-412] never both create a resource', async () => {
    await eachRace(
      async () => {
        const sides = createTwoSides();
        const run = await sides.request('one', flag('live'));
        await sides.approve(run);
        sides.preview.pull(1, 'a', flag('on'));
        await sides.preview.event('opened', 1, 'a');
        return { sides, run };
      },
      async ({ sides, run }, where) => {
        expect(sides.provider.writes, where).toHaveLength(1);
        const isReleased = (await sides.production.run(run.id)).outcome === 'complete';
        await sides.preview.close(1, 'a');
        expect(sides.provider.names(), where).toEqual(isReleased ? ['flag=live'] : []);
      },
    );
  });

  test('[MUT-413] a closing preview never deletes what production has adopted', async () => {
    await eachRace(
      async () => {
        const sides = createTwoSides();
        await sides.preview.release(1, 'a', flag('on'));
        const run = await sides.request('one', [...flag('on'), { id: 'other', things: { other: '1' } }]);
        await sides.approve(run);
        sides.preview.code.pulls.set(1, { ...sides.preview.code.pulls.get(1), open: false } as never);
        await sides.preview.event('closed', 1, 'a');
        return { sides, run };
      },
      async ({ sides, run }, where) => {
        const now = await sides.production.run(run.id);
        const ended = now.phase === 'awaiting' ? await answer(sides.production, now) : now;
        expect([ended.outcome, sides.provider.names()], where).toEqual(['complete', ['flag=on', 'other=1']]);
      },
    );
  });

  test('[MUT-414] keep each other’s items in a shared list', async () => {
    await eachRace(
      async () => {
        const { sides, list } = withList();
        await sides.approve(await sides.request('one', listed('live'), { providers }));
        sides.preview.pull(1, 'a', listed('preview'), { providers });
        await sides.preview.event('opened', 1, 'a');
        return { sides, list };
      },
      async ({ list }, where) => expect(list.origins.toSorted(), where).toEqual(['live', 'preview']),
    );
  });
});

const providers = { http: { login: { base_url: 'https://api.login.example' } } };
const listed = (item: string): object[] => [
  {
    id: 'a',
    adapter: 'http',
    op: 'list_item',
    api: 'login',
    parent: { path: '/auth', method: 'PATCH' },
    list_path: '/origins',
    item,
  },
];

function withList(): { sides: TwoSides; list: { origins: string[] } } {
  const list = { origins: [] as string[] };
  const provider: ProviderHttp = {
    send: async ({ method, body }) =>
      structuredClone(method === 'GET' ? list : void Object.assign(list, body)) as never,
  };
  const sides = createTwoSides({ registry: createRegistry([listItem as Op]), provider });
  const hosts = { http_hosts: ['api.login.example'] };
  const policy = JSON.stringify({ version: 1, environments: { preview: hosts, production: hosts } });
  putPolicy(sides.preview, policy);
  const { commit } = sides.production.code;
  sides.production.code.commit = (sha, path, text) => {
    commit(sha, 'lockkeeper.yaml', policy);
    commit(sha, path, text);
  };
  return { sides, list };
}

describe('what the preview role forges', () => {
  /** The key of the claim on the flag, and an entry for it. */
  async function realClaim(): Promise<{ key: Key; entry: object }> {
    const { preview } = createTwoSides();
    await preview.release(1, 'a', flag('on'));
    const [{ pk, sk }] = itemsOf(preview, 'CLAIM#') as [Item];
    const { pk: scope, sk: line } = ledgerKey(scopeOf(1), 'app');
    return { key: { pk, sk }, entry: ((preview.memory.peek(scope, line) as Item)['entries'] as [object])[0] };
  }

  test('[SEC-413] a claim does not make production delete a resource, or hand it over', async () => {
    const { key, entry } = await realClaim();
    const sides = createTwoSides();
    sides.provider.edit('flag', 'on');
    const holder = { scope: scopeOf('main', 'production'), line: 'other' };
    await forge(sides, key, { ...holder, users: [holder], handed: entry, writeId: 'x' });
    await forge(sides, ledgerKey(holder.scope, holder.line), { entries: [entry], protected: true });
    expect((await sides.release('one', flag('on'))).outcome).toBe('complete');
    const destroy = await sides.production.run(await destroyProduction(sides));
    const ended = destroy.phase === 'awaiting' ? await answer(sides.production, destroy) : destroy;
    expect([ended.outcome, sides.provider.writes, itemsOf(sides.production, 'CLAIM#')]).toEqual(['complete', [], []]);
  });

  test('[SEC-414] a mark that never ends holds production up for one job’s time', async () => {
    const { key } = await realClaim();
    const sides = createTwoSides();
    await forge(sides, key, { scope: scopeOf(1), line: 'app', writing: { run: 'none', until: 9e15 } });
    expect((await sides.release('one', flag('on'))).outcome).toBe('complete');
    expect(sides.provider.names()).toEqual(['flag=on']);
  });

  test('[SEC-415] so does a lock that is renewed for ever', async () => {
    const { sides, list } = withList();
    await sides.preview.release(1, 'a', listed('preview'), { providers });
    const [lock] = itemsOf(sides.preview, 'PARENT#') as [Item];
    sides.before.production = async () =>
      void (await forge(sides, lock, { expiresAt: sides.preview.clock.now() + 5000 }));
    expect((await sides.release('one', listed('live'), { providers })).outcome).toBe('complete');
    expect(list.origins).toEqual(['preview', 'live']);
  });

  test.each([
    { scope: 7, users: 'all', writing: 'yes' },
    { scope: '%#%#%#%', line: 'app', users: [null, { scope: scopeOf(1), line: '\ud800' }], format: 99 },
    { scope: scopeOf('x\n\u001b[2J'), line: 'app' },
  ])('a malformed claim is ignored: %j', async (claim) => {
    const { key, entry } = await realClaim();
    const sides = createTwoSides();
    sides.provider.edit('flag', 'by hand');
    await forge(sides, key, claim);
    await forge(sides, ledgerKey(String(claim.scope), 'app'), { entries: [null, entry] });
    const run = await sides.request('one', flag('on'));
    expect((await sides.production.report(run.id)).lines[0]?.notes?.['takes']).toBeUndefined();
    expect((await answer(sides.production, run)).outcome).toBe('complete');
  });
});
