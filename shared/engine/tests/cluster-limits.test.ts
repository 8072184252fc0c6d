/** What a job in a cluster learns from the policy and from protected environments' ledgers. */
import { expect, test } from 'vitest';
import { putClusterPolicy, releaseLine } from '../../../test/support/harness/clusters.ts';
import { fakeKubeconfig } from '../../../test/support/ports/fake-clusters.ts';
import { decryptObject } from '../../iac/jobs/encrypted-object.ts';
import { masksFor } from '../../iac/kubernetes/kubeconfig-masks.ts';
import { releaseLocation } from '../../iac/kubernetes/limits.ts';
import type { ClusterLimits } from '../../model/config/cluster-limits.ts';
import { readPolicy } from '../../policy/read/read.ts';
import { openScope, production } from './cluster.fixture.ts';

test('a preview’s job gets its limits, and the namespaces that production names or uses [SEC-482] [MUT-483]', async () => {
  const { harness, apply } = openScope();
  const kubernetes = { clusters: ['https://one'], namespaces: ['pr-*'], cluster_kinds: [] };
  putClusterPolicy(harness, { stacks: { kubernetes } }, { stacks: { kubernetes: { namespaces: ['later', '*'] } } });
  const { tool } = harness.runner;
  let limits: ClusterLimits | undefined;
  harness.runner.tool = (work, step) => {
    limits = work.cluster?.limits;
    return tool(work, step);
  };

  await apply([releaseLine({ a: '1' })], production);
  expect(limits).toEqual({ environment: 'production', namespaces: ['later', '*'] });
  await apply([releaseLine({ a: '1' }, { namespace: 'pr-7' })]);

  const release = { name: 'shop', location: releaseLocation('one', 'web', 'shop') };
  expect(limits).toEqual({
    ...{ environment: 'preview', clusters: ['https://one'], namespaces: ['pr-*'], clusterKinds: [] },
    reserved: [
      { namespace: 'later', environment: 'production' },
      { namespace: 'web', environment: 'production', release },
    ],
  });
});

test('a job learns of its scope’s releases, without their secrets and without those of other scopes', async () => {
  const { harness, apply } = openScope();
  harness.secrets.set('TOKEN', 'CANARY-of-a-neighbour');
  await apply([releaseLine({ a: '1' }, { namespace: 'live' })], production);
  await apply([releaseLine({ a: '1' })]);
  expect(harness.runner.began.at(-1)?.work).not.toHaveProperty('releases');

  await apply([releaseLine({ a: { secret: 'env://TOKEN' } }, { id: 'next', name: 'next' })]);

  const { releases = { object: '', key: '' } } = harness.runner.began.at(-1)?.work ?? {};
  const text = decryptObject((await harness.bucket.objects.get(releases.object))?.body ?? '', releases).toString();
  expect(JSON.parse(text)).toMatchObject({
    declared: [{ line: 'next', secret: 'env://KUBECONFIG', variables: { a: 'lkunknown' } }],
    recorded: [{ tool: 'helm', namespace: 'web', name: 'shop', location: releaseLocation('one', 'web', 'shop') }],
  });
  expect(text).not.toContain('CANARY');
});

test('an adopted release keeps its volumes in a preview too', async () => {
  const { harness, apply, installByHand } = openScope();
  installByHand({ a: '1' });
  await apply([releaseLine({ a: '1' }, { adopt: true })]);
  await apply([releaseLine({ a: '2' })]);
  expect(harness.runner.began.at(-1)?.work.cluster?.deletesVolumes).toBe(false);
});

test('the ordinary words of a kubeconfig in JSON are no secrets, even after it was replaced', async () => {
  const { harness, apply } = openScope();
  const config = { kind: 'Config', ...JSON.parse(fakeKubeconfig('one')) };

  for (const [at, name] of ['web', 'other'].entries()) {
    harness.secrets.set('KUBECONFIG', JSON.stringify({ ...config, extensions: [{ name: `${name}/shop` }] }));
    expect(await apply([releaseLine({ [`a${at}`]: '1' })])).toMatchObject({ status: 'complete' });
  }
  expect(masksFor(JSON.stringify(config))).toEqual([JSON.stringify(config).slice(1), 'CANARY-token']);
});

test.each([
  ['clusters: [prod]', 'the ARN of an EKS cluster'],
  ['namespaces: ["${ctx.slug}"]', 'a pattern with `*`'],
  ['cluster_kinds: [clusterroles]', 'as in `ClusterRole`'],
])('the policy refuses %s', (setting, why) => {
  const text = `version: 1\nenvironments:\n  preview: { stacks: { kubernetes: { ${setting} } } }`;
  expect(JSON.stringify(readPolicy(text, 'lockkeeper.yaml').problems)).toContain(why);
});
