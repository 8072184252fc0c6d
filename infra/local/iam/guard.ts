import type { IncomingMessage, RequestListener, Server, ServerResponse } from 'node:http';
import { document, tag } from '../wire/xml.ts';
import { type AwsCall, callsOf, type SignedRequest } from './call.ts';
import { denialOf, type Enforcer, type Session } from './enforcer.ts';

/** Whether an S3 request asks for a key or version that does not exist. */
export type IsMissing = (request: IncomingMessage) => boolean;

/** Makes a server refuse requests that the signer's role does not allow. The access key identifies the signer; signatures are not verified. */
export function enforceRoles(server: Server, enforcer: Enforcer, isMissing: IsMissing = () => false): Server {
  const [serve] = server.listeners('request') as [RequestListener];
  return server.off('request', serve).prependListener('request', (request, response) => {
    const [, key = '', service = ''] =
      /Credential=([^/]+)\/\d+\/[^/]+\/([^/]+)\/aws4_request/.exec(request.headers.authorization ?? '') ?? [];
    const session = enforcer.sessionOf(key);
    if (!session) return serve(request, response);
    const decide = (body: string): void => {
      const { method = 'GET', url = '/', headers } = request;
      const missing = isMissing(request);
      const signed = { caller: session.caller, service, method, url, headers, body, status: missing ? 404 : 200 };
      const denied = requiredBy(signed, enforcer).find((call) => !enforcer.permits(session, call));
      if (denied) refuse(response, service, denialOf(session, denied));
      else if (missing && !mayList(session)) refuse(response, service, 'Access Denied');
      else serve(request, response);
    };
    if (service === 's3') decide('');
    else peekBody(request, decide);
  });
}

/** Without this permission, S3 answers 403 for a missing key. Tool jobs expect that, so it is not reported as a denied call. */
const mayList = ({ grants }: Session): boolean =>
  grants.some(({ effect, action }) => effect === 'Allow' && action === 's3:ListBucket');

/** An operation that `callsOf` does not know is denied, so that it cannot pass unchecked. */
function requiredBy(request: SignedRequest, { stateMachines }: Enforcer): AwsCall[] {
  try {
    return callsOf(request, stateMachines);
  } catch (error) {
    return [{ caller: request.caller, action: `${request.service}:Unknown`, resource: String(error), keys: {} }];
  }
}

/** Reads the whole body and puts it back for the server's own listener. */
function peekBody(request: IncomingMessage, then: (body: string) => void): void {
  const chunks: Buffer[] = [];
  request.on('readable', function collect() {
    for (let chunk = request.read(); chunk !== null; chunk = request.read()) chunks.push(chunk);
    if (!request.complete) return;
    const body = Buffer.concat(chunks);
    request.off('readable', collect).unshift(body);
    // The stream notices on the next tick that it has no `readable` listener.
    process.nextTick(then, body.toString());
  });
}

function refuse(response: ServerResponse, service: string, message: string): void {
  const fields = tag('Code', 'AccessDenied') + tag('Message', message);
  if (service === 's3') response.writeHead(403, { 'content-type': 'application/xml' }).end(document('Error', fields));
  else if (service === 'sts')
    response
      .writeHead(403, { 'content-type': 'text/xml' })
      .end(`<ErrorResponse><Error>${fields}</Error></ErrorResponse>`);
  else {
    const headers = {
      'content-type': 'application/x-amz-json-1.0',
      ...(service === 'sqs' && { 'x-amzn-query-error': 'AccessDenied;Sender' }),
    };
    response
      .writeHead(service === 'sqs' ? 403 : 400, headers)
      .end(JSON.stringify({ __type: 'com.amazon.coral.service#AccessDeniedException', message }));
  }
}
