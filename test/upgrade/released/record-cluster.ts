/** Records a Helm line and a manifests line on a real cluster: both are released, and their next plans await approval. */
import { expect, test } from 'vitest';
import { startOwnCluster } from './own-cluster.ts';
import { recordingRepository, removeLocalFiles } from './recording-repository.ts';
import { checkout, newFixturePath } from './release-folder.ts';

const configMap = (name: string, colour: string): string =>
  `---\n${JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { colour } })}\n`;

const objects = (colour: string, more = ''): Record<string, string> => ({
  'chart/templates/all.yaml': configMap('of-chart', colour),
  'manifests/all.yaml': configMap('of-manifests', colour) + more,
});

const common = 'namespace: shop, kubeconfig: { secret: env://CLUSTER }, wait: false';

test('cluster.tar.gz', async () => {
  const path = newFixturePath('cluster.tar.gz');
  const cluster = await startOwnCluster();
  await cluster.api.create('/api/v1/namespaces', { metadata: { name: 'shop' } });
  const { folder, env, commit, lockkeeper, pack } = recordingRepository(checkout);
  env['CLUSTER'] = cluster.kubeconfig;
  const request = async (): Promise<string> =>
    ((await lockkeeper('apply', '--env', 'production')) as { digest: string }).digest;

  commit({
    '.gitignore': '.*\n!.gitignore\nrecorded.json\n',
    'lockkeeper.yaml': 'version: 1\nenvironments:\n  production: { stacks: {} }\n',
    'release.plan.yaml': `version: 1
changes:
  - { id: chart, adapter: helm, op: release, chart: chart, name: chart, ${common} }
  - { id: manifests, adapter: kubernetes, op: manifests, path: manifests, name: manifests, ${common} }
`,
    'chart/Chart.yaml': 'apiVersion: v2\nname: chart\nversion: 1.0.0\n',
    ...objects('red', configMap('dropped', 'red')),
  });
  expect(await lockkeeper('approve', await request())).toMatchObject({ receipt: { status: 'complete' } });
  commit(objects('blue'));
  const digest = await request();
  expect(digest).toBeDefined();
  removeLocalFiles(folder);
  pack(path, { digest, etcd: await cluster.entries('shop') });
});
