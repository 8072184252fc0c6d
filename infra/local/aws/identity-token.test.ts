import { EnableOutboundWebIdentityFederationCommand, IAMClient } from '@aws-sdk/client-iam';
import { AssumeRoleCommand, GetCallerIdentityCommand, type STSClient } from '@aws-sdk/client-sts';
import { expect, onTestFinished, test } from 'vitest';
import { roleTimeLimitMs } from '../../../shared/model/iac/role-time-limit.ts';
import { assumedRoles } from '../../../shared/platform/aws/assumed-roles.ts';
import { sts } from '../../../shared/platform/aws/aws-clients.ts';
import { requestIdentityTokens } from '../../../shared/platform/aws/identity-tokens.ts';
import { listenOnLoopback } from '../../../shared/platform/loopback.ts';
import { jsonService, type OtherProtocol } from './json-service.ts';
import { roleService } from './role-service.ts';

const role = 'arn:aws:iam::000000000000:role/team/lockkeeper-stack-plan';

async function serve(
  service: OtherProtocol = roleService(),
): Promise<{ client: STSClient; enable(): Promise<unknown> }> {
  const { url, close } = await listenOnLoopback(jsonService({}, service));
  onTestFinished(close);
  const client = sts({
    AWS_ENDPOINT_URL: url,
    AWS_REGION: 'eu-west-1',
    AWS_ACCESS_KEY_ID: 'a',
    AWS_SECRET_ACCESS_KEY: 'b',
  });
  const iam = new IAMClient({ endpoint: url, region: 'eu-west-1', credentials: client.config.credentials });
  return { client, enable: () => iam.send(new EnableOutboundWebIdentityFederationCommand({})) };
}

const decode = (token = ''): Record<string, number>[] =>
  token.split('.', 2).map((part) => JSON.parse(Buffer.from(part, 'base64url').toString()));

test('a role gets one token for each audience, which outlasts its tool but not its session', async () => {
  const { client, enable } = await serve();
  await enable();
  const { tokens } = await assumedRoles(client).federate(role, 'run', ['google', 'azure']);
  for (const aud of ['google', 'azure']) {
    const [header, claims] = decode(tokens[aud]);
    expect([header, claims]).toMatchObject([{ alg: 'RS256' }, { sub: role, aud }]);
    expect((Number(claims?.['exp']) - Number(claims?.['iat'])) * 1000).toBeGreaterThan(roleTimeLimitMs + 120_000);
  }
});

test('a caller without a session is the account’s root user', async () => {
  const { client } = await serve();
  expect(await client.send(new GetCallerIdentityCommand())).toMatchObject({ Arn: 'arn:aws:iam::000000000000:root' });
});

test('an account without outbound federation is told how to enable it', async () => {
  const { client } = await serve();
  await expect(assumedRoles(client).federate(role, 'run', ['azure'])).rejects.toMatchObject({
    problem: {
      code: 'ROLE_REFUSED',
      next: [{ verb: 'retry', first: expect.stringMatching(/enable-outbound.* account 000000000000/) }],
    },
  });
});

test('a session that ends before the token would is refused', async () => {
  const { client, enable } = await serve();
  await enable();
  const short = await client.send(
    new AssumeRoleCommand({ RoleArn: role, RoleSessionName: 'ab', DurationSeconds: 900 }),
  );
  const session = {
    AWS_ACCESS_KEY_ID: String(short.Credentials?.AccessKeyId),
    AWS_SECRET_ACCESS_KEY: 'b',
    AWS_SESSION_TOKEN: 'c',
  };
  await expect(requestIdentityTokens(client, role, session, ['azure'])).rejects.toThrow('SessionDurationEscalation');
});

test.each([
  [403, 'AccessDenied', { code: 'ROLE_REFUSED', hint: expect.stringContaining('`sts:GetWebIdentityToken`') }],
  [400, 'InvalidAction', { code: 'ROLE_REFUSED', hint: expect.stringContaining('regional') }],
  [400, 'Throttling', { code: 'STORE_UNREACHABLE' }],
])('HTTP %i %s gets its own advice', async (status, code, problem) => {
  const { client } = await serve((_request, response) => {
    response.writeHead(status).end(`<ErrorResponse><Error><Code>${code}</Code></Error></ErrorResponse>`);
    return true;
  });
  const session = { AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b', AWS_SESSION_TOKEN: 'c' };
  await expect(requestIdentityTokens(client, role, session, ['azure'])).rejects.toMatchObject({ problem });
});
