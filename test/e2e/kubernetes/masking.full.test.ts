/** A Secret whose files share words with the workload, and whose passwords are copied to it. */
import { describe, expect, it } from 'vitest';
import { configMap, object, workload } from '../../../functions/tool-job/kubernetes/manifests/line.fixture.ts';
import { hasCluster } from '../../support/kubernetes/cluster.ts';
import { openRepository, type Tool } from './repository.ts';

const sources = { apiVersion: 1, sources: [{ access: 'proxy', type: 'prometheus', bind: 'canary-in-json' }] };
const stringData = {
  'a.json': JSON.stringify(sources, undefined, 4),
  'b.yaml': 'user: ada\npassword: canary in yaml\n',
};
const objects = [
  object('v1/Secret', 'files', { stringData }),
  workload('Deployment', 'web', 'prometheus/kube-rbac-proxy:1', { replicas: 1 }),
  configMap('copies', { plain: 'canary-in-json', url: encodeURIComponent('canary in yaml') }),
];

describe.skipIf(!hasCluster())('a Secret’s files', { timeout: 300_000 }, () => {
  it.each<Tool>(['helm', 'manifests'])(
    'hide neither images nor replicas of a %s line, only passwords',
    async (tool) => {
      const { commit, run, team } = await openRepository();
      const outputOf = async (id: string | undefined): Promise<string> =>
        JSON.stringify((await team.run(`run output ${id} app`)).document);

      commit({ app: { tool, objects } });
      const planned = await run('plan');
      expect(planned.text).toContain('prometheus/kube-rbac-proxy:1');
      const diff = await outputOf(planned.id);
      expect(diff).toContain('spec.replicas = 1');
      expect(diff).not.toContain('canary');

      const rejected = object('v1/ConfigMap', 'rejected', {}, { labels: { copy: 'canary in yaml' } });
      commit({ app: { tool, objects: [...objects, rejected] } });
      const error = await outputOf((await run('plan', 'failed')).id);
      expect(error).toContain('Invalid value');
      expect(error).not.toContain('canary');
    },
  );
});
