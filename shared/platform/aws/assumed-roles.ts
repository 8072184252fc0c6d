import { AssumeRoleCommand, type STSClient } from '@aws-sdk/client-sts';
import { type AdviceParts, advised } from '../../errors/advice.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { Roles } from '../../ports/roles.ts';
import { awsRequestError, classifyAwsFailure, exceptionName, isThrottled } from './aws-errors.ts';
import { requestIdentityTokens } from './identity-tokens.ts';

/** The maximum session duration for role chaining, in seconds. */
const HOUR = 3600;

/**
 * Assumes roles through STS. The credentials are secret and go only to the requesting job.
 * @param advice the next step if a role refuses the caller. The default is for the line worker.
 */
export function assumedRoles(client: STSClient, ...advice: AdviceParts): Required<Roles> {
  const roles: Required<Roles> = {
    async federate(role, session, audiences) {
      const credentials = await roles.assume(role, session);
      return { credentials, tokens: await requestIdentityTokens(client, role, credentials, audiences) };
    },
    async assume(role, session) {
      try {
        const input = {
          RoleArn: role,
          RoleSessionName: session.replace(/[^\w=,.@-]/g, '-').slice(0, 64),
          DurationSeconds: HOUR,
        };
        const { Credentials: found } = await client.send(new AssumeRoleCommand(input));
        if (!found?.AccessKeyId || !found.SecretAccessKey || !found.SessionToken)
          throw new Error('the response has no credentials');
        return {
          AWS_ACCESS_KEY_ID: found.AccessKeyId,
          AWS_SECRET_ACCESS_KEY: found.SecretAccessKey,
          AWS_SESSION_TOKEN: found.SessionToken,
        };
      } catch (error) {
        if (classifyAwsFailure(error) !== 'refused' || isThrottled(error))
          throw awsRequestError(`assuming the role ${role}`, error);
        throw new LockkeeperError(
          {
            code: 'ROLE_REFUSED',
            message: `The role ${role} cannot be assumed: ${exceptionName(error)}.`,
            ...advised(...advice),
          },
          { cause: error },
        );
      }
    },
  };
  return roles;
}
