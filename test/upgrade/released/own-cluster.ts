/**
 * A control plane for one test. Saved plans and inventories name objects by UID, which the API never lets a client
 * choose, so objects are recorded and restored in etcd.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { onTestFinished } from 'vitest';
import { type Api, apiAt, kubeconfigOf, loginOf, until } from '../../support/kubernetes/api.ts';

/** Both in base64, as etcd's API has them. */
export interface EtcdEntry {
  readonly key: string;
  readonly value: string;
}

export interface OwnCluster {
  readonly kubeconfig: string;
  readonly api: Api;
  /** The cluster's identity, and the namespace with its ConfigMaps and Secrets. */
  entries(namespace: string): Promise<EtcdEntry[]>;
  restore(entries: readonly EtcdEntry[]): Promise<void>;
}

/** A ledger's keys include the cluster's address, so it must be the same in every run. No system hands this port out by itself. */
const port = 16_489;

/** Returns the fixed address of the server. Waits while another test run has it. */
async function forwardTo(server: string): Promise<string> {
  const forwarder = createServer((client) => {
    pipeline(client, connect(Number(new URL(server).port), '127.0.0.1'), client, () => undefined);
  });
  await until(() => once(forwarder.listen(port, '127.0.0.1'), 'listening').then(Boolean, () => false));
  onTestFinished(() => void forwarder.close());
  return `https://127.0.0.1:${port}`;
}

export async function startOwnCluster(): Promise<OwnCluster> {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-cluster-'));
  const program = join(import.meta.dirname, '../../support/kubernetes/control-plane.fixture.ts');
  const child = spawn(process.execPath, [program, folder, String(process.pid)], { stdio: 'ignore' });
  onTestFinished(async () => void (child.kill() && (await once(child, 'exit'))));
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
  await until(() => ['kubeconfig', 'failure'].some((file) => existsSync(join(folder, file))));
  if (existsSync(join(folder, 'failure'))) throw new Error(read('failure'));
  const login = loginOf(read('kubeconfig'));
  const address = /advertise.client.urls\W+(http:\/\/127\.0\.0\.1:\d+)/i;

  async function etcd(call: 'range' | 'put', body: object): Promise<{ readonly kvs: EtcdEntry[] }> {
    const url = `${address.exec(read('etcd.log'))?.[1]}/v3/kv/${call}`;
    const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) });
    if (!response.ok) throw new Error(`etcd answered ${response.status}: ${await response.text()}`);
    return (await response.json()) as { kvs: EtcdEntry[] };
  }

  return {
    kubeconfig: kubeconfigOf({ ...login, server: await forwardTo(login.server) }),
    api: apiAt(login),
    async entries(namespace) {
      const { kvs } = await etcd('range', { key: btoa('/registry/'), range_end: btoa('/registry0') });
      const kept = new RegExp(`/namespaces/(kube-system|${namespace})$|/(configmaps|secrets)/${namespace}/(?!kube-)`);
      return kvs.filter(({ key }) => kept.test(atob(key))).map(({ key, value }) => ({ key, value }));
    },
    async restore(entries) {
      for (const entry of entries) await etcd('put', entry);
    },
  };
}
