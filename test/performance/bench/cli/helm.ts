/** The same ten releases through Lockkeeper and through a shell loop over `helm`, on the tests' cluster. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Cluster, hasCluster, testCluster, uniqueName } from '../../../support/kubernetes/cluster.ts';
import { median } from '../median.ts';
import { atMost, type Row } from '../row.ts';
import { timeProcess } from './process.ts';
import type { CliOptions } from './wall-time.ts';
import { commitFiles, lockkeeperIn, warmUp, withProject } from './workloads.ts';

type Side = 'Lockkeeper' | 'Helm';

const sides: readonly Side[] = ['Lockkeeper', 'Helm'];
const names = Array.from({ length: 10 }, (_, index) => `app${index}`);
const steps = [
  { name: 'install', tag: 'one', target: 1.5 },
  { name: 'upgrade', tag: 'two', target: 2 },
  { name: 'unchanged', tag: 'two', target: 2 },
];

const template = `apiVersion: v1
kind: Secret
metadata: { name: {{ .Release.Name }} }
data: { key: {{ b64enc .Release.Name }} }
---
apiVersion: v1
kind: Service
metadata: { name: {{ .Release.Name }} }
spec: { selector: { app: {{ .Release.Name }} }, ports: [{ port: 80 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ .Release.Name }} }
spec:
  selector: { matchLabels: { app: {{ .Release.Name }} } }
  template:
    metadata: { labels: { app: {{ .Release.Name }} } }
    spec: { containers: [{ name: web, image: "example.test/web:{{ .Values.tag }}" }] }
`;

export async function againstHelm({ checkout, runs = 3 }: CliOptions): Promise<Row[]> {
  if (!hasCluster()) {
    process.stderr.write('Skipped the comparison with Helm: it needs the tools of .ci/tools.\n');
    return [];
  }
  const cluster = await testCluster();
  await warmUp(checkout);
  const timed: Record<Side, number[][]> = { Lockkeeper: [], Helm: [] };
  for (let run = 0; run < runs; run += 1)
    for (const side of sides) timed[side].push(await playSteps(side, cluster, checkout));
  return steps.map(({ name, target }, step) => {
    const seconds = (side: Side): number => median(timed[side].map((run) => run[step] ?? Number.NaN));
    return atMost(`against Helm: ${name}`, target, {
      value: seconds('Lockkeeper') / seconds('Helm'),
      digits: 2,
      unit: ' ×',
      details: sides.map((side) => `${side}: ${seconds(side).toFixed(2)} s`),
    });
  });
}

/** Returns each step's seconds. @throws Error if a step leaves a Deployment unavailable or on another image. */
async function playSteps(side: Side, cluster: Cluster, checkout: string): Promise<number[]> {
  const namespace = uniqueName('bench');
  await cluster.api.create('/api/v1/namespaces', { metadata: { name: namespace } });
  const line = { adapter: 'helm', op: 'release', chart: 'chart', namespace, values_files: ['values.yaml'] };
  const changes = names.map((id) => ({ id, name: id, kubeconfig: { secret: 'env://CLUSTER' }, ...line }));
  const upgrade = `helm upgrade --install $name chart --namespace ${namespace} --values values.yaml --wait`;
  const loop = `for name in ${names.join(' ')}; do ${upgrade} --kubeconfig .kubeconfig; done`;
  const command = side === 'Helm' ? ['sh', '-ec', loop] : [...lockkeeperIn(checkout), 'apply'];
  return withProject(0, async (folder) => {
    writeFileSync(join(folder, '.kubeconfig'), cluster.kubeconfig, { mode: 0o600 });
    const seconds: number[] = [];
    for (const { name, tag } of steps) {
      commitFiles(folder, {
        '.gitignore': '.*\n',
        'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview: { stacks: {} } } }),
        'release.plan.yaml': JSON.stringify({ version: 1, changes }),
        'chart/Chart.yaml': 'apiVersion: v2\nname: app\nversion: 1.0.0\n',
        'chart/templates/app.yaml': template,
        'values.yaml': `tag: ${tag}\n`,
        'step.txt': name,
      });
      seconds.push((await timeProcess(command, folder, { CLUSTER: cluster.kubeconfig })).seconds);
      const ready = (await cluster.api.list(`/apis/apps/v1/namespaces/${namespace}/deployments`)).filter(
        ({ spec, status }) => status?.['availableReplicas'] && JSON.stringify(spec).includes(`web:${tag}`),
      );
      if (ready.length !== names.length) throw new Error(`${side} released ${ready.length} of ${names.length} apps.`);
    }
    return seconds;
  }).finally(cluster.simulateNodes(namespace));
}
