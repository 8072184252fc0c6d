import { AssumeRoleWithWebIdentityCommand, STSClient } from '@aws-sdk/client-sts';
import { z } from 'zod';
import { repeatUntil } from '../../../shared/async/retry.ts';
import { codedError, type LockkeeperError, problemOf } from '../../../shared/errors/error.ts';
import { tryParseObject } from '../../../shared/json/json-value.ts';
import type { Clock } from '../../../shared/ports/clock.ts';
import { isTransient } from '../backends/remote/api.ts';
import { awsClientSettings } from '../backends/remote/outputs.ts';
import type { Context } from '../model/context.ts';

type OidcContext = Pick<Context, 'environment' | 'redactor'>;

const attempts = 4;
const tokenResponse = z.object({ value: z.string().min(1) });

/** Requests the job's OIDC token from GitHub, and registers it as a secret. @throws LockkeeperError AWS_ACCESS */
export async function fetchIdToken(
  { environment, redactor }: OidcContext,
  clock: Pick<Clock, 'sleep'>,
): Promise<string> {
  const { ACTIONS_ID_TOKEN_REQUEST_URL: address, ACTIONS_ID_TOKEN_REQUEST_TOKEN: bearer } = environment;
  if (!address || !bearer)
    throw accessError('This job cannot request an OIDC token.', 'Add `id-token: write` to the job’s `permissions`.');
  const url = new URL(address);
  url.searchParams.set('audience', 'sts.amazonaws.com');
  const headers = { authorization: `Bearer ${bearer}`, accept: 'application/json' };
  const { response, token } = await repeatUntil(
    async () => {
      const response = await fetch(url, { headers, signal: AbortSignal.timeout(15_000) }).catch(() => undefined);
      const { data } = tokenResponse.safeParse(await response?.json().catch(() => undefined));
      return { response, token: response?.ok ? data?.value : undefined };
    },
    ({ response, token }) => token !== undefined || (response?.ok === false && !isTransient(response.status)),
    { attempts, pause: (attempt) => clock.sleep(250 * 2 ** attempt) },
  );
  const answer = response ? `HTTP ${response.status}` : 'no response';
  if (token === undefined) throw accessError(`GitHub issued no OIDC token: ${answer}.`, 'Run the job again.');
  redactor.register(token);
  return token;
}

export interface RoleRequest {
  readonly role: string;
  readonly seconds: number;
  readonly token: string;
}

/** Exchanges the token for AWS credentials, registers them as secrets and returns them as variables. @throws LockkeeperError AWS_ACCESS */
export async function assumeRole(
  { role, seconds, token }: RoleRequest,
  { environment, redactor }: OidcContext,
): Promise<Context['environment']> {
  const client = new STSClient({ ...awsClientSettings(environment), maxAttempts: attempts });
  // Links CloudTrail's records to the workflow run.
  const session = `github-actions-${environment['GITHUB_RUN_ID']}`;
  try {
    const request = { RoleArn: role, RoleSessionName: session, DurationSeconds: seconds, WebIdentityToken: token };
    const { Credentials: issued } = await client.send(new AssumeRoleWithWebIdentityCommand(request));
    if (!issued) throw new Error('AWS STS returned no credentials');
    const variables = {
      AWS_ACCESS_KEY_ID: issued.AccessKeyId,
      AWS_SECRET_ACCESS_KEY: issued.SecretAccessKey,
      AWS_SESSION_TOKEN: issued.SessionToken,
    };
    redactor.registerEnvironment(variables);
    return variables;
  } catch (error) {
    const hint = `Check that the role trusts the subject \`${subjectOf(token)}\` and allows sessions of ${seconds} seconds.`;
    throw accessError(`Cannot assume ${role}: ${problemOf(error).message}`, hint);
  } finally {
    client.destroy();
  }
}

/** AWS does not say which subject it refused, and the format differs between repositories. */
function subjectOf(token: string): string {
  const claims = tryParseObject(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString());
  return claims ? String(claims['sub']) : 'unknown';
}

const accessError = (message: string, hint: string): LockkeeperError => codedError('AWS_ACCESS', message, hint);
