import { describe, expect, it } from 'vitest';
import { hasCluster, testCluster } from '../../../../test/support/kubernetes/cluster.ts';
import { noDirectReads, openDirectReads } from './direct-reads.ts';
import { readKubeconfig } from './kubeconfig.ts';

const open = (kubeconfig: string, signal = new AbortController().signal) =>
  openDirectReads(readKubeconfig(kubeconfig), {}, signal);
const namespaces = { apiVersion: 'v1', kind: 'Namespace', plural: 'namespaces' };
const system = [{ ...namespaces, name: 'kube-system' }];

describe.skipIf(!hasCluster())('reading without kubectl', () => {
  it('gives what kubectl prints, in the same order of keys', async () => {
    const cluster = await testCluster();
    const namespace = await cluster.namespace('direct');
    const secrets = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespace };
    for (const name of ['a', 'b'])
      await cluster.api.create(`/api/v1/namespaces/${namespace}/secrets`, {
        metadata: { name, labels: { name, '10': '', '9': '' } },
        stringData: { z: '<ü>', A: '' },
      });
    const printed = await cluster.kubectl(['get', 'secret', 'a', '-n', namespace, '-ojson', '--show-managed-fields']);
    const expected = JSON.stringify([JSON.parse(printed)]);
    const direct = open(cluster.kubeconfig);
    expect(JSON.stringify(await direct.get(['absent', 'a'].map((name) => ({ ...secrets, name }))))).toBe(expected);
    expect(JSON.stringify(await direct.list(secrets, 'name=a'))).toBe(expected);
  });

  it('leaves everything but “found” and “does not exist” to kubectl', async () => {
    const { kubeconfig, user, login } = await testCluster();
    const direct = open(kubeconfig);
    const unserved = { apiVersion: 'apps/v1beta1', kind: 'Deployment', plural: 'deployments', namespace: 'default' };
    const unknown = [{ ...unserved, name: 'a' }, ...['..', 'a/b', 'a?b', ''].map((name) => ({ ...namespaces, name }))];
    for (const object of unknown) expect(await direct.get([...system, object])).toBeUndefined();
    expect(await direct.list(unserved, '')).toBeUndefined();
    expect(await direct.get(system)).toHaveLength(1);
    expect(await open(await user([])).get(system)).toBeUndefined();
    expect(await open(kubeconfig.replace(login.token, 'wrong')).get(system)).toBeUndefined();
    expect(await open(kubeconfig, AbortSignal.abort()).get(system)).toBeUndefined();
  });

  it('sends nothing to a server that it cannot verify, or past a proxy', async () => {
    const { cluster, user } = readKubeconfig((await testCluster()).kubeconfig);
    const { signal } = new AbortController();
    const withCluster = (fields: object) => openDirectReads({ cluster: { ...cluster, ...fields }, user }, {}, signal);
    expect(await withCluster({ 'tls-server-name': 'other.test' }).get(system)).toBeUndefined();
    expect(await withCluster({ 'certificate-authority-data': btoa('none') }).get(system)).toBeUndefined();
    expect(withCluster({ 'certificate-authority-data': undefined })).toBe(noDirectReads);
    expect(openDirectReads({ cluster, user }, { https_proxy: 'http://127.0.0.1:1' }, signal)).toBe(noDirectReads);
  });
});
