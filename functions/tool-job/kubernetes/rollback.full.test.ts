import { describe, expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import type { ClusterWork } from '../../../shared/model/iac/cluster-work.ts';
import type { StackPlan, ToolOutcome, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { until } from '../../../test/support/kubernetes/api.ts';
import { type Cluster, hasCluster } from '../../../test/support/kubernetes/cluster.ts';
import { failingImage, missingImage } from '../../../test/support/kubernetes/nodes.ts';
import { type Options, openReleaseFixture } from './helm/release.fixture.ts';
import { configMap, object, openLineFixture, summary, workload } from './manifests/line.fixture.ts';

interface Mode {
  readonly line?: Partial<ClusterWork>;
  readonly work?: Partial<ToolWork>;
}

interface Target {
  readonly cluster: Cluster;
  readonly namespace: string;
  path(resource: string, group?: string): string;
  run(objects: readonly object[], mode?: Mode): Promise<ToolOutcome>;
  plan(objects: readonly object[], mode?: Mode): Promise<StackPlan>;
  applySaved(plan: StackPlan, mode?: Mode): Promise<ToolOutcome>;
}

async function openChart(): Promise<Target> {
  const shop = await openReleaseFixture({ line: { waits: true } });
  const chart = (objects: readonly object[], mode?: Mode): Options => ({
    ...mode,
    templates: { all: objects.map((one) => stringify(one)).join('---\n') },
  });
  return { ...shop, run: (...given) => shop.run(chart(...given)), plan: (...given) => shop.plan(chart(...given)) };
}

async function openManifests(): Promise<Target> {
  const shop = await openLineFixture();
  const approvals = new Map<StackPlan, Mode>();
  async function applySaved(plan: StackPlan, mode?: Mode): Promise<ToolOutcome> {
    approvals.set(plan, approvals.get(plan) ?? (await shop.approve(plan)));
    return shop.run([], { ...mode, ...approvals.get(plan) });
  }
  return { ...shop, applySaved };
}

const back: Mode = { line: { rollsBack: true } };
const applied = { did: 'applied' };

const job = (name: string, image = 'migrate'): object =>
  object('batch/v1/Job', name, {
    spec: { backoffLimit: 0, template: { spec: { restartPolicy: 'Never', containers: [{ name: 'job', image }] } } },
  });

const hook = (version: string): object =>
  object(
    'v1/ConfigMap',
    'hook',
    { data: { version } },
    { annotations: { 'helm.sh/hook': 'pre-install,pre-upgrade,pre-rollback' } },
  );

const app = (version: string): object[] => [configMap('settings', { version }), job(`migrate-${version}`)];

const jobsOf = async ({ cluster, path }: Target): Promise<string[]> =>
  (await cluster.api.list(path('jobs', 'apis/batch/v1'))).map(({ metadata }) => metadata.name);

const versionOf = async ({ cluster, path }: Target, name = 'settings'): Promise<string | undefined> =>
  (await cluster.api.get(path(`configmaps/${name}`)))?.data?.['version'];

async function expectInSync(shop: Target, objects: readonly object[]): Promise<void> {
  const { changes, drift } = await shop.plan(objects, back);
  expect(changes).toEqual([]);
  expect(drift.filter(({ status }) => status !== 'in-sync' && status !== 'runtime')).toEqual([]);
}

async function withNodes(open: () => Promise<Target>): Promise<Target> {
  const shop = await open();
  // A namespace that Lockkeeper did not create outlives a destroy.
  await shop.cluster.api.create('/api/v1/namespaces', { metadata: { name: shop.namespace } });
  onTestFinished(shop.cluster.simulateNodes(shop.namespace));
  return shop;
}

describe.skipIf(!hasCluster()).each([
  ['a chart', openChart],
  ['manifests', openManifests],
])('a rollback of %s', { timeout: 180_000 }, (_, open) => {
  it('runs and deletes no Job, and leaves the pruning to the next release', async () => {
    const shop = await withNodes(open);
    await shop.run([...app('1'), job('seed')]);
    await shop.run([...app('2'), job('seed')]);
    await shop.cluster.api.delete(shop.path('jobs/seed?propagationPolicy=Background', 'apis/batch/v1'));
    await until(async () => !(await jobsOf(shop)).includes('seed'));
    await expectInSync(shop, [...app('2'), job('seed')]);
    const earlier = [...app('1'), job('seed')];

    const plan = await shop.plan(earlier, back);
    expect(summary(plan)).toEqual(['update ConfigMap settings']);
    expect(plan.notRun).toEqual(['migrate-1', 'seed'].map((name) => `Job.batch/${shop.namespace}/${name}`));
    expect(await shop.applySaved(plan)).toMatchObject({ cause: 'state-moved' });
    expect(await shop.applySaved(plan, back)).toMatchObject(applied);
    expect(await shop.applySaved(plan, back)).toMatchObject({ cause: 'state-moved' });
    await expectInSync(shop, earlier);
    await shop.cluster.api.delete(shop.path('configmaps/settings'));
    expect(await shop.run(earlier, back)).toMatchObject(applied);
    expect([await versionOf(shop), await jobsOf(shop)]).toEqual(['1', ['migrate-2']]);

    const revert = await shop.plan(earlier);
    expect(await shop.applySaved(revert, back)).toMatchObject({ cause: 'state-moved' });
    expect(await shop.applySaved(revert)).toMatchObject(applied);
    expect(await jobsOf(shop)).toEqual(['migrate-1', 'seed']);
  });

  it('recovers from a release whose Job failed and whose pods never started', async () => {
    const shop = await withNodes(open);
    const earlier = [workload('Deployment', 'web', 'web:1'), job('migrate-1')];
    await shop.run(earlier);
    const faulty = [workload('Deployment', 'web', missingImage), job('migrate-2', failingImage)];
    expect(await shop.run(faulty, { line: { timeoutMs: 1000 } })).toMatchObject({ did: 'failed' });
    const jobs = await jobsOf(shop);
    expect(jobs).toContain('migrate-2');

    expect(await shop.run(earlier, back)).toMatchObject({ ...applied, changes: [{ actions: ['update'] }] });

    const web = await shop.cluster.api.get(shop.path('deployments/web', 'apis/apps/v1'));
    expect(web?.spec).toMatchObject({ template: { spec: { containers: [{ image: 'web:1' }] } } });
    expect(await jobsOf(shop)).toEqual(jobs);
    await expectInSync(shop, earlier);
    const destroyed = await shop.run([], { work: { destroys: true } });
    expect(destroyed, JSON.stringify(destroyed)).toMatchObject(applied);
    expect(await jobsOf(shop)).toEqual([]);
  });

  it('keeps the newer CRD and says so', async () => {
    const shop = await open();
    const group = `${shop.namespace}.example.test`;
    const withCrd = (version: string): object[] => {
      const schema = { openAPIV3Schema: { type: 'object', description: `schema ${version}` } };
      const versions = [{ name: 'v1', served: true, storage: true, schema }];
      const spec = { group, scope: 'Namespaced', names: { kind: 'Cart', plural: 'carts' }, versions };
      return [
        configMap('settings', { version }),
        object('apiextensions.k8s.io/v1/CustomResourceDefinition', `carts.${group}`, { spec }),
      ];
    };
    const path = `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/carts.${group}`;
    onTestFinished(async () => void (await shop.cluster.api.delete(path)));
    await shop.run(withCrd('2'));

    const outcome = await shop.run(withCrd('1'), { line: { rollsBack: true, deletesCrds: true } });

    expect(outcome).toMatchObject({ ...applied, kept: [{ reason: expect.stringContaining('does not downgrade') }] });
    expect(await versionOf(shop)).toBe('1');
    expect(JSON.stringify(await shop.cluster.api.get(path))).toContain('schema 2');
    expect(await shop.run(withCrd('3'))).toMatchObject(applied);
    expect(JSON.stringify(await shop.cluster.api.get(path))).toContain('schema 3');
  });
});

describe.skipIf(!hasCluster())('a rollback', { timeout: 180_000 }, () => {
  it('runs no hook, and neither does a restore of its revision', async () => {
    const shop = await withNodes(openChart);
    await shop.run([...app('2'), hook('2')]);
    await expectInSync(shop, [...app('2'), hook('1')]);

    const plan = await shop.plan([...app('1'), hook('1')], back);
    expect([plan.hooks, plan.hookChanges]).toEqual([undefined, undefined]);
    expect(plan.notRun).toContain(`ConfigMap/${shop.namespace}/hook`);
    await shop.applySaved(plan, back);
    expect([await versionOf(shop), await versionOf(shop, 'hook')]).toEqual(['1', '2']);
    await shop.run([...app('3'), hook('3')]);
    expect([await versionOf(shop, 'hook'), await jobsOf(shop)]).toEqual(['3', ['migrate-3']]);

    const lineage = plan.state?.lineage ?? '';
    const restores = { from: { lineage, serial: 3 }, to: { lineage, serial: 2 } };
    expect(await shop.run([], { work: { restores } })).toMatchObject(applied);
    expect([await versionOf(shop), await versionOf(shop, 'hook'), await jobsOf(shop)]).toEqual([
      '1',
      '3',
      ['migrate-3'],
    ]);
  });

  it('of manifests is finished by the next job after a crash', async () => {
    const shop = await openLineFixture();
    const line = { waits: false, rollsBack: true } as const;
    await shop.apply(app('2'), { line: { waits: false } });

    for (const diesAtWrite of [1, 2, 3]) await shop.fail(app('1'), { line, diesAtWrite });
    await shop.apply(app('1'), { line });

    expect(await shop.names('jobs', 'apis/batch/v1')).toEqual(['migrate-2']);
    expect(summary(await shop.plan(app('3')))).toContain('delete Job migrate-2');
  });
});
