import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { isoTime } from '../../../shared/time/timestamps.ts';
import { account } from '../template/endpoints.ts';
import { sessionTokenOf, signerOf } from '../wire/session-token.ts';
import { tag } from '../wire/xml.ts';
import { issueIdentityToken, issuer, type RoleSession } from './identity-token.ts';
import type { OtherProtocol } from './json-service.ts';

/** Only roles in the emulated account can be assumed. */
const ownRole = new RegExp(`^arn:aws:iam::${account}:role/[\\w+=,.@/-]+$`);

interface AccountState {
  /** By access key. */
  readonly sessions: Map<string, RoleSession>;
  /** Outbound identity federation is off until IAM is asked to enable it. */
  federates: boolean;
}

/** Emulates STS over the query protocol (form request, XML response). It issues dummy credentials. */
export function roleService(): OtherProtocol {
  const state: AccountState = { sessions: new Map(), federates: false };
  return (request, response) => {
    if (!/^application\/x-www-form-urlencoded/.test(request.headers['content-type'] ?? '')) return false;
    void answer(state, request, response);
    return true;
  };
}

async function answer(state: AccountState, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const form = new URLSearchParams((await buffer(request)).toString());
  const action = form.get('Action');
  if (action === 'AssumeRole') return assumeRole(state, form, response);
  if (action === 'GetCallerIdentity') return identify(request, response);
  if (action === 'EnableOutboundWebIdentityFederation') {
    state.federates = true;
    return send(response, 200, result(action, tag('IssuerIdentifier', issuer)));
  }
  if (action !== 'GetWebIdentityToken')
    return send(response, 400, error('InvalidAction', 'This action is not supported by the local emulator'));
  const [, key = ''] = /Credential=([^/]+)/.exec(request.headers.authorization ?? '') ?? [];
  const issued = issueIdentityToken(form, state.sessions.get(key), state.federates);
  if ('code' in issued) return send(response, issued.status, error(issued.code, issued.message));
  send(response, 200, result(action, tag('WebIdentityToken', issued.token) + tag('Expiration', issued.expiration)));
}

function identify({ headers }: IncomingMessage, response: ServerResponse): void {
  const arn = signerOf(headers, 'sts');
  if (arn) send(response, 200, result('GetCallerIdentity', tag('Arn', arn) + tag('Account', account)));
  else send(response, 403, error('InvalidClientTokenId', 'The local emulator did not issue these credentials'));
}

function assumeRole({ sessions }: AccountState, form: URLSearchParams, response: ServerResponse): void {
  const role = form.get('RoleArn') ?? '';
  if (!ownRole.test(role))
    return void send(
      response,
      403,
      error(
        'AccessDenied',
        `User: arn:aws:iam::${account}:root is not authorized to perform: sts:AssumeRole on resource: ${role}`,
      ),
    );
  const id = randomUUID().replaceAll('-', '').toUpperCase();
  const until = Date.now() + Number(form.get('DurationSeconds') ?? 3600) * 1000;
  const key = `ASIA${id.slice(0, 16)}`;
  sessions.set(key, { role, until });
  const made =
    tag('AccessKeyId', key) +
    tag('SecretAccessKey', `secret-of-${role}`) +
    tag(
      'SessionToken',
      sessionTokenOf(
        id,
        `arn:aws:sts::${account}:assumed-role/${role.split('/').at(-1)}/${form.get('RoleSessionName')}`,
      ),
    ) +
    tag('Expiration', isoTime(until));
  send(response, 200, result('AssumeRole', nested('Credentials', made)));
}

const result = (action: string, inner: string): string => nested(`${action}Response`, nested(`${action}Result`, inner));

const nested = (name: string, inner: string): string => `<${name}>${inner}</${name}>`;

const error = (code: string, message: string): string =>
  nested('ErrorResponse', nested('Error', tag('Type', 'Sender') + tag('Code', code) + tag('Message', message)));

function send(response: ServerResponse, status: number, body: string): void {
  response.writeHead(status, { 'content-type': 'text/xml', 'x-amzn-requestid': randomUUID() }).end(body);
}
