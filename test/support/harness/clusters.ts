/** The harness with in-memory clusters. */
import { release } from '../../../shared/iac/kubernetes/tools/helm-op.ts';
import type { OpRegistry } from '../../../shared/model/op/op.ts';
import { type FakeClusters, fakeClusters, fakeKubeconfig } from '../ports/fake-clusters.ts';
import { putPolicy } from './approvals.ts';
import { createHarness, type Harness, type HarnessOptions } from './harness.ts';
import { stacksOn, withRoot } from './stacks.ts';

export const withHelm: OpRegistry = {
  find: (adapter, op) => (adapter === 'helm' && op === 'release' ? release : withRoot.find(adapter, op)),
  adapters: () => [...withRoot.adapters(), 'helm'],
  ops: (adapter) => (adapter === 'helm' ? ['release'] : withRoot.ops(adapter)),
};

/** A release with one ConfigMap per value. */
export const releaseLine = (values: object, more: object = {}) => ({
  id: 'app',
  adapter: 'helm',
  op: 'release',
  chart: 'deploy/chart',
  name: 'shop',
  namespace: 'web',
  kubeconfig: { secret: 'env://KUBECONFIG' },
  values,
  ...more,
});

/** @param settings for both environments. */
export function putClusterPolicy(harness: Harness, settings: object = {}, production: object = {}): void {
  const preview = { stacks: {}, secrets: ['env://*'], ...settings };
  putPolicy(
    harness,
    JSON.stringify({ version: 1, environments: { preview, production: { ...preview, ...production } } }),
  );
}

/** `env://KUBECONFIG` leads to the cluster `one`. Terraform lines run the in-memory tool. */
export function createClusterHarness(parts: HarnessOptions = {}): {
  readonly harness: Harness;
  readonly clusters: FakeClusters;
} {
  const harness = createHarness('installation', { registry: withHelm, ...parts });
  return { harness, clusters: clustersOn(harness) };
}

/** For a harness that was created with the registry `withHelm`. */
export function clustersOn(harness: Harness): FakeClusters {
  stacksOn(harness);
  putClusterPolicy(harness);
  harness.secrets.set('KUBECONFIG', fakeKubeconfig('one'));
  return fakeClusters(harness.bucket, harness.runner);
}
