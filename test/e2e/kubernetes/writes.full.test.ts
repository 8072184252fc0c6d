/** Nothing is written to the cluster that the plan did not show. The server's own objects are compared, with their versions and field managers. */
import { describe, expect, it } from 'vitest';
import type { LineReport } from '../../../shared/model/run/report.ts';
import { hasCluster } from '../../support/kubernetes/cluster.ts';
import { openRepository, type Tool } from './repository.ts';

type Snapshot = Readonly<Record<string, string>>;

const configMap = (name: string, value: string, annotations: object = {}): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, annotations },
  data: { value },
});

const [first, second] = [configMap('first', '1'), configMap('second', '1')];
const isRecord = (address: string): boolean => /\/(?:lockkeeper\.|sh\.helm\.release\.)/.test(address);

async function openLine(tool: Tool, environment: string) {
  const repository = await openRepository();
  const { cluster, namespace, path, run } = repository;

  async function snapshot(): Promise<Snapshot> {
    const lists = await Promise.all(['configmaps', 'secrets'].map((kind) => cluster.api.list(path(kind))));
    const objects = lists.flat().filter(({ metadata }) => metadata.name !== 'kube-root-ca.crt');
    return Object.fromEntries([
      ['Namespace', JSON.stringify(await cluster.api.get(`/api/v1/namespaces/${namespace}`))],
      ...objects.map((one) => [`${one.kind}/${one.metadata.name}`, JSON.stringify(one)]),
    ]);
  }

  async function readOnly(command: string, status?: string): ReturnType<typeof run> {
    const before = await snapshot();
    const result = await run(`${command} --env ${environment}`, status);
    expect.soft(await snapshot(), command).toEqual(before);
    return result;
  }

  const shownIn = ({ changes }: LineReport): string[] =>
    changes.map(({ label }) => label.replace(`/${namespace}/`, '/')).sort();

  /** Releases the commit, and returns what the plan showed. Nothing else may be written, except the line's records beside a change. */
  async function release(): Promise<string[]> {
    const shown = shownIn((await readOnly('plan')).lines['app'] ?? expect.fail());
    const before = await snapshot();
    const waits = environment === 'production' && shown.length > 0;
    const command = waits ? `approve ${(await readOnly('apply', 'awaiting')).digest}` : `apply --env ${environment}`;
    const applied = (await run(command)).lines['app'] ?? expect.fail();
    const after = await snapshot();
    const written = Object.keys({ ...before, ...after }).filter((address) => before[address] !== after[address]);
    const isExcepted = (address: string): boolean => shown.length > 0 && (isRecord(address) || address === 'Namespace');
    expect.soft(written.filter((address) => !shown.includes(address) && !isExcepted(address))).toEqual([]);
    expect.soft([applied.status, shownIn(applied)]).toEqual([shown.length > 0 ? 'applied' : 'unchanged', shown]);
    return shown;
  }

  const commit = (objects: readonly object[], more: object = {}): void =>
    repository.commit({ app: { tool, objects, ...more } });
  return { ...repository, commit, release, snapshot };
}

describe.skipIf(!hasCluster()).each(['preview', 'production'])('in %s', (environment) => {
  it.each(['helm', 'manifests'] as const)('a %s line writes only what its plan shows', async (tool) => {
    const { commit, release, cluster, namespace, kubectl, snapshot, team } = await openLine(tool, environment);
    commit([first, second]);
    expect(await release()).toEqual(['ConfigMap/first', 'ConfigMap/second']);
    expect(await release()).toEqual([]);
    const before = await snapshot();
    expect((await team.run(`drift --env ${environment}`)).problem).toBeUndefined();
    expect(await snapshot()).toEqual(before);

    // The first release with `when_changed` starts a job that may write.
    await cluster.kubectl(['label', 'namespace', namespace, 'lockkeeper.dev/protected-']);
    commit([first, second], { when_changed: true });
    expect(await release()).toEqual([]);

    const kept = configMap('first', '1', { 'helm.sh/resource-policy': 'keep' });
    commit([kept, second]);
    expect(await release()).toEqual(['ConfigMap/first']);
    commit([second]);
    expect(await release()).toEqual([tool === 'helm' ? 'Release.helm.sh/app' : 'ConfigMap/lockkeeper.app']);

    const third = configMap('third', '1');
    await kubectl('apply --server-side --filename=-', third);
    commit([second, third], { adopt: true });
    expect(await release()).toEqual(['ConfigMap/third']);
    expect(await release()).toEqual([]);
  });

  it('manifests that declare what is live already write only what the plan shows', async () => {
    const { commit, release, kubectl } = await openLine('manifests', environment);
    commit([first]);
    await release();
    await kubectl('patch configmap first --patch={"data":{"value":"2"}}');
    commit([configMap('first', '2')], { when_changed: true });
    expect(await release()).toEqual(['ConfigMap/first']);
    await kubectl('annotate configmap first team=shop');
    commit([configMap('first', '2', { team: 'shop' })], { when_changed: true });
    expect(await release()).toEqual(environment === 'preview' ? ['ConfigMap/first'] : []);
    expect(await release()).toEqual([]);
  });

  it('a change to a chart that alters no object is a change of the release', async () => {
    const { commit, release, cluster, namespace, team } = await openLine('helm', environment);
    commit([first], { adopt: true });
    await cluster.helm(['install', 'app', 'helm/app', '--namespace', namespace], { cwd: team.folder });
    expect(await release()).toContain('Release.helm.sh/app');
    const hook = (event: string): string => JSON.stringify(configMap(event, '1', { 'helm.sh/hook': event }));
    for (const files of [
      { 'helm/app/Chart.yaml': 'apiVersion: v2\nname: app\nversion: 1.0.1\n' },
      { 'helm/app/values.yaml': 'unused: true\n' },
      { 'helm/app/templates/NOTES.txt': 'Installed.\n' },
      { 'helm/app/templates/tests/test.yaml': hook('test') },
      { 'helm/app/templates/hook.yaml': hook('pre-delete') },
    ]) {
      team.commit(files);
      team.git('push', '--quiet', 'origin', 'main');
      expect(await release(), Object.keys(files).join()).toEqual(['Release.helm.sh/app']);
    }
    const [stored] = JSON.parse(await cluster.helm(['list', '--namespace', namespace, '--output', 'json']));
    expect(stored).toMatchObject({ chart: 'app-1.0.1', revision: '7' });
  });
});

it.skipIf(!hasCluster()).each(['helm', 'manifests'] as const)(
  'a %s line writes nothing during a freeze',
  async (tool) => {
    const { commit, release, run, snapshot, team } = await openLine(tool, 'production');
    commit([first]);
    await release();
    const before = await snapshot();
    expect((await team.run('env freeze production --until 1d --reason incident')).problem).toBeUndefined();
    commit([first], { when_changed: true });
    await run('apply --env production');
    commit([first, second]);
    const { digest } = await run('apply --env production', 'awaiting');
    await run(`approve ${digest}`, 'awaiting');
    expect(await snapshot()).toEqual(before);
  },
);
