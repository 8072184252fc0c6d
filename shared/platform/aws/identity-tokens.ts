/** Outbound identity federation: https://docs.aws.amazon.com/STS/latest/APIReference/API_GetWebIdentityToken.html */

import { GetWebIdentityTokenCommand, STSClient } from '@aws-sdk/client-sts';
import { type Advice, advised } from '../../errors/advice.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { roleTimeLimitMs } from '../../model/iac/role-time-limit.ts';
import type { RoleVariables } from '../../ports/roles.ts';
import { keysOf } from './aws-clients.ts';
import { awsRequestError, classifyAwsFailure, exceptionName, isThrottled } from './aws-errors.ts';

/**
 * Azure's providers read a token once, so it must outlast the tool, including the time to save its state after an
 * interrupt. STS refuses a token that would outlast the role's session, which has just under an hour left.
 */
const tokenSeconds = roleTimeLimitMs / 1000 + 300;

/**
 * Requests one token for each audience as the role, from the endpoint of `client`.
 * @throws LockkeeperError ROLE_REFUSED; STORE_UNREACHABLE if STS is unavailable.
 */
export async function requestIdentityTokens(
  { config: { region, endpoint, requestHandler, maxAttempts } }: STSClient,
  role: string,
  session: RoleVariables,
  audiences: readonly string[],
): Promise<Record<string, string>> {
  const credentials = keysOf(session) as NonNullable<ReturnType<typeof keysOf>>;
  const asRole = new STSClient({ region, requestHandler, maxAttempts, credentials, ...(endpoint && { endpoint }) });
  async function request(audience: string): Promise<[string, string]> {
    // Microsoft Entra accepts only RS256.
    const input = { Audience: [audience], SigningAlgorithm: 'RS256', DurationSeconds: tokenSeconds };
    try {
      const { WebIdentityToken: token } = await asRole.send(new GetWebIdentityTokenCommand(input));
      if (!token) throw new Error('the response has no token');
      return [audience, token];
    } catch (error) {
      if (classifyAwsFailure(error) !== 'refused' || isThrottled(error))
        throw awsRequestError(`requesting an identity token for the role ${role}`, error);
      const name = exceptionName(error);
      const message = `AWS issued no identity token to the role ${role}: ${name}.`;
      throw new LockkeeperError(
        { code: 'ROLE_REFUSED', message, ...advised(...remedy(name, role, audience)) },
        { cause: error },
      );
    }
  }
  return Object.fromEntries(await Promise.all(audiences.map(request)));
}

function remedy(exception: string, role: string, audience: string): Advice {
  if (exception === 'OutboundWebIdentityFederationDisabledException')
    return [
      {
        verb: 'retry',
        first: `run \`aws iam enable-outbound-web-identity-federation\` in account ${role.split(':')[4]}`,
      },
    ];
  if (exception === 'SessionDurationEscalationException')
    return ['The role’s session had too little time left.', { verb: 'retry', to: 'start a new one' }];
  if (exception.startsWith('AccessDenied'))
    return [
      `Allow the role \`sts:GetWebIdentityToken\` for the audience ${audience}, RS256 and ${tokenSeconds} seconds, also in any service control policy.`,
      { verb: 'retry', when: 'After that' },
    ];
  return [
    'Only regional STS endpoints issue tokens.',
    { verb: 'retry', first: 'check AWS_REGION and AWS_ENDPOINT_URL_STS' },
  ];
}
