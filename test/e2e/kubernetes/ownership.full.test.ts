/** Objects that move between lines, releases, tools and plans. */
import { describe, expect, it } from 'vitest';
import { configMap } from '../../../functions/tool-job/kubernetes/manifests/line.fixture.ts';
import { hasCluster } from '../../support/kubernetes/cluster.ts';
import { crdOf, expiringJob, openRepository, type Tool } from './repository.ts';

const pairs: [Tool, Tool][] = [
  ['helm', 'manifests'],
  ['manifests', 'helm'],
  ['helm', 'helm'],
  ['manifests', 'manifests'],
];
const line = (tool: Tool, ...names: string[]) => ({
  tool,
  objects: names.map((name) => configMap(name, { key: '1' })),
});

async function open(policy?: object) {
  const repository = await openRepository(policy);
  async function state(name: string) {
    const { metadata, data } = (await repository.get(`configmaps/${name}`)) ?? {};
    const { 'meta.helm.sh/release-name': release, 'lockkeeper.dev/owner': mark } = metadata?.annotations ?? {};
    return { uid: metadata?.uid, owner: [release, mark?.split('/')[1]].filter(Boolean).join(), data };
  }
  return { ...repository, state };
}

describe.skipIf(!hasCluster())('an object that moves', { timeout: 600_000 }, () => {
  it.each(pairs)('keeps its UID whether %s gives it first or takes it first from %s', async (a, b) => {
    const { commit, run, state, get } = await open();
    const values = { TOKEN: { secret: 'env://TOKEN' } };
    const holding = (tool: Tool, name: string) => ({
      tool,
      objects: [configMap(name, { key: '1', dropped: '1' }), configMap(`${name}-old`)],
    });
    commit({ a: holding(a, 'x'), b: holding(b, 'y') });
    await run('apply');
    const [x, y] = [await state('x'), await state('y')];

    commit({ a: { ...line(a, 'y'), values }, b: { ...line(b, 'x'), values } });
    const { notes } = (await run('apply --only a')).lines['a'] ?? {};
    expect(notes).toMatchObject({
      kept: expect.stringMatching(/\/x \(it moves to .*\/b\)/),
      'takes over': expect.stringMatching(/\/y \(removes data.dropped\) from .*\/b$/),
    });
    expect((await run('apply')).lines['a']?.status).toBe('unchanged');

    expect(await state('x')).toEqual({ uid: x.uid, owner: 'b', data: { key: '1' } });
    expect(await state('y')).toEqual({ uid: y.uid, owner: 'a', data: { key: '1' } });
    expect([await get('configmaps/x-old'), await get('configmaps/y-old')]).toEqual([undefined, undefined]);
  });

  it.each(pairs)('survives the approved change of its line from %s to %s, and the prune', async (from, to) => {
    const { commit, run, state, get } = await open();
    const approved = async (command: string) =>
      run(`approve ${(await run(`${command} --env production`, 'awaiting')).digest}`);
    commit({ app: line(from, 'x', 'old') });
    await approved('apply');
    const { uid } = await state('x');
    const name = from === to ? 'renamed' : 'app';
    commit({ app: { ...line(to, 'x'), name } });
    await approved('apply');
    expect((await approved('prune app')).text).not.toContain('belongs to');
    expect([await state('x'), await get('configmaps/old')]).toEqual([
      { uid, owner: name, data: { key: '1' } },
      undefined,
    ]);
  });

  it.each(pairs)('returns from %s to %s when the run is restored', async (b, a) => {
    const { commit, run, state } = await open();
    commit({ a: line(a, 'a', 'x'), b: line(b, 'b') });
    await run('apply');
    const before = await state('x');
    const broken = { ...line('manifests', 'Invalid_Name'), depends_on: ['b'] };
    commit({ a: line(a, 'a'), b: { ...line(b, 'b', 'x'), depends_on: ['a'] }, broken }, { rollback: 'restore' });
    await run('apply', 'failed');
    expect(await state('x')).toEqual(before);
  });

  it.each(pairs)('keeps its edit and its finished work from %s to %s, and outlives an undo', async (a, b) => {
    const { commit, run, state, kubectl, get } = await open();
    commit({ a: { tool: a, objects: [configMap('x', { key: '1' }), expiringJob('seed:1')] } });
    await run('apply');
    const { uid } = await state('x');
    await kubectl('patch configmap x -p {"data":{"key":"hotfix"}}');
    await kubectl('delete job seed');
    commit({ b: { tool: b, objects: [configMap('x', { key: '1' }), configMap('new'), expiringJob('seed:1')] } });
    expect((await run('apply', 'failed')).text).toContain('DRIFT_CHANGED');
    const { id } = await run('apply --reconcile');
    expect(await get('jobs/seed', 'apis/batch/v1')).toBeUndefined();
    await run(`undo ${id}`);
    expect([await state('x'), await get('configmaps/new')]).toEqual([
      { uid, owner: 'b', data: { key: '1' } },
      undefined,
    ]);
  });

  it.each(pairs)('waits in %s for %s of another plan, and goes once nothing declares it', async (a, b) => {
    const { commit, run, state, get } = await open({
      plans: [
        { name: 'one', path: 'one.yaml' },
        { name: 'two', path: 'two.yaml' },
      ],
    });
    commit({ a: line(a, 'a', 'x', 'y') }, {}, 'one.yaml');
    await run('apply --plan one.yaml');
    const before = await state('x');
    commit({ b: line(b, 'x', 'y') }, {}, 'two.yaml');
    expect((await run('apply --plan two.yaml', 'failed')).text).toContain('line a still declares it');
    commit({ a: line(a, 'a') }, {}, 'one.yaml');
    await run('apply --plan one.yaml');
    commit({ b: line(b, 'x') }, {}, 'two.yaml');
    await run('apply --plan two.yaml');
    await run('apply --plan one.yaml');
    expect([await state('x'), await get('configmaps/y')]).toEqual([{ ...before, owner: 'b' }, undefined]);

    commit({ a: line(a, 'a', 'x') }, {}, 'one.yaml');
    commit({}, {}, 'two.yaml');
    await run('apply --plan two.yaml');
    expect((await run('prune b --plan two.yaml', 'failed')).text).toContain('has not taken it over yet');
    expect((await state('x')).uid).toBe(before.uid);
  });
});

describe.skipIf(!hasCluster())('a CRD among a chart’s templates', { timeout: 600_000 }, () => {
  it('is shared while it matches, and can be adopted once its release is gone', async () => {
    const { commit, run, namespace, cluster, get } = await open();
    const group = `${namespace}.example.test`;
    const declare = (schema?: object) =>
      commit({
        app: { tool: 'helm', name: '${ctx.slug}', objects: [crdOf(group, schema), configMap('{{ .Release.Name }}')] },
      });
    declare();
    await run('apply --pr 1');
    await run('apply --pr 2');
    declare({ description: 'changed' });
    expect((await run('adopt app --pr 2', 'failed')).text).toContain('not of this scope');
    await run('destroy --pr 1');
    await run('adopt app --pr 2');
    await run('destroy --pr 2');
    expect(await get('configmaps/pr-2')).toBeUndefined();
    const crd = await cluster.api.get(`/apis/apiextensions.k8s.io/v1/customresourcedefinitions/gadgets.${group}`);
    expect(JSON.stringify(crd?.spec)).toContain('changed');
  });
});
