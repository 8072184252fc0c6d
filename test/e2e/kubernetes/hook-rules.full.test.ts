/** Rules and holds against a chart's hooks, with real Helm. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { openTeam } from '../../../functions/cli/state-copy/team.fixture.ts';
import { hasCluster, testCluster } from '../../support/kubernetes/cluster.ts';

const hook = (kind: string, name: string, data: string): string =>
  `apiVersion: v1\nkind: ${kind}\nmetadata: { name: ${name}, annotations: { helm.sh/hook: "pre-install,pre-upgrade" } }\n${data}\n`;

async function released(rules: string) {
  const cluster = await testCluster();
  const namespace = await cluster.namespace('hooks');
  const planOf = (tag: string) => {
    const [kubeconfig, mode] = [{ secret: 'env://CLUSTER' }, { secret: 'env://MODE' }];
    const line = { id: 'app', adapter: 'helm', op: 'release', chart: 'app', name: 'shop', namespace, kubeconfig };
    const changes = [{ ...line, values: { tag, mode }, wait: false, environments: ['production'] }];
    return { 'release.plan.yaml': JSON.stringify({ version: 1, changes }) };
  };
  const team = openTeam(
    {
      ...planOf('one'),
      'lockkeeper.yaml': `{ version: 1, environments: { production: { stacks: {}, rules: [${rules}] } } }`,
      'app/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
      'app/templates/shop.yaml':
        'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: shop }\ndata: { tag: "{{ .Values.tag }}" }\n',
      'app/templates/hook.yaml': hook('ConfigMap', 'migrate', 'data: { mode: "{{ .Values.mode }}" }'),
    },
    { PATH: process.env['PATH'], CLUSTER: cluster.kubeconfig, MODE: 'canary-first-mode' },
  );
  onTestFinished(() => team.remove());
  const release = (tag: string, variables = {}, files = {}) => {
    team.commit({ ...planOf(tag), ...files });
    team.git('push', '--quiet', 'origin', 'main');
    return team.run('apply --env production', variables);
  };
  await team.run(`approve ${(await team.run('apply --env production')).document['digest']}`);
  const mode = async () =>
    (await cluster.api.get(`/api/v1/namespaces/${namespace}/configmaps/migrate`))?.data?.['mode'];
  const claim = async () =>
    (await cluster.api.get(`/api/v1/namespaces/${namespace}/persistentvolumeclaims/orders`))?.metadata.uid;
  return { run: team.run, release, mode, claim };
}

const wrong = { MODE: 'canary-wrong-mode' };

describe.skipIf(!hasCluster())('a Helm hook', { timeout: 600_000 }, () => {
  it('that changes is not covered by a rule for another object', async () => {
    const { release, mode } = await released('{ name: tags, match: { line: app, path: data.tag }, then: allow }');
    expect((await release('two')).report?.status).toBe('complete');
    const { report } = await release('three', wrong);
    expect([report?.status, await mode()]).toEqual(['awaiting', 'canary-first-mode']);
    expect(JSON.stringify(report)).not.toContain(wrong.MODE);
    expect((await release('four', {}, { 'app/templates/hook.yaml': '' })).report?.status).toBe('awaiting');
  });

  it('is listed by the destroy that would run it', async () => {
    const { run, release } = await released(
      '{ name: app, match: { line: app, action: [create, update] }, then: allow, including: [code] }',
    );
    const last = hook('ConfigMap', 'farewell', '').replace('pre-install,pre-upgrade', 'pre-delete');
    await release('two', {}, { 'app/templates/last.yaml': last });
    const { report } = await run('destroy --env production');
    expect([report?.status, report?.lines[0]?.notes?.['hooks']]).toEqual([
      'awaiting',
      expect.stringContaining('farewell (pre-delete)'),
    ]);
  });

  it('never costs a volume claim', async () => {
    const { run, release, claim } = await released('{ name: none, match: { line: other }, then: allow }');
    const spec = 'spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }';
    const files = (text: string) => ({ 'app/templates/claim.yaml': text });
    const asHook = hook('PersistentVolumeClaim', 'orders', spec);
    const asked = await release('two', {}, files(asHook.replace(/, annotations: \{.*?\}/, '')));
    await run(`approve ${asked.document['digest']}`);
    const uid = await claim();
    const { report } = await release('three', {}, files(asHook));
    expect([report?.status, uid, await claim()]).toEqual(['failed', expect.any(String), uid]);
    expect(JSON.stringify(report)).toContain('to run it as a hook, but it holds data');
  });

  it('is denied by its kind, and does not bring back a rejected value', async () => {
    const { run, release, mode } = await released(
      '{ name: app, match: { line: app }, then: allow, including: [code] }, { name: stop, match: { type: ServiceAccount }, then: deny }',
    );
    await run('hold production --reason test');
    await run(`reject ${(await release('two', wrong)).document['digest']}`);
    await run('unhold production');
    expect([(await release('three', wrong)).report?.status, await mode()]).toEqual(['awaiting', 'canary-first-mode']);
    expect((await release('four')).report?.status).toBe('complete');
    const { report } = await release('five', {}, { 'app/templates/more.yaml': hook('ServiceAccount', 'admin', '') });
    expect(report?.problem?.code).toBe('RULE_DENIED');
  });
});
