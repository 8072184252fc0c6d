/** A repository of Helm and manifests lines, whose commands run against the real cluster. */
import { expect, onTestFinished } from 'vitest';
import { openTeam } from '../../../functions/cli/state-copy/team.fixture.ts';
import { testCluster } from '../../support/kubernetes/cluster.ts';

export type Tool = 'helm' | 'manifests';

/** The line's id is also its folder and, unless it says otherwise, its name. */
type Lines = Readonly<Record<string, { tool: Tool; objects: readonly object[] } & Record<string, unknown>>>;

export async function openRepository(policy: object = {}) {
  const cluster = await testCluster();
  const namespace = await cluster.namespace('team');
  const environments = { preview: { stacks: {} }, production: { stacks: {} } };
  const team = openTeam(
    { 'lockkeeper.yaml': JSON.stringify({ version: 1, environments, ...policy }) },
    { PATH: process.env['PATH'], CLUSTER: cluster.kubeconfig, TOKEN: 'canary-of-a-neighbour' },
  );
  onTestFinished(() => team.remove());
  const path = (resource: string, group = 'api/v1') => `/${group}/namespaces/${namespace}/${resource}`;

  function commit(lines: Lines, settings: object = {}, file = 'release.plan.yaml'): void {
    const files: Record<string, string> = {};
    const changes = Object.entries(lines).map(([id, { tool, objects, ...more }]) => {
      const folder = `${tool}/${id}`;
      files[`${folder}/templates/all.yaml`] = objects.map((one) => `---\n${JSON.stringify(one)}\n`).join('');
      if (tool === 'helm') files[`${folder}/Chart.yaml`] = `apiVersion: v2\nname: ${id}\nversion: 1.0.0\n`;
      const op =
        tool === 'helm'
          ? { adapter: 'helm', op: 'release', chart: folder }
          : { adapter: 'kubernetes', op: 'manifests', path: folder };
      return { id, ...op, name: id, namespace, kubeconfig: { secret: 'env://CLUSTER' }, wait: false, ...more };
    });
    team.commit({ ...files, [file]: JSON.stringify({ version: 1, ...settings, changes }) });
    team.git('push', '--quiet', 'origin', 'main');
  }

  /** Expects the run's status, and returns its lines by id, and all that it reported as text. */
  async function run(command: string, status = 'complete') {
    const { report, document } = await team.run(command);
    const text = JSON.stringify(report);
    expect(report?.status, JSON.stringify([report?.problem, report?.lines.map(({ problem }) => problem)])).toBe(status);
    expect(text).not.toContain('canary');
    return {
      text,
      id: report?.run,
      digest: document['digest'],
      lines: Object.fromEntries((report?.lines ?? []).map((one) => [one.id, one])),
    };
  }

  return {
    ...{ cluster, namespace, commit, run, path, team },
    get: (resource: string, group?: string) => cluster.api.get(path(resource, group)),
    kubectl: (args: string, ...objects: object[]) =>
      cluster.kubectl([...args.split(' '), `--namespace=${namespace}`], {
        input: objects.map((one) => JSON.stringify(one)).join('\n'),
      }),
  };
}

export const crdOf = (group: string, schema: object = {}): object => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `gadgets.${group}` },
  spec: {
    ...{ group, scope: 'Namespaced', names: { kind: 'Gadget', plural: 'gadgets' } },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object', ...schema } } }],
  },
});

export const expiringJob = (image: string): object => ({
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'seed' },
  spec: {
    ttlSecondsAfterFinished: 60,
    template: { spec: { restartPolicy: 'Never', containers: [{ name: 'seed', image }] } },
  },
});
