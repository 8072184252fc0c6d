import { GetCallerIdentityCommand, STSClient } from '@aws-sdk/client-sts';
import { LockkeeperError, problemOf } from '../../../../shared/errors/error.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import type { Environment } from '../../../../shared/platform/aws/aws-clients.ts';
import { loginForPrincipal } from '../../../../shared/policy/policy.ts';
import { unmappedPrincipalError } from '../../../../shared/policy/unmapped-principal.ts';
import { stackExists } from '../../checkout/configured-installation.ts';
import { fetchedPolicy, type Remote, remoteOf, remotePolicy } from '../../checkout/remote.ts';
import type { Surroundings } from '../../model/context.ts';
import { callersSettings } from './outputs.ts';

export interface Asker {
  readonly remote: Remote;
  /** The AWS principal, and the GitHub login that the policy maps it to. */
  readonly person: { readonly principal: string; readonly name?: string };
}

/** Only a caller with a GitHub login may apply or approve. */
export type Person = Asker & { readonly person: { readonly name: string } };

/**
 * Looks the caller up in the policy on the remote's default branch. This only gives an early error: the installation identifies the caller
 * itself.
 * @throws LockkeeperError STACK_EXISTS if the policy names another installation; CTX_NULL, CODE_HOST, POLICY_INVALID; AWS errors.
 */
export async function askerOf(stack: string, surroundings: Pick<Surroundings, 'cwd' | 'environment' | 'reporter'>): Promise<Asker> {
  const remote = await remoteOf(surroundings.cwd);
  surroundings.reporter.progress.show(`Fetching the policy from ${remote.remote}`);
  return askerBy(await remotePolicy(remote), stack, remote, surroundings);
}

async function askerBy(policy: Policy, stack: string, remote: Remote, { environment }: Pick<Surroundings, 'environment'>): Promise<Asker> {
  if (policy.stack !== undefined && policy.stack !== stack) throw stackExists(policy.stack, stack);
  const principal = await callerOf(environment);
  const name = loginForPrincipal(policy, principal);
  return { remote, person: { principal, ...(name === undefined ? {} : { name }) } };
}

/** Like `identifyCaller`, but requires a GitHub login. @throws LockkeeperError APPROVER_NOT_A_PERSON */
export async function personOf(stack: string, surroundings: Pick<Surroundings, 'cwd' | 'environment' | 'reporter'>): Promise<Person> {
  return asPerson(await askerOf(stack, surroundings));
}

/** Like `identifyUser`, but falls back to the last fetched policy if the remote is unreachable, to allow break-glass approval. */
export async function deciderOf(stack: string, surroundings: Pick<Surroundings, 'cwd' | 'environment' | 'reporter'>): Promise<Person> {
  try {
    return await personOf(stack, surroundings);
  } catch (error) {
    const remote = problemOf(error).code === 'CODE_HOST' ? await remoteOf(surroundings.cwd) : undefined;
    const policy = remote && (await fetchedPolicy(remote));
    if (!remote || !policy) throw error;
    surroundings.reporter.note(
      `Cannot reach ${remote.remote}. Using the last fetched policy to identify you. Once GitHub has been unavailable for five minutes, the installation uses its stored policy.`,
    );
    return asPerson(await askerBy(policy, stack, remote, surroundings));
  }
}

function asPerson(asker: Asker): Person {
  const { name, principal } = asker.person;
  if (name === undefined) throw unmappedPrincipalError(principal);
  return { ...asker, person: { principal, name } };
}

/** GetCallerIdentity needs no IAM permission. */
async function callerOf(environment: Environment): Promise<string> {
  const client = new STSClient(callersSettings(environment));
  try {
    const { Arn } = await client.send(new GetCallerIdentityCommand({}));
    if (!Arn) throw new LockkeeperError({ code: 'AWS_ACCESS', message: 'AWS STS returned no ARN for your credentials.' });
    return Arn;
  } finally {
    client.destroy();
  }
}
