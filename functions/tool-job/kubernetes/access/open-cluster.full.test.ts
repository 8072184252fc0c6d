import { once } from 'node:events';
import { chmodSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ClusterWork } from '../../../../shared/model/iac/cluster-work.ts';
import type { ToolWarning, ToolWork } from '../../../../shared/model/iac/tool-work.ts';
import { kubeconfigOf } from '../../../../test/support/kubernetes/api.ts';
import { hasCluster, testCluster, uniqueName } from '../../../../test/support/kubernetes/cluster.ts';
import { scratchFolder, writeFiles } from '../../../../test/support/tools/git/repository.ts';
import { createToolLog } from '../../diagnostics/tool-log.ts';
import { workOn } from '../../job.fixture.ts';
import { createProcessRunner } from '../../process/run-tool.ts';
import { createKubectl } from '../objects/client.ts';
import { arn, described, fakeEks } from './eks.fixture.ts';
import { type ClusterJob, openCluster } from './open-cluster.ts';
import { signIn } from './sign-in.ts';
import { toolVersion } from './version.ts';

async function jobFor(line: Partial<ClusterWork> = {}, more: Partial<ToolWork> = {}, PATH = process.env['PATH'] ?? '') {
  const access = { kubeconfig: (await testCluster()).kubeconfig };
  const cluster = { access, namespace: uniqueName('access'), name: 'shop', ...line } as ClusterWork;
  const work = workOn({ object: '', key: '', sha256: '' }, { tool: 'helm', cluster, ...more });
  const [folder, warnings] = [scratchFolder(), [] as ToolWarning[]];
  const options = { ending: new AbortController().signal, graceMs: 0, guard: { watch() {}, unwatch() {} } };
  const job: ClusterJob = {
    ...{ work, folder, source: folder, root: folder, machine: 'temporary', began: '', log: createToolLog(work) },
    run: () => expect.unreachable('The policy’s environment is not for these tools.'),
    runIn: (cwd, own) => createProcessRunner({ ...options, cwd, environment: { ...own, PATH, HOME: folder } }),
    ending: options.ending,
    sleep: async () => undefined,
    warn: (warning) => void warnings.push(warning),
  };
  return { ...job, warnings };
}

const open = async (...args: Parameters<typeof jobFor>) => openCluster(await jobFor(...args));
const failing = (cause: string, text: string): object => ({
  failure: { cause, message: expect.stringContaining(text) },
});
const configMapIn = (namespace: string) => ({ group: '', kind: 'ConfigMap', name: 'a', namespace });

describe.skipIf(!hasCluster())('opening a cluster', () => {
  it('keeps the path of the server’s URL in a raw request', async () => {
    const { login } = await testCluster();
    const job = await jobFor({ access: { kubeconfig: kubeconfigOf({ ...login, server: `${login.server}/apis/` }) } });
    const access = await signIn(job, job.work.cluster as ClusterWork);
    const { stdout } = await createKubectl(access.run, job.log, 'plan-failed', access).raw('/apps');
    expect(JSON.parse(stdout.toString())).toMatchObject({ kind: 'APIGroup', name: 'apps' });
  });

  it('finds its UID whatever the environment says, and masks the token [SEC-483]', async () => {
    const { uid, login } = await testCluster();
    const job = await jobFor({}, { environment: { KUBECONFIG: 'other', HELM_KUBETOKEN: 'other' } });

    const { run, ...found } = await openCluster(job);

    expect(found.uid).toBe(uid);
    expect(await run({ program: 'helm', args: ['list'] })).toMatchObject({ exit: 0 });
    expect(job.log.mask(`Bearer ${login.token} ${btoa(login.token)}`)).toMatch(/^Bearer \[REDACTED\] \[REDACTED\]=*$/);
  });

  it('tells a rejected token, a broken authority and missing rights from a server that is no cluster', async () => {
    const { login, user } = await testCluster();
    const as = (kubeconfig: string) => open({ access: { kubeconfig } });
    const server = createServer();
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const plain = kubeconfigOf({ ...login, server: `https://127.0.0.1:${(server.address() as AddressInfo).port}` });
    const rule = { apiGroups: [''], resources: ['namespaces'], verbs: ['get'], resourceNames: ['kube-system'] };

    await expect(as(kubeconfigOf({ ...login, token: 'old' }))).rejects.toThrow('rejected the credentials');
    await expect(as(kubeconfigOf({ ...login, authority: 'text' }))).rejects.toThrow('unusable token, certificate');
    await expect(as(await user([]))).rejects.toThrow('cannot read the namespace kube-system');
    await expect(as(await user([rule]))).rejects.toThrow('which a protected environment may use');
    await expect(as(plain)).rejects.toMatchObject(failing('unreachable', 'does not answer'));
  });

  it('checks the policy’s clusters before any request, or by UID', async () => {
    const { uid, login } = await testCluster();
    const only = (...clusters: string[]): Partial<ClusterWork> => ({ limits: { environment: 'preview', clusters } });

    for (const allowed of [uid, login.server]) await open(only('https://other.test', allowed));
    const denied = failing('policy-denied', 'does not allow the line’s cluster');
    await expect(open(only('0'.repeat(8)))).rejects.toMatchObject(denied);
    await expect(open(only('https://other.test'), {}, scratchFolder())).rejects.toMatchObject(denied);
  });

  it('keeps previews of any repository out of the namespaces that production has written to [SEC-484]', async () => {
    const cluster = await testCluster();
    const [own, other] = [await cluster.namespace('access'), await cluster.namespace('access')];
    const job = await jobFor({ namespace: own, isProtected: true });
    const production = await openCluster(job);
    await production.checkLimits([other, 'kube-system', uniqueName('access')].map(configMapIn));
    await production.labelNamespaces();

    const denied = failing('policy-denied', 'a protected environment has used it');
    await expect(open({ namespace: own })).rejects.toMatchObject(denied);
    const preview = await open();
    for (const object of [configMapIn(other), { group: '', kind: 'Namespace', name: own }])
      await expect(preview.checkLimits([object])).rejects.toMatchObject(denied);
    const removal = await open({ namespace: own }, { destroys: true });
    await removal.checkLimits([]);
    await expect(removal.checkLimits([configMapIn(own)])).rejects.toMatchObject(denied);
    expect(job.warnings).toEqual([]);
  });

  it('warns if production may not label its namespace', async () => {
    const cluster = await testCluster();
    const [access, namespace] = [{ kubeconfig: await cluster.user() }, await cluster.namespace('access')];
    const job = await jobFor({ access, namespace, isProtected: true });

    await (await openCluster(job)).labelNamespaces();

    expect(job.warnings).toMatchObject([{ message: expect.stringContaining(`kubectl label namespaces ${namespace}`) }]);
  });

  it('presents an EKS token to the endpoint that AWS reports', async () => {
    const { login } = await testCluster();
    const { environment } = await fakeEks(described(login.server, btoa(login.authority)));
    const access = { eks: { cluster: 'shop', region: 'eu-west-1' } };
    const job = await jobFor({ access, limits: { environment: 'preview', clusters: [arn] } }, { environment });

    // The test's cluster knows no AWS. Without a token it would answer "forbidden" instead.
    await expect(openCluster(job)).rejects.toThrow('give the role an access entry');
  });

  it('needs tools that are new enough, and kubectl beside Helm', async () => {
    async function version(helm: string, kubectl?: string): Promise<string> {
      const folder = scratchFolder();
      const script = (text: string): string => `#!/bin/sh\necho '${text}'\n`;
      writeFiles(folder, { helm: script(helm), ...(kubectl && { kubectl: script(`Client Version: ${kubectl}`) }) });
      for (const name of kubectl ? ['helm', 'kubectl'] : ['helm']) chmodSync(join(folder, name), 0o700);
      return toolVersion(await jobFor({}, { version: '4.1.0' }, folder));
    }

    expect(await version('v4.1.0+g1234567', 'v1.31.2-eks-473151a')).toBe('4.1.0');
    await expect(version('v4.2.0', 'v1.31.2')).rejects.toThrow('requires helm 4.1.0, but 4.2.0');
    await expect(version('v4.1.0', 'v1.27.0')).rejects.toThrow('kubectl 1.30.0 or newer');
    await expect(version('v4.1.0')).rejects.toThrow('kubectl is not on the PATH');
    expect(await toolVersion(await jobFor())).toMatch(/^4\.\d+\.\d+$/);
  });
});
