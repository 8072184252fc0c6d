import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterWork } from '../../../../shared/model/iac/cluster-work.ts';
import { systemClock } from '../../../../shared/platform/clock.ts';
import type { JobContext } from '../../driver/driver.ts';
import type { RunTool } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import { type DirectReads, openDirectReads } from './direct-reads.ts';
import { describeEks } from './eks.ts';
import { type Connection, kubeconfigText, readKubeconfig, secretsOf } from './kubeconfig.ts';
import { toolEnvironment } from './tool-environment.ts';

export interface ServerAccess {
  readonly direct: DirectReads;
  /** The path of the server's URL, as Rancher's have. Usually empty. */
  readonly serverPath: string;
}

/**
 * Writes the tools' kubeconfig, without contacting the cluster.
 * @returns `names`: the cluster's URL and, for EKS, its ARN.
 * @throws ToolFailed `bad-credentials`, `unreachable`
 */
export async function signIn(
  job: StackContext & Pick<JobContext, 'runIn' | 'ending'>,
  { access, namespace }: ClusterWork,
): Promise<ServerAccess & { readonly run: RunTool; readonly names: readonly string[] }> {
  const folder = join(job.folder, 'cluster');
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const variables = toolEnvironment(job.work.environment, folder);
  const run = job.runIn(job.root, variables);
  function connect(connection: Connection): ServerAccess {
    writeFileSync(join(folder, 'kubeconfig'), kubeconfigText(connection, namespace), { mode: 0o600 });
    const serverPath = new URL(connection.cluster.server).pathname.replace(/\/+$/, '');
    return { direct: openDirectReads(connection, variables, job.ending), serverPath };
  }
  if ('kubeconfig' in access) {
    const connection = readKubeconfig(access.kubeconfig);
    job.log.addSecret(secretsOf(connection));
    return { run, ...connect(connection), names: [connection.cluster.server] };
  }
  const { arn, cluster, token } = await describeEks(job, access.eks, systemClock.now);
  const tokenFile = join(folder, 'token');
  const server = connect({ cluster, user: { tokenFile } });
  async function issue(): Promise<string> {
    const issued = await token();
    job.log.addSecret(issued);
    return issued;
  }
  return { run: withFreshToken(run, tokenFile, issue, systemClock.now), ...server, names: [cluster.server, arn] };
}

const [maxAgeMs, lookMs] = [5 * 60_000, 60_000];

/**
 * Keeps a current token in `file` while tools run. One `helm upgrade` can outlast a token's 15 minutes, and Kubernetes
 * clients read a `tokenFile` again every minute.
 * @param now epoch ms.
 */
export function withFreshToken(run: RunTool, file: string, issue: () => Promise<string>, now: () => number): RunTool {
  let issuedAt = Number.NEGATIVE_INFINITY;
  async function refresh(): Promise<void> {
    if (now() - issuedAt < maxAgeMs) return;
    writeFileSync(`${file}.new`, await issue(), { mode: 0o600 });
    renameSync(`${file}.new`, file);
    issuedAt = now();
  }
  return async (call) => {
    await refresh();
    // An error in a timer would end every job of a shared build. The next look tries again.
    const timer = setInterval(() => void refresh().catch(() => undefined), lookMs);
    return run(call).finally(() => clearInterval(timer));
  };
}
