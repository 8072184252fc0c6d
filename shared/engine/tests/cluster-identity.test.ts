/** A release is its cluster, namespace and name: who owns it, and what happens when the line changes. */

import { describe, expect, test } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { putClusterPolicy, releaseLine } from '../../../test/support/harness/clusters.ts';
import { stackLine } from '../../../test/support/harness/stacks.ts';
import { fakeKubeconfig } from '../../../test/support/ports/fake-clusters.ts';
import { anyReader } from '../../advice/reader.ts';
import { hintOf, say } from '../../advice/sentences.ts';
import type { Problem } from '../../errors/error.ts';
import { appOf, openScope, preview, production, prune } from './cluster.fixture.ts';
import { offering } from './steps.fixture.ts';

const app = releaseLine({ a: '1' });
const destroy = { intent: 'destroy' } as const;
const adopt = { options: { busy: 'fail', adopt: 'app' } } as const;

test('a prune that can read the plan keeps the entry of an earlier address, and its advice removes that', async () => {
  const { harness, clusters, apply, command, shop, entries } = openScope({ ...preview, pullRequest: 7 });
  await apply([{ ...app, namespace: 'earlier' }]);
  await apply([app]);
  clusters.all.set('alias', clusters.at('one'));
  harness.secrets.set('KUBECONFIG', fakeKubeconfig('alias'));
  await apply([app]);
  expect(hintOf(appOf(await command(prune))?.problem as Problem)).toMatch(
    /forget app --orphans.*also forgets `helm earlier\/shop/,
  );
  await command({ ...prune, options: { ...prune.options, forget: true, orphans: true, only: 'app' } });
  expect(await apply([app])).toMatchObject({ status: 'complete', drift: [] });
  expect([entries().length, shop().revisions.length]).toEqual([1, 1]);
});

test.each([
  [
    'the same cluster',
    'alias',
    /^helm web\/shop has an entry under an earlier address.*`lockkeeper resource forget app --orphans/,
  ],
  ['another cluster', 'two', /(?=.*`lockkeeper resource prune app).*so the prune may keep it/],
])('a plan, an apply and the list of orphans say what to do after a new address for %s', async (_, host, advice) => {
  const { harness, clusters, apply, command } = openScope({ ...preview, pullRequest: 7 });
  await apply([app]);
  clusters.all.set('alias', clusters.at('one'));
  harness.secrets.set('KUBECONFIG', fakeKubeconfig(host));
  for (const { drift } of [
    await apply([app], { intent: 'plan' }),
    await apply([app]),
    await command({ intent: 'prune' }),
  ])
    expect(drift.map(({ kind, message, next = [] }) => [kind, say(anyReader, message, ...next)])).toEqual([
      ['orphan', expect.stringMatching(advice)],
    ]);
});

test('a destroy that needs a second approval names what the first has deleted', async () => {
  const { harness, apply, releases } = openScope(production);
  await apply([app]);
  await apply([{ ...app, namespace: 'next' }]);
  const id = await harness.command({ commit: 'c2', ...production, ...destroy });
  await harness.quiet();
  await answer(harness, await harness.run(id));
  expect([...releases.keys()]).toEqual(['web/shop']);
  expect(await harness.report(id)).toMatchObject({ status: 'awaiting', done: ['helm next/shop'] });
});

describe.each([
  ['one job', preview],
  ['an approved plan', production],
])('with %s', (_, where) => {
  test('a renamed line with a moved chart keeps its release, and may delete objects from it', async () => {
    const { apply, command, shop, releases, entries } = openScope(where);
    await apply([releaseLine({ a: '1', b: '1' })]);
    const { lineage } = shop();
    expect(await apply([{ ...app, id: 'shop', chart: 'charts/shop' }])).toMatchObject({ status: 'complete' });
    expect(shop()).toMatchObject({ lineage, revisions: { length: 2 } });
    expect(entries()).toHaveLength(1);
    await command(destroy);
    expect(releases.size).toBe(0);
  });

  test('a new namespace gets a new release, and a prune removes only the one that the plan has left', async () => {
    const { apply, command, releases } = openScope(where);
    await apply([app]);
    expect(await apply([{ ...app, namespace: 'next' }])).toMatchObject({ status: 'complete' });
    expect([...releases.keys()]).toEqual(['web/shop', 'next/shop']);
    expect(await apply([app])).toMatchObject({ status: 'complete' });
    await command(prune);
    expect([...releases.keys()]).toEqual(['web/shop']);
  });

  test('a kubeconfig for another cluster installs there, and a prune uses the earlier one', async () => {
    const { harness, clusters, apply, command, releases } = openScope(where);
    await apply([app]);
    harness.secrets.set('KUBECONFIG', fakeKubeconfig('two'));
    expect(await apply([app])).toMatchObject({ status: 'complete' });
    await command(prune);
    expect([releases.size, clusters.at('two').releases.size]).toEqual([0, 1]);
  });

  test('a new address of the same cluster keeps the release', async () => {
    const { harness, clusters, apply, command, shop, releases } = openScope(where);
    await apply([app]);
    clusters.all.set('alias', clusters.at('one'));
    harness.secrets.set('KUBECONFIG', fakeKubeconfig('alias'));
    expect(await apply([app])).toMatchObject({ status: 'complete' });
    await command(prune);
    expect(shop().revisions).toHaveLength(1);
    await command(destroy);
    expect(releases.size).toBe(0);
  });

  test('another cluster at the same address is refused until the line is forgotten', async () => {
    const { clusters, apply, command, releases, installByHand } = openScope(where);
    await apply([app]);
    clusters.at('one').uid = 'rebuilt';
    installByHand({ a: 'theirs' });
    const refused = { code: 'STATE_CHANGED', message: expect.stringContaining('in another cluster') };
    expect(appOf(await apply([app]))?.problem).toMatchObject(refused);
    expect(appOf(await command(destroy))?.problem).toMatchObject(refused);
    expect(releases.get('web/shop')?.live).toEqual({ a: 'theirs' });
    releases.clear();
    await command({ intent: 'prune', options: { busy: 'fail', confirmed: true, forget: true, only: 'app' } });
    expect(await apply([app])).toMatchObject({ status: 'complete' });
  });

  test('a release that was uninstalled by hand is installed again, or just dropped', async () => {
    const { apply, command, shop, releases, entries } = openScope(where);
    await apply([app]);
    releases.clear();
    expect(await apply([app])).toMatchObject({ status: 'complete' });
    expect(shop().live).toEqual({ a: '1' });
    releases.clear();
    expect(await command(destroy)).toMatchObject({ status: 'complete' });
    expect(entries()).toEqual([]);
  });

  test('a release that somebody installed in place of ours is neither changed nor deleted', async () => {
    const { apply, command, shop, installByHand, entries } = openScope(where);
    await apply([app]);
    installByHand({ a: 'theirs' });
    expect(appOf(await apply([app]))?.problem?.code).toBe('ADOPT_REQUIRED');
    expect(await command(destroy)).toMatchObject({ status: 'complete' });
    expect([shop().live, entries()]).toEqual([{ a: 'theirs' }, []]);
  });

  test.each([
    ['the command', {}, adopt],
    ['the parameter', { adopt: true }, {}],
  ])('an existing release is adopted by %s, and never deleted', async (_by, params, options) => {
    const { apply, command, shop, installByHand, entries } = openScope(where);
    installByHand({ a: '0', old: '0' });
    shop().live['a'] = 'edited';
    expect(appOf(await apply([app]))).toMatchObject({
      status: 'blocked',
      problem: { code: 'ADOPT_REQUIRED', next: offering({ verb: 'adopt', line: 'app' }) },
    });
    expect([shop().revisions.length, entries()]).toEqual([1, []]);
    expect(await apply([{ ...app, ...params }], options)).toMatchObject({ status: 'complete' });
    expect(await apply([releaseLine({ a: '2' })])).toMatchObject({ status: 'complete' });
    await command(destroy);
    expect([shop().live, entries()]).toEqual([{ a: '2' }, []]);
  });

  test('an existing release that matches the line needs adopt too', async () => {
    const { apply, installByHand, entries } = openScope(where);
    installByHand({ a: '1' });
    expect(appOf(await apply([app]))?.problem?.code).toBe('ADOPT_REQUIRED');
    expect(await apply([app], adopt)).toMatchObject({ status: 'complete' });
    expect(entries()).toMatchObject([{ createdBy: 'adopted' }]);
  });

  test('adopt is refused when everything is ours', async () => {
    const { apply, shop } = openScope(where);
    await apply([app]);
    expect(appOf(await apply([releaseLine({ a: '2' })], adopt))?.problem?.code).toBe('NOTHING_TO_ADOPT');
    expect(shop().live).toEqual({ a: '1' });
  });

  test('a removal signs in with the rotated credential', async () => {
    const { harness, clusters, apply, command, releases } = openScope(where);
    await apply([app]);
    expect(releases.size).toBe(1);
    clusters.at('one').token = 'CANARY-rotated';
    harness.secrets.set('KUBECONFIG', fakeKubeconfig('one', 'CANARY-rotated'));
    expect(await command(destroy)).toMatchObject({ status: 'complete' });
    expect(releases.size).toBe(0);
    expect(JSON.stringify([harness.memory.items(), harness.logged])).not.toContain('CANARY');
  });
});

test('[MUT-470] a release that no line manages is never overwritten', async () => {
  const { apply, shop, installByHand } = openScope();
  installByHand({ a: 'theirs' });
  await apply([app]);
  await apply([app], { options: { busy: 'fail', reconcile: true } });
  expect(shop().live).toEqual({ a: 'theirs' });
});

test('[MUT-471] an object that exists blocks the line until it is adopted, and then keeps the release', async () => {
  const { clusters, apply, command, releases } = openScope();
  clusters.at('one').loose.add('a');
  expect(appOf(await apply([app]))?.problem?.message).toContain('ConfigMap/web/a already exists');
  expect(releases.size).toBe(0);
  expect(await apply([app], adopt)).toMatchObject({ status: 'complete' });
  await command(destroy);
  expect(releases.size).toBe(1);
});

test('[MUT-472] a removal does not follow its secret to another cluster', async () => {
  const { harness, apply, command, releases } = openScope();
  await apply([app]);
  expect(releases.size).toBe(1);
  harness.secrets.set('KUBECONFIG', fakeKubeconfig('two'));
  expect(await command(destroy)).toMatchObject({ status: 'complete' });
  expect(releases.size).toBe(0);
});

test.each(['one', 'alias'])('another pull request cannot take the release through %s [SEC-470]', async (host) => {
  const { harness, clusters, shop } = openScope();
  clusters.all.set('alias', clusters.at('one'));
  await harness.release(7, 'seven', [app]);
  harness.secrets.set('KUBECONFIG', fakeKubeconfig(host));
  const second = await harness.release(8, 'eight', [releaseLine({ a: '8' }, { adopt: true })]);
  expect(appOf(await harness.report(second.id))?.problem).toMatchObject({
    code: 'OWNED_BY_OTHER_SCOPE',
    hint: expect.stringContaining('its own namespace or name'),
  });
  await harness.close(8, 'eight');
  expect(shop().live).toEqual({ a: '1' });
});

test('pull requests get a namespace each from ctx.slug', async () => {
  const { harness, releases } = openScope();
  for (const number of [7, 8]) await harness.release(number, `c${number}`, [{ ...app, namespace: '${ctx.slug}' }]);
  await harness.close(7, 'c7');
  expect([...releases.keys()]).toEqual(['pr-8/shop']);
});

test('one namespace and name serve EKS clusters of one name in two accounts', async () => {
  const credentials = { accessKeyId: 'id', secretAccessKey: 'CANARY-key', sessionToken: 'CANARY-session' };
  const { harness, apply, entries, clusters } = openScope(preview, {
    roles: { assume: async () => credentials } as never,
  });
  const rolesIn = (account: string) => {
    const role = `arn:aws:iam::${account}:role/lockkeeper-stack-cluster`;
    return { stacks: { plan_role: role, apply_role: role } };
  };
  putClusterPolicy(harness, rolesIn('111122223333'), rolesIn('444455556666'));
  const line = { ...app, kubeconfig: { eks: 'main', region: 'eu-central-1' } };
  await apply([line]);
  clusters.all.delete('main');
  clusters.at('main').uid = 'of the other account';
  expect(await apply([line], production)).toMatchObject({ status: 'complete' });
  expect(entries()).toHaveLength(2);
});

test('a close removes the release with the kubeconfig that another line gave it, before that line', async () => {
  const { harness, releases, entries } = openScope();
  const cluster = stackLine('cluster', { kubeconfig: { secret: 'env://KUBECONFIG' } }, { outputs: ['kubeconfig'] });
  await harness.release(7, 'one', [cluster, { ...app, kubeconfig: { from: 'cluster.kubeconfig' } }]);
  expect(releases.size).toBe(1);
  harness.secrets.clear();
  await harness.close(7, 'one');
  expect([releases.size, entries()]).toEqual([0, []]);
  expect(harness.runner.began.filter(({ work }) => work.destroys).map(({ work }) => work.tool)).toEqual([
    'helm',
    'terraform',
  ]);
  expect(JSON.stringify([harness.memory.items(), harness.logged])).not.toContain('CANARY');
});

test('a plan that waits for its kubeconfig does not call the release an orphan', async () => {
  const { harness, apply } = openScope();
  const lines = (name: string) => [
    stackLine('cluster', { kubeconfig: { secret: `env://${name}` } }, { outputs: ['kubeconfig'] }),
    { ...app, kubeconfig: { from: 'cluster.kubeconfig' } },
  ];
  await apply(lines('KUBECONFIG'));
  harness.secrets.set('NEXT', fakeKubeconfig('one', 'CANARY-next'));
  const report = await apply(lines('NEXT'), { intent: 'plan' });
  expect(appOf(report)?.status).toBe('pending');
  expect(report.drift).toEqual([]);
});

test.each([
  ['keeps them in a protected environment', production, {}, 1],
  ['deletes them there if the line says so', production, { delete_volumes: true }, 0],
  ['deletes them in a preview', preview, {}, 0],
  ['keeps them there if the line says so', preview, { delete_volumes: false }, 1],
])('a removal with volumes %s', async (_, where, params, kept) => {
  const { apply, command } = openScope(where);
  await apply([{ ...app, ...params }]);
  const report = await command(destroy);
  expect(JSON.stringify(report).includes('PersistentVolumeClaim/web/data (the environment is protected)')).toBe(
    kept > 0,
  );
});
