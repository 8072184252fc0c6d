import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';

/** An error response that the SDK turns into an exception of the same name. */
export class ServiceError extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.name = code;
    this.code = code;
  }
}

/** One operation: parsed input to output. */
export type Operation = (input: unknown) => unknown;

/** Handles a request that is not AWS JSON. Returns false if it does not recognize it. */
export type OtherProtocol = (request: IncomingMessage, response: ServerResponse) => boolean;

/** Serves operations of AWS's JSON protocol, named as in the header `x-amz-target`: `secretsmanager.GetSecretValue`. */
export function jsonService(operations: Readonly<Record<string, Operation>>, other: OtherProtocol): Server {
  return createServer((request, response) => void (other(request, response) || answer(operations, request, response)));
}

async function answer(
  operations: Readonly<Record<string, Operation>>,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  try {
    const target = String(request.headers['x-amz-target'] ?? '');
    const body = (await buffer(request)).toString();
    const operation = Object.hasOwn(operations, target) ? operations[target] : undefined;
    if (!operation)
      throw new ServiceError(
        'UnknownOperationException',
        `${target || 'a request without a target'} is not supported by the local emulator`,
      );
    send(response, 200, operation(body === '' ? {} : JSON.parse(body)));
  } catch (thrown) {
    const code = thrown instanceof ServiceError ? thrown.code : 'ValidationException';
    send(response, 400, { __type: code, message: thrown instanceof Error ? thrown.message : String(thrown) });
  }
}

function send(response: ServerResponse, status: number, body: unknown): void {
  response
    .writeHead(status, { 'content-type': 'application/x-amz-json-1.1', 'x-amzn-requestid': randomUUID() })
    .end(JSON.stringify(body ?? {}));
}
