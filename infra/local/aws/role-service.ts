import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { isoTime } from '../../../shared/time/timestamps.ts';
import { account } from '../template/endpoints.ts';
import { sessionTokenOf } from '../wire/session-token.ts';
import { tag } from '../wire/xml.ts';
import type { OtherProtocol } from './json-service.ts';

/** Only roles in the emulated account can be assumed. */
const ownRole = new RegExp(`^arn:aws:iam::${account}:role/[\\w+=,.@/-]+$`);

/** Emulates STS over the query protocol (form request, XML response). It issues dummy credentials. */
export const roleService: OtherProtocol = (request, response) => {
  if (!/^application\/x-www-form-urlencoded/.test(request.headers['content-type'] ?? '')) return false;
  void answer(request, response);
  return true;
};

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const form = new URLSearchParams((await buffer(request)).toString());
  const role = form.get('RoleArn') ?? '';
  if (form.get('Action') !== 'AssumeRole')
    return send(response, 400, error('InvalidAction', 'This action is not supported by the local emulator'));
  if (!ownRole.test(role))
    return send(
      response,
      403,
      error(
        'AccessDenied',
        `User: arn:aws:iam::${account}:root is not authorized to perform: sts:AssumeRole on resource: ${role}`,
      ),
    );
  const id = randomUUID().replaceAll('-', '').toUpperCase();
  const until = isoTime(Date.now() + Number(form.get('DurationSeconds') ?? 3600) * 1000);
  const made =
    tag('AccessKeyId', `ASIA${id.slice(0, 16)}`) +
    tag('SecretAccessKey', `secret-of-${role}`) +
    tag(
      'SessionToken',
      sessionTokenOf(
        id,
        `arn:aws:sts::${account}:assumed-role/${role.split('/').at(-1)}/${form.get('RoleSessionName')}`,
      ),
    ) +
    tag('Expiration', until);
  send(response, 200, nested('AssumeRoleResponse', nested('AssumeRoleResult', nested('Credentials', made))));
}

const nested = (name: string, inner: string): string => `<${name}>${inner}</${name}>`;

const error = (code: string, message: string): string =>
  nested('ErrorResponse', nested('Error', tag('Type', 'Sender') + tag('Code', code) + tag('Message', message)));

function send(response: ServerResponse, status: number, body: string): void {
  response.writeHead(status, { 'content-type': 'text/xml', 'x-amzn-requestid': randomUUID() }).end(body);
}
