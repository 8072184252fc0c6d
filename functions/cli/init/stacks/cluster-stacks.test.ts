import { describe, expect, it } from 'vitest';
import { registry } from '../../../../shared/adapters/registry.ts';
import type { ActiveLine } from '../../../../shared/model/config/plan.ts';
import { readPlan } from '../../../../shared/plan/read/read.ts';
import { environmentPolicy, policyOf } from '../../../../shared/policy/policy.ts';
import { scratchFolder } from '../../../../test/support/tools/git/repository.ts';
import { programsOf } from '../ci/programs.ts';
import { init } from '../init.fixture.ts';

const chart = (name: string, more = ''): string => `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n${more}`;
const kubeconfig = (name: string): object => ({ secret: `env://KUBECONFIG_${name}` });

describe('init finds', () => {
  it('charts, but no subcharts, library charts or samples', async () => {
    const { lines, plan, policy, text } = await init({
      'deploy/chart/Chart.yaml': chart('My_Shop', 'dependencies: [{ name: db, repository: "file://../db/" }]'),
      'deploy/chart/values.yaml': 'password: CANARY',
      'deploy/chart/values-test.yaml': '',
      'deploy/chart/charts/redis/Chart.yaml': chart('redis'),
      'deploy/db/Chart.yaml': chart('db'),
      'charts/common/Chart.yaml': chart('common', 'type: library'),
      'charts/broken/Chart.yaml': 'name: [CANARY',
      'examples/demo/Chart.yaml': chart('demo'),
    });

    expect(lines).toEqual({
      'my-shop': { chart: 'deploy/chart', name: 'my-shop', namespace: 'my-shop', kubeconfig: kubeconfig('PRODUCTION') },
    });
    expect(readPlan(plan, 'plan', registry).problems).toEqual([]);
    expect(policy).toContain('stacks: {}');
    expect(text).toContain('my-shop: helm in deploy/chart (production)');
    expect(text).toContain('charts/broken/Chart.yaml: it cannot be parsed');
    expect(text + plan).not.toContain('CANARY');
  });

  it('a release for each environment that has values, and none for previews', async () => {
    const { each, warnings } = await init({
      'Chart.yaml': chart('shop'),
      ...{ 'values-prod.yaml': '', 'values/staging.yaml': '', 'values.preview.yaml': '' },
    });

    expect(each('environments')).toEqual({ 'shop-prod': ['production'], 'shop-staging': ['staging'] });
    expect(each('namespace')).toEqual({ 'shop-prod': 'shop', 'shop-staging': 'shop-staging' });
    expect(each('values_files')).toEqual({
      'shop-prod': ['values-prod.yaml'],
      'shop-staging': ['values/staging.yaml'],
    });
    expect(warnings.join()).toContain('No line was written for values.preview.yaml');
  });

  it('overlays with their namespaces, but no bases or components', async () => {
    const { lines, each, warnings } = await init({
      'k8s/base/kustomization.yaml': 'namespace: shop\nresources: [app.yaml]',
      'k8s/unused/kustomization.yaml': 'kind: Component',
      'k8s/overlays/prod/kustomization.yml': 'resources: [../../base/]',
      'k8s/overlays/staging/Kustomization': 'namespace: stage\nbases: [../../base, "https://example.com/a.yaml"]',
      'k8s/overlays/local/kustomization.yaml': 'resources: [../../base]',
      'flux/kustomization.yaml': 'apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization',
    });

    expect(lines).toEqual({
      'k8s-prod': { path: 'k8s/overlays/prod', namespace: 'shop', kubeconfig: kubeconfig('PRODUCTION') },
      'k8s-staging': { path: 'k8s/overlays/staging', namespace: 'stage', kubeconfig: kubeconfig('STAGING') },
    });
    expect(each('op')).toEqual({ 'k8s-prod': 'manifests', 'k8s-staging': 'manifests' });
    expect(warnings.join()).toMatch(/k8s-staging: It has a remote base.*No line .* k8s\/overlays\/local/);
  });

  it('several kustomizations in one namespace, and one of two charts with the same name', async () => {
    const { lines, warnings } = await init({
      ...{ 'api/kustomization.yaml': 'resources: [a.yaml]', 'web/kustomization.yaml': 'resources: [a.yaml]' },
      ...{ 'one/Chart.yaml': chart('app'), 'two/Chart.yaml': chart('app') },
    });

    expect(Object.keys(lines)).toEqual(['app', 'api', 'web']);
    expect(warnings.join()).toContain('would share its state');
  });
});

it('a generated workflow installs kubectl beside Helm, and does not take the chart’s version for Helm’s', () => {
  const installed = (params: object): string[] => {
    const lines = [{ adapter: 'helm', params }] as unknown as ActiveLine[];
    const { programs } = programsOf(
      scratchFolder(),
      [{ path: 'plan', lines }],
      environmentPolicy(policyOf(), 'preview'),
    );
    return programs.map(({ program, version }) => `${program.name} ${version}`);
  };

  expect(installed({ version: '9.9.9' })).toEqual(['kubectl 1.34.3', 'helm 4.2.0']);
  expect(installed({ helm_version: '4.1.1' })).toContain('helm 4.1.1');
});
