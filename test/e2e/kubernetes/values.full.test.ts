/** A line's values from the plan file to the cluster, and what its approver sees. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { openTeam } from '../../../functions/cli/state-copy/team.fixture.ts';
import type { CommandResult } from '../../../functions/queries/result.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { renderComment } from '../../../shared/render/github/comment.ts';
import { hasCluster, testCluster } from '../../support/kubernetes/cluster.ts';

const deployment = (name: string, image: string): string => `apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  replicas: 0
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { containers: [{ name: app, image: "${image}" }] }
`;

const policyWith = (drift: string): Record<string, string> => ({
  'lockkeeper.yaml': `version: 1
environments:
  production: { stacks: {}, drift: { ${drift} }, rules: [{ name: stop, match: { type: Role }, then: deny }] }`,
});

function planWith(namespace: string, tag: string): Record<string, string> {
  const shared = `namespace: ${namespace}, kubeconfig: { secret: env://CLUSTER }, wait: false`;
  const settings = '{ cpu: null, debug: no, "${literal.from}": "${ctx.env}@example.com", "${literal.keep}": true }';
  return {
    'release.plan.yaml': `version: 1
changes:
  - { id: app, adapter: helm, op: release, chart: app, name: shop, ${shared}, values: { tag: ${tag}, extra: ~, settings: ${settings} } }
  - { id: jobs, adapter: kubernetes, op: manifests, path: jobs, ${shared}, images: { worker: ${tag} } }`,
  };
}

const files = {
  'app/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
  'app/values.yaml': 'extra: default\nsettings: { cpu: 1, memory: 1Gi }\n',
  'app/templates/web.yaml': deployment('web', 'web:{{ .Values.tag }}'),
  'app/templates/seen.yaml':
    'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: seen }\ndata: { values: {{ omit .Values "tag" | toJson | quote }} }\n',
  'jobs/worker.yaml': deployment('worker', 'worker'),
};

const printed = (result: CommandResult): string => result.text({ paint: (_, text) => text, colour: false, width: 400 });

describe.skipIf(!hasCluster())('a release', { timeout: 600_000 }, () => {
  it('applies nulls and literal keys, and shows images unless they are secret or the policy hides them', async () => {
    const cluster = await testCluster();
    const namespace = await cluster.namespace('values');
    const team = openTeam(
      { ...files, ...policyWith(''), ...planWith(namespace, 'first') },
      { PATH: process.env['PATH'], CLUSTER: cluster.kubeconfig, TAG: 'CANARY-tag' },
    );
    onTestFinished(() => team.remove());
    async function planned(tag: string, drift = ''): Promise<string> {
      team.commit({ ...planWith(namespace, tag), ...policyWith(drift) });
      team.git('push', '--quiet', 'origin', 'main');
      return printed(await team.run('plan --env production'));
    }

    const asked = await team.run('apply --env production');
    const texts = [printed(asked), JSON.stringify(renderComment(asked.report as RunReport))];
    for (const text of texts) expect(text).toMatch(/spec\.replicas.*web:first.*worker:first/s);
    for (const text of [...texts, printed(await team.run('validate'))]) expect(text).toContain('values.settings.debug');

    const approved = await team.run(`approve ${asked.document['digest']}`);
    expect(approved.report?.status).toBe('complete');
    expect(printed(approved)).toMatch(/spec\.replicas.*web:first.*worker:first/s);
    const seen = await cluster.api.get(`/api/v1/namespaces/${namespace}/configmaps/seen`);
    expect(JSON.parse(seen?.data?.['values'] ?? '')).toEqual({
      settings: { memory: '1Gi', debug: 'no', from: 'production@example.com', keep: true },
    });

    const secret = await planned('{ secret: env://TAG }');
    expect(secret.match(/image: changed \(sensitive\)/g)).toHaveLength(2);
    expect(secret).not.toContain('CANARY');
    for (const drift of ['show_workloads: false', 'show: []'])
      expect((await planned('second', drift)).match(/image: changed \(not shown\)/g)).toHaveLength(2);
  });
});
