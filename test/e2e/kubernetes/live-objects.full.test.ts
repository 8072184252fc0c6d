/** Objects that other tools and controllers write too, and that the cluster removes or refuses. */
import { describe, expect, it } from 'vitest';
import { configMap, object, workload } from '../../../functions/tool-job/kubernetes/manifests/line.fixture.ts';
import { hasCluster } from '../../support/kubernetes/cluster.ts';
import { crdOf, expiringJob, openRepository, type Tool } from './repository.ts';

const tools: readonly Tool[] = ['helm', 'manifests'];
const storage = (size: string) => ({ accessModes: ['ReadWriteOnce'], resources: { requests: { storage: size } } });

describe.skipIf(!hasCluster())('a line in a cluster that others use', { timeout: 600_000 }, () => {
  it.each(tools)('adopts with %s the fields of deployment tools, and not a controller’s', async (tool) => {
    const { commit, run, kubectl, get } = await openRepository();
    const claim = (more = {}) => object('v1/PersistentVolumeClaim', 'orders', { spec: { ...storage('1Gi'), ...more } });
    const service = (port: number) => object('v1/Service', 'web', { spec: { ports: [{ name: 'http', port }] } });
    const secret = (stringData: object) => object('v1/Secret', 'login', { stringData });
    const argo = [
      configMap('app', { later: '1', now: '1', both: '1' }),
      secret({ old: 'canary-old', user: 'canary-user' }),
    ];
    await kubectl('apply --server-side --field-manager=argocd-controller -f -', ...argo);
    await kubectl('apply --server-side --field-manager=injector -f -', configMap('app', { injected: '1', both: '1' }));
    await kubectl(
      'apply -f -',
      workload('Deployment', 'web', 'web:1', { replicas: 3, minReadySeconds: 5 }),
      claim({ storageClassName: 'fast' }),
      service(80),
    );
    await kubectl(
      'create --save-config -f -',
      configMap('typed', { later: '1', mine: '1' }),
      configMap('bare', { later: '1', mine: '1' }),
    );
    await kubectl('patch configmap bare --type=merge -p {"metadata":{"managedFields":[{}]}}');
    const declare = (data: object, spec = {}) =>
      commit({
        app: {
          tool,
          adopt: true,
          objects: [
            configMap('app', data),
            configMap('typed', data),
            configMap('bare', data),
            workload('Deployment', 'web', 'web:1', spec),
            claim(),
            service(81),
            secret({ user: 'canary-user' }),
          ],
        },
      });

    declare({ later: '1', both: '1' });
    const { text, lines } = await run('apply');
    for (const shown of ['data.now', 'data.old', 'spec.minReadySeconds', 'orders keeps the fields'])
      expect(text).toContain(shown);
    expect(text).not.toMatch(/data\.injected|progressDeadlineSeconds/);
    expect(lines['app']?.notes?.['takes over']).toContain('from `argocd-controller`');
    declare({}, { strategy: { type: 'Recreate' } });
    expect((await run('apply')).text).toMatch(/keeps `data\.both.*because injector/);

    expect((await get('configmaps/app'))?.data).toEqual({ both: '1', injected: '1' });
    for (const name of ['typed', 'bare']) expect((await get(`configmaps/${name}`))?.data).toEqual({ mine: '1' });
    expect(Object.keys((await get('secrets/login'))?.data ?? {})).toEqual(['user']);
    expect((await get('services/web'))?.spec).toMatchObject({ ports: [{ port: 81 }] });
    const { replicas, minReadySeconds, strategy } = (await get('deployments/web', 'apis/apps/v1'))?.spec ?? {};
    expect([replicas, minReadySeconds, strategy]).toEqual([3, undefined, { type: 'Recreate' }]);
  });

  it.each(tools)('leaves with %s a controller’s fields and an expired Job as they are', async (tool) => {
    const { commit, run, get, cluster, path } = await openRepository();
    const declare = (version: string, image: string) =>
      commit({
        app: {
          tool,
          controller_fields: { 'ConfigMap/*-tls': ['data["tls.crt"]', 'data.unset'] },
          objects: [configMap('web-tls', { 'tls.crt': '', unset: version, version }), expiringJob(image)],
        },
      });
    const seed = path('jobs/seed', 'apis/batch/v1');
    declare('1', 'seed:1');
    await run('apply');
    await cluster.api.patch(path('configmaps/web-tls'), { data: { 'tls.crt': 'issued' } });
    await cluster.api.delete(`${seed}?propagationPolicy=Background`);

    expect((await run('apply')).lines['app']?.status).toBe('unchanged');
    declare('2', 'seed:1');
    await run('apply');
    await run('rollback --env preview');
    await run(`approve ${(await run('apply', 'awaiting')).digest}`);
    expect(await cluster.api.get(seed)).toBeUndefined();
    declare('2', 'seed:2');
    expect((await run('apply')).text).not.toContain('outside Lockkeeper');
    expect(await cluster.api.get(seed)).toBeDefined();
    expect((await get('configmaps/web-tls'))?.data).toEqual({ 'tls.crt': 'issued', unset: '1', version: '2' });
  });

  it.each(tools)('keeps with %s the claim of a StatefulSet if the advice on its size is followed', async (tool) => {
    const { commit, run, get, kubectl } = await openRepository();
    const declare = (size: string) =>
      commit({
        app: {
          tool,
          objects: [
            workload('StatefulSet', 'db', 'db:1', {
              volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: storage(size) }],
              persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' },
            }),
          ],
        },
      });
    const claim = async () => (await get('persistentvolumeclaims/data-db-0'))?.metadata;
    declare('1Gi');
    await run('apply');
    await expect.poll(claim, { timeout: 120_000 }).toHaveProperty('ownerReferences');
    const { uid } = (await claim()) ?? {};
    declare('2Gi');
    await kubectl(/`kubectl (.*?)`/.exec((await run('apply', 'failed')).text)?.[1] ?? '');
    await run('apply');
    expect([(await claim())?.uid, (await claim())?.deletionTimestamp]).toEqual([uid, undefined]);
  });

  it.each(tools)('removes with %s no field that the approver did not see, and keeps what it adopted', async (tool) => {
    const { commit, run, get, kubectl } = await openRepository();
    const ask = async () => `approve ${(await run('apply --env production', 'awaiting')).digest}`;
    await kubectl('apply -f -', configMap('app', { kept: '1' }));
    commit({ app: { tool, adopt: true, objects: [configMap('app', { kept: '1' })] } });
    const approval = await ask();
    await kubectl('apply -f -', configMap('app', { kept: '1', added: '1' }));
    const again = await run(approval, 'awaiting');
    expect([again.text, (await get('configmaps/app'))?.data?.['added']]).toEqual([
      expect.stringContaining('removes data.added'),
      '1',
    ]);
    await run(`approve ${again.digest}`);
    commit({ app: { tool, objects: [configMap('other')] } });
    expect((await run('plan --env production')).lines['app']?.notes?.['kept']).toContain('it was adopted');
  });

  it('upgrades a release that holds a kind or a version which is no longer served', async () => {
    const { commit, run, get, kubectl, namespace, cluster } = await openRepository();
    const [gone, moved] = [`gone.${namespace}.test`, `moved.${namespace}.test`];
    await kubectl('create -f -', crdOf(gone), crdOf(moved));
    commit({
      app: { tool: 'helm', objects: [object(`${gone}/v1/Gadget`, 'one'), object(`${moved}/v1/Gadget`, 'two')] },
    });
    await run('apply');
    const { uid } = (await get('gadgets/two', `apis/${moved}/v1`))?.metadata ?? {};
    const schema = { openAPIV3Schema: { type: 'object' } };
    const versions = ['v1', 'v2'].map((name) => ({ name, schema, served: name === 'v2', storage: name === 'v2' }));
    await cluster.api.patch(`/apis/apiextensions.k8s.io/v1/customresourcedefinitions/gadgets.${moved}`, {
      spec: { versions },
    });
    await kubectl('delete -f -', crdOf(gone));
    commit({ app: { tool: 'helm', objects: [object(`${moved}/v2/Gadget`, 'two')] } });
    expect((await run('apply')).text).toContain(`drops \`Gadget.${gone}`);
    expect((await get('gadgets/two', `apis/${moved}/v2`))?.metadata.uid).toBe(uid);
  });
});
