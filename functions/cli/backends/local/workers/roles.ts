import { advised } from '../../../../../shared/errors/advice.ts';
import { hasCode, LockkeeperError, problemOf } from '../../../../../shared/errors/error.ts';
import { statusOf } from '../../../../../shared/platform/aws/aws-errors.ts';
import type { Roles } from '../../../../../shared/ports/roles.ts';
import type { Context } from '../../../model/context.ts';

/** Local and CI runs assume the policy's roles. The caller's own AWS credentials sign only the request to STS. */
export const localRoles = (environment: Context['environment']): Required<Roles> => ({
  assume: async (role, session) =>
    (await rolesOfCaller(environment, role)).assume(role, session).catch(unlessUnreachable(role)),
  federate: async (role, session, audiences) =>
    (await rolesOfCaller(environment, role)).federate(role, session, audiences).catch(unlessUnreachable(role)),
});

/** The SDK has already retried. An installation would wait for STS, but here the cause is usually the user's network. */
const unlessUnreachable =
  (role: string) =>
  (error: unknown): never => {
    const { cause } = error as Error;
    if (!hasCode(error, 'STORE_UNREACHABLE') || statusOf(cause) !== undefined) throw error;
    const message = `The role ${role} cannot be assumed, because AWS STS did not answer: ${problemOf(cause).message}`;
    const advice = advised({ verb: 'retry', first: 'check the network, AWS_REGION and AWS_ENDPOINT_URL' });
    throw new LockkeeperError({ code: 'ROLE_REFUSED', message, ...advice }, { cause });
  };

/** @throws LockkeeperError ROLE_REFUSED if the caller has no AWS credentials or no region. */
async function rolesOfCaller(environment: Context['environment'], role: string): Promise<Required<Roles>> {
  const [{ assumedRoles }, { sts, withCredentials }, { callerCredentials }] = await Promise.all([
    import('../../../../../shared/platform/aws/assumed-roles.ts'),
    import('../../../../../shared/platform/aws/aws-clients.ts'),
    import('../../credentials.ts'),
  ]);
  const client = sts(withCredentials(environment, callerCredentials(environment)));
  await Promise.all([client.config.region(), client.config.credentials()]).catch((cause: unknown) => {
    const message = `Assuming the role ${role} needs your AWS credentials and a region.`;
    const advice = advised({ verb: 'retry', first: 'sign in to AWS and set AWS_PROFILE or AWS_REGION' });
    throw new LockkeeperError({ code: 'ROLE_REFUSED', message, ...advice }, { cause });
  });
  return assumedRoles(client, { verb: 'retry', first: 'add your own AWS principal to the role’s trust policy' });
}

/** `--sim` asks no STS. */
export const simulatedRoles: Roles = {
  assume: async () => ({
    AWS_ACCESS_KEY_ID: 'ASIASIMULATED',
    AWS_SECRET_ACCESS_KEY: 'simulated-aws-key',
    AWS_SESSION_TOKEN: 'simulated-aws-token',
  }),
};
