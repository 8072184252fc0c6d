import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasCluster } from '../../../../test/support/kubernetes/cluster.ts';
import { failingImage, missingImage } from '../../../../test/support/kubernetes/nodes.ts';
import { writeFiles } from '../../../../test/support/tools/git/repository.ts';
import { chartYaml, colour, configMap, hookOn, openReleaseFixture, stale, summary } from './release.fixture.ts';

const deployment = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 1
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: "{{ .Values.image }}" }] }
`;

const claim = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: NAME }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
`;

const crd = (group: string): string => `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.${group} }
spec:
  group: ${group}
  scope: Namespaced
  names: { plural: widgets, kind: Widget }
  versions:
    - { name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }
`;

describe.skipIf(!hasCluster())('a Helm release', { timeout: 600_000 }, () => {
  it('creates the CRDs in crds/ first, lists hooks, and releases a value that only a hook uses', async () => {
    const shop = await openReleaseFixture();
    const group = `${shop.namespace}.example.com`;
    const chart = {
      files: { 'chart/crds/widget.yaml': crd(group) },
      templates: {
        widget: `apiVersion: ${group}/v1\nkind: Widget\nmetadata: { name: one }`,
        migrate: configMap('migrate', '{ to: "{{ .Values.to }}" }', hookOn('pre-install,pre-upgrade')),
        test: configMap('test', '{}', hookOn('test')),
      },
    };
    const plan = await shop.plan({ ...chart, values: { to: 1 } });
    expect(summary(plan)).toEqual([`create CustomResourceDefinition widgets.${group}`, 'create Widget one']);
    const address = `ConfigMap/${shop.namespace}/migrate`;
    expect(plan.hooks).toEqual([{ address, events: ['pre-install'], change: 'new' }]);
    expect(plan.hookChanges).toEqual([{ address, action: 'create', paths: [] }]);
    expect(await shop.applySaved(plan, chart)).toMatchObject({ did: 'applied' });
    expect((await shop.plan({ ...chart, values: { to: 1, unused: 1 } })).hookChanges).toBeUndefined();
    const digestsOf = async (values: Record<string, number>) =>
      (await shop.plan({ ...chart, values, work: { diff: true } })).attributes?.changed;
    const refused = await digestsOf({ to: 2 });
    expect([refused?.length, await digestsOf({ to: 2, unused: 1 })]).toEqual([1, refused]);
    const second = await shop.release({ ...chart, values: { to: 2 } });
    expect(second.plan?.hookChanges).toEqual([{ address, action: 'update', paths: ['data.to'] }]);
    expect([summary(second), second.plan?.hooks?.[0]?.events]).toEqual([['update Release shop'], ['pre-upgrade']]);
    expect([await shop.data('migrate'), await shop.data('test')]).toEqual([{ to: '2' }, undefined]);

    // The hook's leftover does not keep our namespace, and a CRD that was deleted by hand does not stop Helm.
    await shop.cluster.kubectl(['delete', 'crd', `widgets.${group}`]);
    const removed = await shop.release({ work: { destroys: true } });
    expect(summary(removed)).toEqual([`delete Namespace ${shop.namespace}`, 'delete Release shop']);
  });

  it('takes a manual upgrade for drift, and installs again after an uninstall that kept the history', async () => {
    const shop = await openReleaseFixture({ templates: colour, values: { colour: 'blue' } });
    const first = await shop.release();
    writeFiles(shop.folder, { 'chart/Chart.yaml': chartYaml, 'chart/templates/a.yaml': colour.settings });
    await shop.helm('upgrade', 'shop', join(shop.folder, 'chart'), '--set=colour=red');
    expect(await shop.run()).toMatchObject({ cause: 'drift-changed' });
    const restores = first.state && { to: first.state, from: { ...first.state, serial: 2 } };
    expect(await shop.run({ work: { ...(restores && { restores }) } })).toMatchObject(stale('Somebody else'));
    const reconciled = await shop.release({ line: { reconciles: true } });
    expect([reconciled.state, await shop.data('settings')]).toEqual([
      { ...first.state, serial: 3 },
      { colour: 'blue' },
    ]);

    await shop.helm('uninstall', 'shop', '--keep-history');
    const again = await shop.release();
    expect([summary(again), again.plan?.state]).toEqual([['create ConfigMap settings'], undefined]);
    expect(again.state?.lineage).not.toBe(first.state?.lineage);
  });

  it('deletes the objects of a release whose history is gone', async () => {
    const shop = await openReleaseFixture({ templates: colour });
    await shop.cluster.api.create('/api/v1/namespaces', { metadata: { name: shop.namespace } });
    const { state } = await shop.release({ values: { colour: 'red' } });
    await shop.cluster.api.delete(shop.path('secrets/sh.helm.release.v1.shop.v1'));

    const removed = await shop.release({ line: { recorded: state ?? {} }, work: { destroys: true } });

    expect([summary(removed), await shop.data('settings')]).toEqual([['delete ConfigMap settings'], undefined]);
  });

  it('[SEC-500] adopts an object only if the line may, and never one of another release', async () => {
    const shop = await openReleaseFixture({ templates: colour, values: { colour: 'blue' } });
    await shop.cluster.api.create('/api/v1/namespaces', { metadata: { name: shop.namespace } });
    const plan = await shop.plan();
    await shop.cluster.api.create(shop.path('configmaps'), { metadata: { name: 'settings' }, data: { colour: 'red' } });
    expect(await shop.applySaved(plan)).toMatchObject(stale('settings has changed'));
    expect(await shop.run()).toMatchObject({ cause: 'adopt-required' });
    const asHook = { settings: configMap('settings', '{}', hookOn('pre-install')) };
    expect(await shop.run({ templates: asHook })).toMatchObject({ message: expect.stringContaining('would replace') });
    expect(summary(await shop.release({ line: { adopts: true } }))).toEqual(['import,update ConfigMap settings']);
    expect(await shop.run({ line: { name: 'other', adopts: true } })).toMatchObject({
      cause: 'owned-by-other',
    });
    expect(await shop.data('settings')).toEqual({ colour: 'blue' });
  });

  it('deletes what leaves an adopted release, except a claim and an object that was adopted by itself', async () => {
    const shop = await openReleaseFixture({ line: { adopts: true } });
    const [stays, leaves, data] = [configMap('stays'), configMap('leaves'), claim.replace('NAME', 'data')];
    const chart = join(shop.folder, 'by-hand');
    writeFiles(chart, { 'Chart.yaml': chartYaml, 'templates/all.yaml': [stays, leaves, data].join('---\n') });
    await shop.helm('install', 'shop', chart, '--create-namespace');
    await shop.cluster.api.create(shop.path('configmaps'), { metadata: { name: 'loose' } });
    await shop.release({ templates: { stays, leaves, data, loose: configMap('loose') } });

    expect(summary(await shop.release({ templates: { stays } }))).toEqual(['delete ConfigMap leaves']);
    const paths = ['configmaps/leaves', 'configmaps/loose', 'persistentvolumeclaims/data'];
    const live = await Promise.all(paths.map((one) => shop.cluster.api.get(shop.path(one))));
    expect(live.map((one) => one?.metadata.name)).toEqual([undefined, 'loose', 'data']);
  });

  it("explains a time-out, and restores the previous revision with the autoscaler's replicas", async () => {
    const shop = await openReleaseFixture({ line: { waits: true } });
    onTestFinished(shop.cluster.simulateNodes(shop.namespace));
    const { state: to } = await shop.release({ templates: { deployment }, values: { image: 'web:1' } });
    const web = shop.path('deployments/web', 'apis/apps/v1');
    await shop.cluster.api.patch(`${web}/scale?fieldManager=autoscaler`, { spec: { replicas: 2 } });
    const failed = await shop.run({
      templates: { deployment, ...colour },
      values: { image: missingImage },
      line: { timeoutMs: 1000 },
    });
    expect(failed).toMatchObject({
      cause: 'not-ready',
      message: expect.stringMatching(/of 1s.*Deployment/),
      state: { serial: 2 },
    });
    expect(await shop.cluster.api.get(web)).toMatchObject({ spec: { replicas: 2 } });

    if (!to) throw new Error('the install has no state');
    await shop.release({ work: { restores: { to, from: { ...to, serial: 2 } } } });
    const restored = { replicas: 2, template: { spec: { containers: [{ image: 'web:1' }] } } };
    expect(await shop.cluster.api.get(web)).toMatchObject({ spec: restored });
    expect([await shop.data('settings'), await shop.history()]).toEqual([
      undefined,
      ['superseded', 'failed', 'deployed'],
    ]);
    expect((await shop.plan({ templates: { deployment }, values: { image: 'web:1' } })).changes).toEqual([]);
  });

  it('sees no drift in the `stringData` that a failed revision wrote, and removes a key that leaves it', async () => {
    const shop = await openReleaseFixture();
    const login = (data: string): string =>
      configMap('login', data).replace('ConfigMap', 'Secret').replace('\ndata', '\nstringData');
    await shop.release({ templates: { login: login('{ key: first, old: revoked }') } });
    const templates = { login: login('{ key: second, old: revoked }'), deployment };
    const failed = await shop.run({ templates, values: { image: 'web:1' }, line: { waits: true, timeoutMs: 1000 } });
    expect(failed).toMatchObject({ cause: 'not-ready' });
    await shop.release({ templates: { login: login('{ key: third }') } });
    expect((await shop.cluster.api.get(shop.path('secrets/login')))?.data).toEqual({ key: btoa('third') });
  });

  it('sees no drift in an object that a failed revision deleted, but in one that somebody else did', async () => {
    const shop = await openReleaseFixture();
    const templates = { dropped: configMap('dropped'), stays: configMap('stays') };
    await shop.release({ templates });
    const failing = { templates: { stays: templates.stays, deployment }, values: { image: 'web:1' } };
    await shop.run({ ...failing, line: { waits: true, timeoutMs: 1000 } });
    await shop.cluster.kubectl(['delete', 'configmap', 'stays', '--namespace', shop.namespace]);
    const revert = await shop.plan({ templates });
    expect(summary(revert)).toEqual(['create ConfigMap dropped', 'create ConfigMap stays', 'delete Deployment web']);
    expect(revert.drift.filter(({ status }) => status === 'missing').map(({ address }) => address)).toEqual([
      `ConfigMap/${shop.namespace}/stays`,
    ]);
  });

  it('plans an update of a release that no job has seen ready', async () => {
    const shop = await openReleaseFixture({ templates: { deployment }, values: { image: 'web:1' } });
    await shop.release({ line: { waits: false } });
    const plans = [await shop.plan({ line: { waits: false } }), await shop.plan({ line: { waits: true } })];
    expect(plans.map(summary)).toEqual([[], ['update Release shop']]);
  });

  it('[SEC-503] writes only what it has checked against the limits, hooks included', async () => {
    const shop = await openReleaseFixture();
    const elsewhere = await shop.cluster.namespace('helm');
    const line = { limits: { environment: 'preview', namespaces: [shop.namespace] } };
    const outside = (text: string): string => text.replace('metadata:', `metadata:\n  namespace: ${elsewhere}`);
    const hook = outside(configMap('hook', '{}', hookOn('post-delete')));
    expect(await shop.run({ line, templates: { hook } })).toMatchObject({ cause: 'policy-denied' });

    const later = `{{ if lookup "v1" "Namespace" "" .Release.Namespace }}\n${outside(configMap('later'))}{{ end }}`;
    await shop.release({ line, templates: { ...colour, later } });
    expect(await shop.cluster.api.get(`/api/v1/namespaces/${elsewhere}/configmaps/later`)).toBeUndefined();
    const changed = await shop.run({ line, templates: { ...colour, later }, values: { colour: 'red' } });
    expect(changed).toMatchObject({ cause: 'policy-denied' });
  });

  it('explains a failed hook of the first install, and installs with the next commit', async () => {
    const shop = await openReleaseFixture();
    onTestFinished(shop.cluster.simulateNodes(shop.namespace));
    const migrate = `
apiVersion: batch/v1
kind: Job
metadata: { name: migrate, annotations: ${hookOn('pre-install')} }
spec:
  backoffLimit: 0
  template: { spec: { restartPolicy: Never, containers: [{ name: migrate, image: ${failingImage} }] } }`;
    expect(await shop.run({ templates: { ...colour, migrate } })).toMatchObject({
      message: expect.stringMatching(/pre-install hook.*migrate/),
      done: [],
      notDone: [`ConfigMap/${shop.namespace}/settings`],
    });
    expect(summary(await shop.release({ templates: colour }))).toEqual(['create ConfigMap settings']);
  });

  it('takes over a client-side release, and keeps its lineage when Helm prunes the history', async () => {
    const shop = await openReleaseFixture({ templates: colour, values: { colour: 'blue' } });
    writeFiles(shop.folder, {
      'chart/Chart.yaml': chartYaml,
      'chart/templates/a.yaml': configMap('settings', '{ old: x }'),
    });
    await shop.helm('install', 'shop', join(shop.folder, 'chart'), '--create-namespace', '--server-side=false');
    const first = await shop.cluster.api.get(shop.path('secrets/sh.helm.release.v1.shop.v1'));
    const record = JSON.parse(gunzipSync(Buffer.from(atob(first?.data?.['release'] ?? ''), 'base64')).toString());
    for (let version = 2; version <= 10; version += 1)
      await shop.cluster.api.create(shop.path('secrets'), {
        metadata: {
          name: `sh.helm.release.v1.shop.v${version}`,
          labels: { ...first?.metadata.labels, version: `${version}` },
        },
        data: { release: btoa(gzipSync(JSON.stringify({ ...record, version })).toString('base64')) },
      });
    const { state } = await shop.release();
    expect(state).toEqual({ lineage: record.info.first_deployed, serial: 11 });
    expect([await shop.data('settings'), (await shop.history()).length]).toEqual([{ colour: 'blue' }, 10]);
  });

  it('keeps claims and templated CRDs that leave the chart or are uninstalled', async () => {
    const shop = await openReleaseFixture({ line: { deletesVolumes: false } });
    const group = `${shop.namespace}.example.com`;
    const templates = { ...colour, crd: crd(group), data: claim.replace('NAME', 'data') };
    await shop.release({ templates: { ...templates, old: claim.replace('NAME', 'old'), extra: configMap('extra') } });
    const upgraded = await shop.release({ templates });
    expect([summary(upgraded), upgraded.kept?.length]).toEqual([['delete ConfigMap extra'], 1]);
    const removed = await shop.release({ work: { destroys: true } });
    expect(summary(removed)).toEqual(['delete ConfigMap settings', 'delete Release shop']);
    const claims = await shop.cluster.api.list(shop.path('persistentvolumeclaims'));
    expect(claims.map(({ metadata }) => [metadata.name, metadata.deletionTimestamp])).toEqual([
      ['data', undefined],
      ['old', undefined],
    ]);
    expect(await shop.cluster.kubectl(['delete', 'crd', `widgets.${group}`, '--wait=false'])).toContain('deleted');
    expect([await shop.history(), await shop.data('settings')]).toEqual([[], undefined]);
  });
});
