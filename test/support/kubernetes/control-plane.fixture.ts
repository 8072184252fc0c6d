/**
 * Usage: node control-plane.fixture.ts FOLDER OWNER
 * Runs etcd, a Kubernetes API server and its controllers on loopback until the process OWNER ends, then deletes FOLDER.
 * Writes FOLDER/kubeconfig when the cluster is ready, or FOLDER/failure.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { openSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { apiAt, kubeconfigOf, type Login, until } from './api.ts';

/** Those that fill, empty and report on a namespace. There is no scheduler, node or volume. */
const controllers = [
  ...['namespace', 'garbagecollector', 'serviceaccount', 'root-ca-cert-publisher', 'pvc-protection'],
  ...['deployment', 'replicaset', 'statefulset', 'job', 'endpoint', 'endpointslice'],
];

const [folder = '', owner = ''] = process.argv.slice(2);
const children = new Set<ChildProcess>();

async function stop(): Promise<void> {
  await Promise.all([...children].map((child) => child.kill('SIGKILL') && once(child, 'exit')));
  process.exit();
}

process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, stop);
// real-time: a killed owner cannot say that it has ended.
setInterval(stopWithOwner, 200);

function stopWithOwner(): void {
  try {
    process.kill(Number(owner), 0);
  } catch {
    void stop();
  }
}

function start(program: string, flags: Record<string, string | number>): ChildProcess {
  const log = openSync(join(folder, `${program}.log`), 'w');
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const env = { PATH: process.env['PATH'], ETCD_UNSUPPORTED_ARCH: process.arch };
  const child = spawn(program, args, { cwd: folder, env, stdio: ['ignore', log, log] });
  children.add(child);
  return child.on('error', (error) => publish('failure', error.message));
}

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

/** @throws Error if a server exits, as it does when another process has taken its port. */
async function startServers(token: string): Promise<Login> {
  const [port = 0, clients, peers] = await freePorts(3);
  const [server, store] = [`https://127.0.0.1:${port}`, `http://127.0.0.1:${clients}`];
  const servers = [
    start('etcd', {
      'data-dir': `etcd-${port}`,
      'listen-client-urls': store,
      'advertise-client-urls': store,
      'listen-peer-urls': `http://127.0.0.1:${peers}`,
      'unsafe-no-fsync': 'true',
    }),
    start('kube-apiserver', {
      'etcd-servers': store,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': port,
      'endpoint-reconciler-type': 'none',
      'cert-dir': 'certificates',
      'token-auth-file': 'tokens.csv',
      'authorization-mode': 'RBAC',
      'service-cluster-ip-range': '10.96.0.0/16',
      'service-account-issuer': server,
      'service-account-key-file': 'accounts.key',
      'service-account-signing-key-file': 'accounts.key',
    }),
  ];
  const login = (): Login => ({ server, token, authority: read('certificates/apiserver.crt') });
  const isReady = async (): Promise<boolean> => Boolean(await apiAt(login()).get('/readyz'));
  await until(() => {
    const ended = servers.find(({ exitCode, signalCode }) => exitCode !== null || signalCode !== null);
    if (!ended) return isReady().catch(() => false);
    for (const one of servers) one.kill('SIGKILL');
    throw new Error(`${ended.spawnfile} exited:\n${read(`${ended.spawnfile}.log`).slice(-2000)}`);
  });
  return login();
}

async function startCluster(): Promise<string> {
  const token = randomUUID();
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  writeFileSync(join(folder, 'accounts.key'), privateKey.export({ type: 'sec1', format: 'pem' }));
  writeFileSync(join(folder, 'tokens.csv'), `${token},admin,1,system:masters\n`);
  const again = (): Promise<Login> => startServers(token);
  const login = await again().catch(again).catch(again);
  writeFileSync(join(folder, 'controllers.yaml'), kubeconfigOf(login));
  const manager = start('kube-controller-manager', {
    kubeconfig: 'controllers.yaml',
    controllers: controllers.join(','),
    'leader-elect': 'false',
    'secure-port': 0,
    'kube-api-qps': 500,
    'kube-api-burst': 500,
  });
  await until(async () => {
    if (manager.exitCode !== null) throw new Error(read('kube-controller-manager.log').slice(-2000));
    return (await apiAt(login).get('/api/v1/namespaces/kube-system/serviceaccounts/default')) !== undefined;
  });
  return kubeconfigOf(login);
}

function read(file: string): string {
  return readFileSync(join(folder, file), 'utf8');
}

function publish(file: string, text: string): void {
  writeFileSync(join(folder, 'next'), text);
  renameSync(join(folder, 'next'), join(folder, file));
}

await startCluster().then(
  (kubeconfig) => publish('kubeconfig', kubeconfig),
  (error: unknown) => publish('failure', String(error)),
);
