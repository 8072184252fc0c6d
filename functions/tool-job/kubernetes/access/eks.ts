/** Signs in to EKS as the policy's role. A line names only a cluster, so it cannot choose who gets the token. */
import { z } from 'zod';
import { repeatUntil } from '../../../../shared/async/retry.ts';
import { tryParseJson } from '../../../../shared/json/json-value.ts';
import type { ToolWork } from '../../../../shared/model/iac/tool-work.ts';
import { presignedUrl, signedHeaders } from '../../../../shared/platform/aws/signature.ts';
import type { Signing } from '../../../../shared/ports/aws-wire.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { JobScope } from '../../driver/driver.ts';
import type { Connection } from './kubeconfig.ts';

type EksJob = Pick<JobScope<Pick<ToolWork, 'do' | 'environment'>>, 'work' | 'sleep'>;

interface EksName {
  readonly cluster: string;
  readonly region: string;
}

export interface EksCluster {
  readonly arn: string;
  readonly cluster: Connection['cluster'];
  /** A new token, which EKS accepts for 15 minutes. */
  token(): Promise<string>;
}

/** https://docs.aws.amazon.com/eks/latest/APIReference/API_DescribeCluster.html */
const description = z.object({
  cluster: z.object({
    arn: z.string(),
    endpoint: z.url({ protocol: /^https$/ }),
    certificateAuthority: z.object({ data: z.string().min(1) }),
  }),
});

const refused = (message: string): ToolFailed => new ToolFailed({ cause: 'bad-credentials', message });

/** @param now epoch ms. @throws ToolFailed `bad-credentials`, `unreachable` */
export async function describeEks(job: EksJob, name: EksName, now: () => number): Promise<EksCluster> {
  const { cluster, region } = name;
  const { environment } = job.work;
  const role = job.work.do === 'plan' ? '`stacks.plan_role`' : '`stacks.apply_role`';
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = environment;
  if (!accessKeyId || !secretAccessKey) throw refused(`An EKS cluster needs a role. Set ${role} in the policy.`);
  // Both become part of a URL, and the name can come from another line's output.
  if (!/^[0-9A-Za-z][\w-]{0,99}$/.test(cluster) || !/^[a-z]{2}(?:-[a-z]+)+-\d$/.test(region))
    throw refused('`kubeconfig` needs the name of an EKS cluster and its region.');
  const keys = { accessKeyId, secretAccessKey, sessionToken: environment['AWS_SESSION_TOKEN'], region };
  const signing = (service: string): Signing => ({ ...keys, service, now: now() });
  const domain = region.startsWith('cn-') ? 'amazonaws.com.cn' : 'amazonaws.com';
  const api =
    environment['AWS_ENDPOINT_URL_EKS'] ?? environment['AWS_ENDPOINT_URL'] ?? `https://eks.${region}.${domain}`;
  const url = new URL(`${api.replace(/\/+$/, '')}/clusters/${cluster}`);
  const { status, body } = await repeatUntil(
    () => request(url, signing('eks')),
    (answer) => !isTransient(answer.status),
    { attempts: 4, pause: (attempt) => job.sleep(1000 * attempt) },
  );
  const found = description.safeParse(tryParseJson(body)).data?.cluster;
  if (status !== 200 || !found) throw failure(status, name, role);
  // The token's format:
  // https://github.com/kubernetes-sigs/aws-iam-authenticator#api-authorization-from-outside-a-cluster
  const identity = new URL(`https://sts.${region}.${domain}/?Action=GetCallerIdentity&Version=2011-06-15`);
  const proof = (): Promise<string> => presignedUrl(signing('sts'), identity, { 'x-k8s-aws-id': cluster }, 60);
  return {
    arn: found.arn,
    cluster: { server: found.endpoint, 'certificate-authority-data': found.certificateAuthority.data },
    token: async () => `k8s-aws-v1.${Buffer.from(await proof()).toString('base64url')}`,
  };
}

const isTransient = (status: number): boolean => status === 0 || status === 429 || status >= 500;

/** Status 0: no answer. */
async function request(url: URL, signing: Signing): Promise<{ readonly status: number; readonly body: string }> {
  try {
    const headers = await signedHeaders(signing, url);
    const response = await fetch(url, { headers, redirect: 'manual', signal: AbortSignal.timeout(15_000) });
    return { status: response.status, body: await response.text() };
  } catch {
    return { status: 0, body: '' };
  }
}

/** AWS's own text is not shown: after a signature mismatch it quotes the session token. */
function failure(status: number, { cluster, region }: EksName, role: string): ToolFailed {
  const what = `EKS cluster ${cluster} in ${region}`;
  if (status === 401 || status === 403)
    return refused(`AWS refused to describe the ${what}. Allow ${role} \`eks:DescribeCluster\` on it.`);
  const answer = status === 0 ? 'no answer' : `HTTP ${status}`;
  const messages: Readonly<Record<number, string>> = {
    200: `The ${what} has no endpoint yet. Run again when it is active.`,
    404: `The account of ${role} has no ${what}. Check the name and the region.`,
  };
  const message = messages[status] ?? `AWS did not describe the ${what}: ${answer}. Run again.`;
  return new ToolFailed({ cause: 'unreachable', message });
}
