/** Lockkeeper's command line against `helm` and `kubectl` by hand. Layouts share a run, which keeps this fast. */
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from 'vitest';
import { hasCluster, testCluster } from '../../support/kubernetes/cluster.ts';
import { charts } from './charts.ts';
import { databaseUrl, type Layouts } from './layout.ts';
import { manifests } from './manifests.ts';
import type { Snapshot } from './snapshot.ts';
import { openTrial, type Trial } from './trial.ts';

const all = Object.entries({ ...charts, ...manifests });
const isApproved = (id: string): boolean => ['random', 'volumes', 'removed-file'].includes(id);
const layouts = (keeps: (id: string) => boolean): Layouts => Object.fromEntries(all.filter(([id]) => keeps(id)));

interface Line {
  readonly id: string;
  readonly status: string;
  readonly changes: readonly { readonly label: string; readonly kind: string }[];
}

const linesOf = (document: Record<string, unknown>): readonly Line[] =>
  (document['receipt'] as { lines: Line[] }).lines;

/** Returns what both sides have. */
async function expectSame(trial: Trial): Promise<Snapshot> {
  const { manual, line } = await trial.snapshots();
  expect.soft(line).toEqual(manual);
  return manual;
}

/** Expects the receipt to name exactly the objects that the tools changed by hand, hooks and Helm's records apart. */
function expectChanges(trial: Trial, document: Record<string, unknown>, before: Snapshot, after: Snapshot): void {
  const isPlain = (key: string): boolean => !/sh\.helm\.release|helm\.sh\/hook/.test(key + JSON.stringify(after[key]));
  const happened = Object.keys({ ...before, ...after })
    .filter((key) => isPlain(key) && !isDeepStrictEqual(before[key], after[key]))
    .map((key) => `${key} ${key in before ? (key in after ? 'update' : 'delete') : 'create'}`);
  const listed = linesOf(document).flatMap(({ id, changes }) =>
    changes.map(({ label, kind }) => `${id}/${/^\w+/.exec(label)}/${label.split('/').at(-1)} ${kind}`),
  );
  const objects = listed.filter((one) => !one.includes('/Release/'));
  expect.soft(objects.map((one) => one.replace(trial.prefixes.line, 'side')).sort()).toEqual(happened.sort());
}

function expectNoSecret(trial: Trial, token: string): void {
  const secrets = ['CANARY', token, ...[databaseUrl, 'CANARY-in-'].map((text) => btoa(text).slice(0, -4))];
  const traces = trial.traces();
  expect(secrets.filter((secret) => traces.includes(secret))).toEqual([]);
}

describe.skipIf(!hasCluster())('Lockkeeper does what the tools do by hand', () => {
  it('in an install, an upgrade and a removal', async () => {
    const cluster = await testCluster();
    const trial = await openTrial(
      cluster,
      layouts((id) => !isApproved(id)),
    );
    const apply = (): Promise<Record<string, unknown>> => trial.lockkeeper(0, 'apply', '--pr', '1');
    trial.checkOut(1);
    await trial.applyByHand();
    const install = await apply();
    expectChanges(trial, install, {}, await expectSame(trial));

    for (const prefix of Object.values(trial.prefixes)) {
      const web = `/apis/apps/v1/namespaces/${prefix}-autoscaler/deployments/web`;
      await cluster.api.patch(`${web}/scale`, { spec: { replicas: 3 } });
    }
    expect.soft(linesOf(await apply()).filter(({ status }) => status !== 'unchanged')).toEqual([]);
    const installed = await expectSame(trial);

    trial.checkOut(2);
    await trial.applyByHand();
    const upgrade = await apply();
    const upgraded = await expectSame(trial);
    expectChanges(trial, upgrade, installed, upgraded);
    expect(upgraded).toMatchObject({
      'autoscaler/Deployment/web': { spec: { replicas: 3 } },
      'hooks/ConfigMap/facts': { data: { upgrade: 'true' } },
      'oci/ConfigMap/store-values': { data: { chart: '2.0.0' } },
      'secret/Secret/database': { data: { url: btoa(databaseUrl) } },
    });

    await trial.removeByHand();
    await trial.lockkeeper(0, 'destroy', '--pr', '1');
    expect(Object.keys(await expectSame(trial)).sort()).toEqual([
      'crds/CustomResourceDefinition/widgets.side-crds.example.test',
      'custom-kind/CustomResourceDefinition/widgets.side-custom-kind.example.test',
      'hooks/ConfigMap/facts',
      'hooks/ConfigMap/farewell',
      'hooks/Job/migrate',
    ]);
    expectNoSecret(trial, cluster.login.token);
  });

  it('with approvals, except that production keeps its volumes', async () => {
    const cluster = await testCluster();
    const trial = await openTrial(cluster, layouts(isApproved));
    async function approved(command: string): Promise<Record<string, unknown>> {
      const before = (await trial.snapshots()).line;
      const request = await trial.lockkeeper(2, command, '--env', 'production');
      expect((await trial.snapshots()).line).toEqual(before);
      await trial.lockkeeper(0, 'approve', String(request['digest']));
      return request;
    }
    const generated = async (): Promise<Record<string, string> | undefined> =>
      (await cluster.api.get(`/api/v1/namespaces/${trial.prefixes.line}-random/secrets/generated`))?.data;

    trial.checkOut(1);
    await trial.applyByHand();
    const install = await approved('apply');
    const installed = await expectSame(trial);
    expectChanges(trial, install, {}, installed);
    const first = await generated();

    trial.checkOut(2);
    await trial.applyByHand();
    const upgrade = await approved('apply');
    // A snapshot has only the lengths of random values.
    expectChanges(trial, upgrade, { ...installed, 'random/Secret/generated': first }, await expectSame(trial));
    expect((await generated())?.['random-kept']).toBe(first?.['random-kept']);

    await trial.removeByHand();
    await approved('destroy');
    const { manual, line } = await trial.snapshots();
    expect(Object.keys(manual)).toEqual(['volumes/ConfigMap/kept']);
    expect(line).toEqual({ ...manual, 'volumes/PersistentVolumeClaim/uploads': expect.anything() });
    expect(line['volumes/PersistentVolumeClaim/uploads']).not.toHaveProperty('metadata.deletionTimestamp');
    expectNoSecret(trial, cluster.login.token);
  });
});
