/** The tests' real cluster as a target of the CLI. One history uses it at a time. */
import { until } from '../../../support/kubernetes/api.ts';
import { testCluster } from '../../../support/kubernetes/cluster.ts';
import type { Target } from './cli.ts';

const isOfHistory = (namespace = ''): boolean => namespace.startsWith('history-');

export async function emptyCluster(): Promise<Target> {
  const { api, kubeconfig } = await testCluster();
  const namespaces = async (): Promise<string[]> =>
    (await api.list('/api/v1/namespaces')).map(({ metadata }) => metadata.name).filter(isOfHistory);
  for (const name of await namespaces()) await api.delete(`/api/v1/namespaces/${name}`);
  await until(async () => (await namespaces()).length === 0);
  return {
    variables: { CLUSTER: kubeconfig },
    read: async () =>
      new Map(
        (await api.list('/api/v1/configmaps')).flatMap(
          ({ metadata: { namespace, name, uid }, data: { value } = {} }) =>
            isOfHistory(namespace) && value ? [[`object ${namespace}/${name}`, { id: uid, value }]] : [],
        ),
      ),
  };
}
