import { GetCallerIdentityCommand, STSClient } from '@aws-sdk/client-sts';
import { codedError, problemOf } from '../../../../shared/errors/error.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import type { Environment } from '../../../../shared/platform/aws/aws-clients.ts';
import { loginForPrincipal } from '../../../../shared/policy/policy.ts';
import { unmappedPrincipalError } from '../../../../shared/policy/unmapped-principal.ts';
import { fetchPolicy, findRemote, lastFetchedPolicy, type Remote } from '../../checkout/git/remote.ts';
import { wrongTargetError } from '../../checkout/project/configured-installation.ts';
import type { Context } from '../../model/context.ts';
import { awsClientSettings } from './outputs.ts';

export interface Caller {
  readonly remote: Remote;
  /** The AWS principal, and the GitHub login that the policy maps it to. */
  readonly person: { readonly principal: string; readonly name?: string };
}

/** Only a caller with a GitHub login may apply or approve. */
export type MappedCaller = Caller & { readonly person: { readonly name: string } };

/**
 * Looks the caller up in the policy on the remote's default branch. This only gives an early error: the installation identifies the caller
 * itself.
 * @throws LockkeeperError STACK_EXISTS if the policy names another installation; CTX_NULL, CODE_HOST, POLICY_INVALID; AWS errors.
 */
export async function identifyCaller(
  installation: string,
  context: Pick<Context, 'cwd' | 'environment' | 'reporter'>,
): Promise<Caller> {
  const remote = await findRemote(context.cwd);
  context.reporter.progress.show(`Fetching the policy from ${remote.remote}`);
  return identifyByPolicy(await fetchPolicy(remote), installation, remote, context);
}

async function identifyByPolicy(
  policy: Policy,
  installation: string,
  remote: Remote,
  { environment }: Pick<Context, 'environment'>,
): Promise<Caller> {
  if (policy.installation !== undefined && policy.installation !== installation)
    throw wrongTargetError(policy.installation, installation);
  const principal = await fetchCallerArn(environment);
  const name = loginForPrincipal(policy, principal);
  return { remote, person: { principal, ...(name === undefined ? {} : { name }) } };
}

/** Like `identifyCaller`, but requires a GitHub login. @throws LockkeeperError APPROVER_NOT_A_PERSON */
export async function identifyUser(
  installation: string,
  context: Pick<Context, 'cwd' | 'environment' | 'reporter'>,
): Promise<MappedCaller> {
  return requireLogin(await identifyCaller(installation, context));
}

/** Like `identifyUser`, but falls back to the last fetched policy if the remote is unreachable, to allow break-glass approval. */
export async function identifyApprover(
  installation: string,
  context: Pick<Context, 'cwd' | 'environment' | 'reporter'>,
): Promise<MappedCaller> {
  try {
    return await identifyUser(installation, context);
  } catch (error) {
    const remote = problemOf(error).code === 'CODE_HOST' ? await findRemote(context.cwd) : undefined;
    const policy = remote && (await lastFetchedPolicy(remote));
    if (!remote || !policy) throw error;
    context.reporter.note(
      `Cannot reach ${remote.remote}. Using the last fetched policy to identify you. Once GitHub has been unavailable for five minutes, the installation uses its stored policy.`,
    );
    return requireLogin(await identifyByPolicy(policy, installation, remote, context));
  }
}

function requireLogin(caller: Caller): MappedCaller {
  const { name, principal } = caller.person;
  if (name === undefined) throw unmappedPrincipalError(principal);
  return { ...caller, person: { principal, name } };
}

/** GetCallerIdentity needs no IAM permission. */
export async function fetchCallerArn(environment: Environment): Promise<string> {
  const client = new STSClient(awsClientSettings(environment));
  try {
    const { Arn } = await client.send(new GetCallerIdentityCommand({}));
    if (!Arn) throw codedError('AWS_ACCESS', 'AWS STS returned no ARN for your credentials.');
    return Arn;
  } finally {
    client.destroy();
  }
}
