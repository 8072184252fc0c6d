import { describe, expect, test } from 'vitest';
import { hasCluster } from '../../support/kubernetes/cluster.ts';
import { type EtcdEntry, startOwnCluster } from './own-cluster.ts';
import { recordedCaller } from './recorded-caller.ts';
import { releases } from './release-folder.ts';

describe.skipIf(!hasCluster()).each(releases)('a cluster that %s released to', (_version, folder) => {
  test('gets the saved Helm and manifests plans, and is cleared by its inventory', async () => {
    const cluster = await startOwnCluster();
    const { me, recorded } = await recordedCaller<{ digest: string; etcd: EtcdEntry[] }>(folder, 'cluster.tar.gz');
    await cluster.restore(recorded.etcd);
    me.environment['CLUSTER'] = cluster.kubeconfig;
    const colours = async (): Promise<string[]> =>
      (await cluster.api.list('/api/v1/namespaces/shop/configmaps')).flatMap(({ metadata, data }) =>
        data?.['colour'] ? [`${metadata.name} ${data['colour']}`] : [],
      );
    expect(await colours()).toEqual(['dropped red', 'of-chart red', 'of-manifests red']);

    expect(await me.json('approve', recorded.digest)).toMatchObject({
      exit: 0,
      document: { receipt: { status: 'complete', lines: [{ status: 'applied' }, { status: 'applied' }] } },
    });
    // Only the inventory says that `dropped` was the line's.
    expect(await colours()).toEqual(['of-chart blue', 'of-manifests blue']);

    const { document } = await me.json('destroy', '--env', 'production');
    expect(await me.json('approve', String(document['digest']))).toMatchObject({ exit: 0 });
    expect(await colours()).toEqual([]);
  });
});
