/**
 * A real Kubernetes control plane, shared by all tests of a run. It starts on first use and ends with the run.
 * `LOCKKEEPER_TEST_KUBECONFIG` names the kubeconfig of a running one instead, with an inline token and authority.
 */
import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isInstalled } from '../installed-tools.ts';
import { type Api, apiAt, kubeconfigOf, type Login, loginOf, until } from './api.ts';
import { simulateNodes } from './nodes.ts';

/** For `describe.skipIf(!hasCluster())`. */
export const hasCluster = (): boolean => isInstalled('kube-apiserver');

/** An RBAC rule. */
interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

interface ToolOptions {
  readonly input?: string;
  readonly cwd?: string;
}

export interface Cluster {
  /** The administrator's. */
  readonly login: Login;
  /** The text of the administrator's kubeconfig. */
  readonly kubeconfig: string;
  /** The UID of `kube-system`. */
  readonly uid: string;
  readonly api: Api;
  /** Runs the tool as the administrator and returns its stdout. @throws Error with its stderr */
  kubectl(args: readonly string[], options?: ToolOptions): Promise<string>;
  helm(args: readonly string[], options?: ToolOptions): Promise<string>;
  /** Creates a namespace with a {@link uniqueName}, and returns the name. */
  namespace(prefix: string): Promise<string>;
  /** The kubeconfig of a new user with these rights in the whole cluster. By default it can only read. */
  user(rules?: readonly Rule[]): Promise<string>;
  /** Makes pods ready, completes Jobs, binds claims and hands out addresses: see {@link simulateNodes}. */
  simulateNodes(prefix: string): () => Promise<void>;
}

/** A name for a namespace, a CRD's group or another cluster-scoped object, which no other test uses. */
export const uniqueName = (prefix: string): string => `${prefix}-${randomBytes(4).toString('hex')}`;

let opened: Promise<Cluster> | undefined;

export function testCluster(): Promise<Cluster> {
  opened ??= open();
  return opened;
}

/** Starts the control plane unless another process of this run has. Returns the path of its kubeconfig. */
async function startOnce(folder: string, owner: string): Promise<string> {
  const [ready, failure] = [join(folder, 'kubeconfig'), join(folder, 'failure')];
  if (mkdirSync(folder, { recursive: true, mode: 0o700 }) !== undefined) {
    const program = join(import.meta.dirname, 'control-plane.fixture.ts');
    spawn(process.execPath, [program, folder, owner], { env: { PATH: process.env['PATH'] }, stdio: 'ignore' }).unref();
  }
  await until(() => existsSync(ready) || existsSync(failure) || !existsSync(folder));
  if (existsSync(failure)) throw new Error(`The test cluster did not start. ${readFileSync(failure, 'utf8')}`);
  return ready;
}

async function open(): Promise<Cluster> {
  // vitest.config.ts names the run, beginning with the id of its main process.
  const run = process.env['TEST_RUN'] ?? uniqueName(String(process.pid));
  const folder = join(tmpdir(), `lockkeeper-cluster-${run}`);
  const given = process.env['LOCKKEEPER_TEST_KUBECONFIG'];
  const file = given || (await startOnce(folder, run.split('-')[0] ?? ''));
  const kubeconfig = readFileSync(file, 'utf8');
  const login = loginOf(kubeconfig);
  const api = apiAt(login);
  const env = { PATH: process.env['PATH'], HOME: join(file, '..'), KUBECONFIG: file };
  return {
    login,
    kubeconfig,
    api,
    uid: (await api.get('/api/v1/namespaces/kube-system'))?.metadata.uid ?? '',
    kubectl: (args, options) => runTool('kubectl', args, env, options),
    helm: (args, options) => runTool('helm', args, env, options),
    async namespace(prefix) {
      const name = uniqueName(prefix);
      await api.create('/api/v1/namespaces', { metadata: { name } });
      return name;
    },
    user: (rules = [{ apiGroups: ['*'], resources: ['*'], verbs: ['get', 'list', 'watch'] }]) => addUser(login, rules),
    simulateNodes: (prefix) => simulateNodes(api, prefix),
  };
}

function runTool(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  { input, cwd }: ToolOptions = {},
): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { env, cwd, maxBuffer: 64 * 1024 * 1024 };
    const child = execFile(program, args, options, (error, stdout) => (error ? reject(error) : resolve(stdout)));
    child.stdin?.on('error', () => undefined).end(input);
  });
}

async function addUser(admin: Login, rules: readonly Rule[]): Promise<string> {
  const api = apiAt(admin);
  const metadata = { name: uniqueName('user') };
  const [accounts, rbac] = ['/api/v1/namespaces/kube-system/serviceaccounts', 'rbac.authorization.k8s.io'];
  // The last rule shows when the server has noticed the role.
  const marker = { nonResourceURLs: ['/livez/ping'], verbs: ['get'] };
  await api.create(accounts, { metadata });
  await api.create(`/apis/${rbac}/v1/clusterroles`, { metadata, rules: [...rules, marker] });
  await api.create(`/apis/${rbac}/v1/clusterrolebindings`, {
    metadata,
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', ...metadata },
    subjects: [{ kind: 'ServiceAccount', namespace: 'kube-system', ...metadata }],
  });
  const issued = await api.create<{ status: { token: string } }>(`${accounts}/${metadata.name}/token`, {
    spec: { expirationSeconds: 86_400 },
  });
  const login = { ...admin, token: issued?.status.token ?? '' };
  const ping = (): Promise<unknown> => apiAt(login).get('/livez/ping');
  await until(() => ping().then(Boolean, () => false));
  return kubeconfigOf(login);
}
