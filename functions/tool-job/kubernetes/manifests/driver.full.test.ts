import { describe, expect, it, onTestFinished } from 'vitest';
import type { StateVersion } from '../../../../shared/model/iac/tool-work.ts';
import { hasCluster } from '../../../../test/support/kubernetes/cluster.ts';
import { addresses, missingImage } from '../../../../test/support/kubernetes/nodes.ts';
import { configMap, object, openLineFixture, summary, workload } from './line.fixture.ts';

function definition(group: string): object {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const spec = { group, scope: 'Namespaced', names: { kind: 'Cache', plural: 'caches' }, versions };
  return object('apiextensions.k8s.io/v1/CustomResourceDefinition', `caches.${group}`, { spec });
}

/** Creates a CRD. Returns a wrapper for kubectl that deletes the CRD just before the job lists its objects. */
async function vanishingKind({ cluster, namespace }: Awaited<ReturnType<typeof openLineFixture>>) {
  const group = `${namespace}.example.test`;
  const isServed = async () => (await cluster.api.get(`/apis/${group}/v1`)) !== undefined;
  await cluster.api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition(group));
  await expect.poll(isServed, { timeout: 300_000 }).toBe(true);
  const kubectl = `#!/bin/sh
PATH=\${PATH#*:}
case "$*" in get*caches.${group}*)
  kubectl delete crd caches.${group} --ignore-not-found > /dev/null
  while kubectl api-resources | grep -q ${group}; do :; done ;;
esac
exec kubectl "$@"
`;
  return { kubectl, isServed };
}

describe.skipIf(!hasCluster())('a manifests line in a real cluster', { timeout: 600_000 }, () => {
  it('plans a kustomization without creating anything, applies the saved plan, and returns its addresses', async () => {
    const line = await openLineFixture();
    const { cluster, namespace } = line;
    onTestFinished(cluster.simulateNodes(namespace));
    const group = `${namespace}.example.test`;
    const base = [
      object(`${group}/v1/Cache`, 'pages'),
      workload('Deployment', 'web', 'example.test/web:old'),
      object('v1/Service', 'web', { spec: { type: 'LoadBalancer', ports: [{ port: 8080 }] } }),
      definition(group),
      object('v1/Namespace', namespace),
    ];
    const files = {
      'base/all.json': base.map((one) => JSON.stringify(one)).join('\n---\n'),
      'base/kustomization.yaml': 'resources: [all.json]',
      'k8s/kustomization.yaml': 'resources: [../base]\nconfigMapGenerator: [{ name: env, literals: ["DB=${db}"] }]',
    };
    const work = { variables: { 'image:example.test/web': 'abc123', db: 'orders' } };

    const plan = await line.plan([], { files, work });
    expect(await cluster.api.get(line.path())).toBeUndefined();
    const approval = await line.approve(plan);
    const { outputs } = await line.apply([], approval);

    expect(outputs).toMatchObject({ revision: { value: 1 }, url: { value: `http://${addresses.service}:8080` } });
    expect(JSON.stringify(await cluster.api.list(line.path('pods')))).toContain('example.test/web:abc123');
    expect(await cluster.api.list(line.path('configmaps'))).toContainEqual(
      expect.objectContaining({ data: { DB: 'orders' } }),
    );
    expect(await line.plan([], { files, work })).toMatchObject({ changes: [], outputs });
    expect(await line.fail([], approval)).toMatchObject({ cause: 'state-moved' });

    const { kept } = await line.destroy();
    expect(kept).toEqual([{ address: expect.stringContaining(group), reason: expect.stringContaining('delete_crds') }]);
    expect(await cluster.api.get(line.path())).toBeUndefined();
  });

  it('keeps a CRD while an object of its kind stays, despite delete_crds', async () => {
    const line = await openLineFixture();
    const group = `${line.namespace}.example.test`;
    const cache = object(`${group}/v1/Cache`, 'pages');
    const kept = { ...cache, metadata: { name: 'pages', annotations: { 'helm.sh/resource-policy': 'keep' } } };
    const [other, options] = [configMap('other', {}), { line: { deletesCrds: true } }];
    await line.apply([definition(group), cache, other], options);
    expect(summary(await line.plan([other], options))).toHaveLength(2);
    await line.apply([definition(group), kept, other], options);
    const outcome = await line.apply([other], options);
    expect(outcome.kept).toContainEqual({ address: expect.stringContaining(group), reason: 'it holds `Cache/pages`' });
    expect(await line.cluster.api.get(`/apis/${group}/v1/namespaces/${line.namespace}/caches/pages`)).toBeDefined();
  });

  it('explains a time-out without the secret that the cluster repeats, and restores the revision before', async () => {
    const line = await openLineFixture();
    const { api } = line.cluster;
    onTestFinished(line.cluster.simulateNodes(line.namespace));
    const secret = 'canary-5d1f0c77';
    const first = await line.apply([configMap('old', { a: '1' })]);
    const broken = [workload('Deployment', 'web', missingImage)];
    await line.apply(broken, { line: { waits: false } });
    const pods = async (): Promise<string> => JSON.stringify(await api.list(line.path('pods')));
    await expect.poll(pods, { timeout: 300_000 }).toContain('ImagePullBackOff');
    const [{ metadata } = { metadata: {} }] = await api.list(line.path('pods'));
    const event = { reason: 'Failed', type: 'Warning', message: `No login with ${secret} or ${btoa(secret)}` };
    const involvedObject = { kind: 'Pod', ...metadata };
    await api.create(line.path('events'), { metadata: { name: 'pull' }, involvedObject, ...event });

    const changed = [...broken, configMap('new')];
    const failed = await line.fail(changed, { line: { timeoutMs: 0 }, work: { mask: [secret] } });

    expect(failed).toMatchObject({ cause: 'not-ready', state: { serial: 3 } });
    expect(failed.message).toMatch(/web: 0 of 1 pods.*ImagePullBackOff.*Condition Available=False.*No login with/);
    expect(JSON.stringify(failed)).not.toMatch(new RegExp(`${secret}|${btoa(secret)}`));
    expect(summary(await line.plan(changed))).toEqual(['update ConfigMap lockkeeper.shop']);

    const restores = { to: first.state as StateVersion, from: failed.state as StateVersion };
    const restored = await line.apply([], { work: { restores } });
    expect(summary(restored)).toEqual(['delete ConfigMap new', 'create ConfigMap old', 'delete Deployment web']);
    expect(await line.names('deployments', 'apis/apps/v1')).toEqual([]);
  });

  it('takes and deletes only what is its own', async () => {
    const line = await openLineFixture();
    const { api } = line.cluster;
    await api.create('/api/v1/namespaces', { metadata: { name: line.namespace } });
    await api.create(line.path('configmaps'), configMap('there'));
    const all = ['there', 'replaced', 'ours'].map((name) => configMap(name));

    expect(await line.fail(all)).toMatchObject({ cause: 'adopt-required' });
    await line.apply(all, { line: { adopts: true } });
    expect(await line.fail([configMap('ours')], { line: { name: 'other', adopts: true } })).toMatchObject({
      cause: 'owned-by-other',
      message: expect.stringContaining('not of this scope'),
    });
    const { annotations } = (await api.get(line.path('configmaps/replaced')))?.metadata ?? {};
    await api.delete(line.path('configmaps/replaced'));
    await api.create(line.path('configmaps'), { metadata: { name: 'replaced', annotations } });
    const removed = await line.destroy();

    expect(summary(removed)).toEqual(['delete ConfigMap ours']);
    expect(removed.kept?.map(({ reason }) => reason)).toEqual(['it was adopted', expect.stringContaining('replaced')]);
    expect(await line.names('configmaps')).toEqual(expect.arrayContaining(['replaced', 'there']));
  });

  it('finds its objects by their marks once the inventory is emptied or gone, and deletes no copy', async () => {
    const line = await openLineFixture();
    const { api } = line.cluster;
    const role = object('rbac.authorization.k8s.io/v1/ClusterRole', line.namespace);
    const { state } = await line.apply([configMap('old'), role]);
    const { annotations } = (await api.get(line.path('configmaps/old')))?.metadata ?? {};
    await api.create(line.path('configmaps'), { metadata: { name: 'copy', annotations } });
    const inventory = JSON.stringify({ format: 1, revision: 1, completed: 1, objects: [], kept: [] });
    await api.patch(line.path('configmaps/lockkeeper.shop'), { data: { inventory } });
    expect(summary(await line.plan([role]))).toEqual(['delete ConfigMap old']);

    await api.delete(line.path('configmaps/lockkeeper.shop'));
    const { kept } = await line.destroy({ line: { recorded: state ?? {} } });

    expect(kept?.[0]).toMatchObject({ address: `ConfigMap/${line.namespace}/copy` });
    expect((await line.names('configmaps')).filter((name) => name !== 'kube-root-ca.crt')).toEqual(['copy']);
    expect(await api.get(`/apis/rbac.authorization.k8s.io/v1/clusterroles/${line.namespace}`)).toBeUndefined();
  });

  it('finds its objects although someone deletes a CRD during the search', async () => {
    const line = await openLineFixture();
    const { state } = await line.apply([configMap('old')]);
    await line.cluster.api.delete(line.path('configmaps/lockkeeper.shop'));
    const { kubectl, isServed } = await vanishingKind(line);

    const plan = await line.plan([configMap('new')], { kubectl, line: { recorded: state ?? {} } });

    expect(summary(plan)).toContain('delete ConfigMap old');
    expect(await isServed()).toBe(false);
  });

  it('removes its namespace although someone deletes a CRD while it is checked', async () => {
    const line = await openLineFixture();
    await line.apply([configMap('only')]);
    const { kubectl, isServed } = await vanishingKind(line);

    const plan = await line.plan([], { kubectl, work: { destroys: true } });

    expect(summary(plan)).toContain(`delete Namespace ${line.namespace}`);
    expect(await isServed()).toBe(false);
  });

  it('keeps a StatefulSet’s claims, and their namespace, although its policy deletes them', async () => {
    const line = await openLineFixture();
    const { api } = line.cluster;
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    const set = workload('StatefulSet', 'db', 'example.test/db', {
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' },
    });
    const claims = async (): Promise<unknown[]> =>
      (await api.list(line.path('persistentvolumeclaims'))).map(
        ({ metadata }) => metadata.ownerReferences?.length ?? 0,
      );
    await line.apply([set], { line: { waits: false } });
    await expect.poll(claims, { timeout: 300_000 }).toEqual([1]);

    const { kept } = await line.destroy({ line: { deletesVolumes: false } });

    expect(kept?.map(({ reason }) => reason)).toEqual([
      expect.stringContaining('delete_volumes'),
      'it holds `PersistentVolumeClaim/data-db-0`',
    ]);
    expect(await claims()).toEqual([0]);
  });

  it('leaves a shared namespace to the last line, and names the finalizer that holds an object', async () => {
    const line = await openLineFixture();
    const { api } = line.cluster;
    const other = { line: { name: 'other' } };
    await line.apply([object('v1/ConfigMap', 'held', {}, { finalizers: ['example.test/backup'] })]);
    await line.apply([configMap('second')], other);

    const stuck = await line.fail([], { line: { timeoutMs: 0 }, work: { destroys: true } });
    expect(stuck.message).toContain('/held: it is held by the finalizer example.test/backup.');
    expect((await line.destroy(other)).kept?.[0]?.reason).toContain('ConfigMap/lockkeeper.shop');
    await api.patch(line.path('configmaps/held'), { metadata: { finalizers: null } });

    expect((await line.destroy()).kept).toBeUndefined();
    expect(await api.get(line.path())).toBeUndefined();
  });

  it('waits for an earlier revision once `wait` is turned on', async () => {
    const line = await openLineFixture();
    const files = [workload('Deployment', 'web', 'example.test/web:1')];
    await line.apply(files, { line: { waits: false } });
    expect(await line.fail(files, { line: { waits: true, timeoutMs: 0 } })).toMatchObject({ cause: 'not-ready' });
  });

  it('sees no drift in an object that a failed apply deleted', async () => {
    const line = await openLineFixture();
    const held = object('v1/ConfigMap', 'held', {}, { finalizers: ['example.test/backup'] });
    const first = [held, configMap('stays')];
    await line.apply(first);
    await line.fail([configMap('stays')], { line: { timeoutMs: 0 } });
    await line.cluster.api.patch(line.path('configmaps/held'), { metadata: { finalizers: null } });

    const revert = await line.plan(first);
    expect(summary(revert)).toEqual(['create ConfigMap held']);
    expect(revert.drift.map(({ status }) => status)).toEqual(['pending', 'in-sync']);
  });

  it('creates an object again only after an unfinished removal has let it go, and sees no drift in that', async () => {
    const line = await openLineFixture();
    const { api } = line.cluster;
    const objects = [configMap('held')];
    await line.apply(objects);
    await api.patch(line.path('configmaps/held'), { metadata: { finalizers: ['example.test/backup'] } });
    await line.fail([], { line: { timeoutMs: 0 }, work: { destroys: true } });

    const stuck = await line.fail(objects, { line: { timeoutMs: 0 } });
    expect(stuck.message).toContain('/held: it is held by the finalizer example.test/backup.');
    await api.patch(line.path('configmaps/held'), { metadata: { finalizers: null } });

    const plan = await line.plan(objects);
    expect(summary(plan)).toEqual(['create ConfigMap held']);
    expect(plan.drift.map(({ status }) => status)).toEqual(['pending']);
  });

  it('finishes an adoption whose job died after it had claimed the fields', async () => {
    const line = await openLineFixture();
    await line.cluster.api.create('/api/v1/namespaces', { metadata: { name: line.namespace } });
    const input = JSON.stringify(configMap('app', { old: '1', kept: '1' }));
    await line.cluster.kubectl(['apply', '--filename=-', `--namespace=${line.namespace}`], { input });
    const [objects, options] = [[configMap('app', { kept: '1' })], { line: { adopts: true } }];
    const data = async () => (await line.cluster.api.get(line.path('configmaps/app')))?.data;

    expect((await line.fail(objects, { ...options, diesAtWrite: 2 })).message).toContain('take over the fields');
    expect(await data()).toHaveProperty('old');
    expect((await line.apply(objects, options)).changes[0]?.paths).toContain('data.old');
    expect(await data()).toEqual({ kept: '1' });
  });

  it('leaves nothing behind when jobs die at one write after another, each with other files', async () => {
    const line = await openLineFixture();
    // The namespace; the inventory; the objects; the deletions; the inventory again.
    for (const [attempt, diesAtWrite] of [1, 1, 2, 3].entries())
      await line.fail([configMap(`attempt-${attempt}`)], { diesAtWrite });
    await line.fail([configMap('last')], { diesAtWrite: 4 });

    expect(await line.plan([configMap('last')])).toMatchObject({ changes: [], state: { serial: 4 } });
    const names = await line.names('configmaps');
    expect(names.filter((name) => name !== 'kube-root-ca.crt')).toEqual(['last', 'lockkeeper.shop']);
  });
});
