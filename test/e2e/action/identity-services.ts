/** What the action needs besides the local emulator: GitHub's OIDC endpoint, web identities in STS, and CloudFormation outputs. */
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { account } from '../../../infra/local/template/endpoints.ts';
import { sessionTokenOf } from '../../../infra/local/wire/session-token.ts';
import { tag } from '../../../infra/local/wire/xml.ts';
import { type Listening, listenOnLoopback } from '../../../shared/platform/loopback.ts';

export const subject = 'repo:acme@1/storefront@2:pull_request';

export const identityCanaries = {
  requestToken: 'canary-request-token-3e5a7c',
  idToken: `e30.${Buffer.from(JSON.stringify({ sub: subject })).toString('base64url')}.canary-signature`,
  secretKey: 'canary-aws-secret-9b1d3f',
} as const;

type Reply = readonly [status: number, body: string];

const result = (action: string, body: string): Reply => [
  200,
  `<${action}Response><${action}Result>${body}</${action}Result></${action}Response>`,
];
const denied = (message: string): Reply => [
  403,
  `<ErrorResponse><Error>${tag('Code', 'AccessDenied')}${tag('Message', message)}</Error></ErrorResponse>`,
];

/** Only roles whose name starts with `ci-` trust the token. */
export function startIdentityServices(outputs: Readonly<Record<string, string>>): Promise<Listening> {
  const sessions = new Map<unknown, string>();

  function assumeRole(form: URLSearchParams): Reply {
    const [role, token] = [form.get('RoleArn')?.split('/').at(-1), form.get('WebIdentityToken')];
    if (token !== identityCanaries.idToken || !role?.startsWith('ci-')) return denied(`Not authorized with ${token}`);
    const arn = `arn:aws:sts::${account}:assumed-role/${role}/${form.get('RoleSessionName')}`;
    const session = sessionTokenOf('CANARYSESSION', arn);
    sessions.set(session, arn);
    const credentials =
      tag('AccessKeyId', 'ASIAACTION') +
      tag('SecretAccessKey', identityCanaries.secretKey) +
      tag('SessionToken', session);
    return result('AssumeRoleWithWebIdentity', `<Credentials>${credentials}</Credentials>`);
  }

  function reply({ url, headers }: IncomingMessage, form: URLSearchParams): Reply {
    if (
      url === '/token?api-version=2.0&audience=sts.amazonaws.com' &&
      headers.authorization === `Bearer ${identityCanaries.requestToken}`
    )
      return [200, JSON.stringify({ value: identityCanaries.idToken })];
    if (form.get('Action') === 'AssumeRoleWithWebIdentity') return assumeRole(form);
    const caller = sessions.get(headers['x-amz-security-token']);
    if (caller === undefined) return denied('Unknown session');
    if (form.get('Action') === 'GetCallerIdentity') return result('GetCallerIdentity', tag('Arn', caller));
    const members = Object.entries(outputs).map(
      ([key, value]) => `<member>${tag('OutputKey', key)}${tag('OutputValue', value)}</member>`,
    );
    return result('DescribeStacks', `<Stacks><member><Outputs>${members.join('')}</Outputs></member></Stacks>`);
  }

  return listenOnLoopback(
    createServer(async (request, response) => {
      const [status, body] = reply(request, new URLSearchParams(await text(request)));
      response.writeHead(status).end(body);
    }),
  );
}
