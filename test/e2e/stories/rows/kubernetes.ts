import { testCluster } from '../../../support/kubernetes/cluster.ts';
import { failingImage } from '../../../support/kubernetes/nodes.ts';
import type { Files } from '../../../support/tools/git/repository.ts';
import type { Place, Release, Row, Target } from '../row.ts';

const failingJob = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'check' },
  spec: {
    backoffLimit: 0,
    template: { spec: { restartPolicy: 'Never', containers: [{ name: 'check', image: failingImage }] } },
  },
};

const objectsOf = ({ version, fails }: Release): string =>
  [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'shop' }, data: { version } },
    ...(fails ? [failingJob] : []),
  ]
    .map((object) => JSON.stringify(object))
    .join('\n---\n');

/** The app is a ConfigMap. Its namespace exists beforehand, so that deleting the namespace cannot stand in for a removal. */
async function openNamespace({ afterTest }: Place, line: object, filesOf: (objects: string) => Files): Promise<Target> {
  const cluster = await testCluster();
  const namespace = await cluster.namespace('story');
  afterTest(cluster.simulateNodes(namespace));
  const path = `/api/v1/namespaces/${namespace}/configmaps/shop`;
  return {
    policy: { stacks: {} },
    variables: { KUBECONFIG_TEST: cluster.kubeconfig },
    declare: (release) => ({
      line: { ...line, name: 'shop', namespace, kubeconfig: { secret: 'env://KUBECONFIG_TEST' } },
      files: filesOf(objectsOf(release)),
    }),
    async read() {
      const live = await cluster.api.get(path);
      return live ? [{ id: live.metadata.uid, version: String(live.data?.['version']) }] : [];
    },
    tamper: (version) => cluster.api.patch(path, { data: { version } }),
  };
}

export const helm: Row = {
  name: 'helm',
  needs: 'a cluster',
  failure: 'Job',
  stories: {
    revert: 'plays',
    repair: { command: ['reconcile', 'app'] },
    rollback: { needs: 'nothing' },
    checks: 'plays',
    abandon: 'plays',
    correct: 'plays',
    rename: 'plays',
    move: 'plays',
    share: { secondScope: 'is refused' },
    regress: 'plays',
    squash: { needsCommit: true },
  },
  open: (place) =>
    openNamespace(place, { adapter: 'helm', op: 'release', chart: 'app' }, (objects) => ({
      'app/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
      'app/templates/shop.yaml': objects,
    })),
};

export const manifests: Row = {
  name: 'manifests',
  needs: 'a cluster',
  failure: 'Job',
  stories: {
    revert: 'plays',
    repair: { command: ['reconcile', 'app'] },
    rollback: { needs: 'nothing' },
    checks: 'plays',
    abandon: 'plays',
    correct: 'plays',
    rename: 'plays',
    move: 'plays',
    share: { secondScope: 'is refused' },
    regress: 'plays',
    squash: { needsCommit: true },
  },
  open: (place) =>
    openNamespace(place, { adapter: 'kubernetes', op: 'manifests', path: 'app' }, (objects) => ({
      'app/shop.yaml': objects,
    })),
};
