import type { APIGatewayProxyEventV2 } from 'aws-lambda';
import type { z } from 'zod';
import { decideRequest, outputsRequest, retireRequest, runRequest } from '../../events/cli-request.ts';
import { readerAt } from '../../shared/advice/reader.ts';
import { hintOf } from '../../shared/advice/sentences.ts';
import {
  codedError,
  hasOwnAdvice,
  type LockkeeperError,
  ownAdviceOf,
  problemOf,
  usageError,
} from '../../shared/errors/error.ts';
import { decodeUtf8 } from '../../shared/input/decode.ts';
import { formatSize, maxBytes } from '../../shared/input/limits.ts';
import { isTransientProblem } from '../../shared/intake/requests/transient.ts';
import { tryParseJson } from '../../shared/json/json-value.ts';
import { runRequestCodec } from '../../shared/model/event/codec.ts';
import { recordCommand, recordExec, recordRetirement } from './command.ts';
import { handleDecision } from './decision.ts';
import type { CliApiPorts } from './ports.ts';

/** Payload format 2.0. API Gateway adds `authorizer.iam` after it has checked the signature and `execute-api:Invoke`. */
export interface CliApiEvent extends Pick<APIGatewayProxyEventV2, 'routeKey' | 'body' | 'isBase64Encoded'> {
  readonly requestContext: { readonly authorizer?: { readonly iam?: { readonly userArn?: string | null } } };
}

export interface CliApiResponse {
  readonly statusCode: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Answers 200 with the result, or `{ problem }` with 4xx for a refusal and 503 for a failure worth retrying. */
export async function handleRequest(ports: CliApiPorts, event: CliApiEvent): Promise<CliApiResponse> {
  const caller = event.requestContext.authorizer?.iam?.userArn;
  const fields = { route: event.routeKey, caller };
  try {
    if (!caller)
      throw codedError(
        'AWS_ACCESS',
        'API Gateway did not identify the caller. The route must use AWS_IAM authorization.',
      );
    const result = await route(ports, event, caller);
    ports.log.info('CLI request accepted', fields);
    return json(200, result);
  } catch (error) {
    const cause = problemOf(error);
    const { code, message } = cause;
    if (code === 'INTERNAL') throw error;
    // Released CLIs read only `hint`. Only the CLI knows the installation's name, so it spells the steps if it can.
    const problem = {
      code,
      ...ports.redactor.maskJson({
        message,
        ...(hasOwnAdvice(cause) && { hint: hintOf(cause, readerAt(ports, 'terminal')) }),
        ...(cause.next && { advice: ownAdviceOf(cause) }),
      }),
    };
    ports.log.warn('CLI request refused', { ...fields, code, reason: problem.message });
    return json(isTransientProblem(problem) ? 503 : caller ? 400 : 403, { problem });
  }
}

/** The route selects the schema, because the route is what IAM authorised. */
function route(ports: CliApiPorts, event: CliApiEvent, caller: string): Promise<object> {
  if (event.routeKey === 'POST /cli/run')
    return recordCommand(ports, runRequestCodec.decode(parseBody(runRequest, event)), caller);
  if (event.routeKey === 'POST /cli/decide') return handleDecision(ports, parseBody(decideRequest, event), caller);
  if (event.routeKey === 'POST /cli/retire') return recordRetirement(ports, parseBody(retireRequest, event), caller);
  if (event.routeKey === 'POST /cli/exec') return recordExec(ports, parseBody(outputsRequest, event), caller);
  throw invalid('the route is unknown');
}

/** Errors name the fields at fault and never quote the body, which may hold a secret. */
function parseBody<T>(schema: z.ZodType<T>, { body = '', isBase64Encoded }: CliApiEvent): T {
  const bytes = Buffer.from(body, isBase64Encoded ? 'base64' : 'utf8');
  if (bytes.length > maxBytes.cliRequest) throw invalid(`the body is larger than ${formatSize(maxBytes.cliRequest)}`);
  const text = decodeUtf8(bytes);
  if (text === undefined) throw invalid('the body is not UTF-8');
  const json = tryParseJson(text);
  if (json === undefined) throw invalid('the body is not JSON');
  const parsed = schema.safeParse(json);
  if (parsed.success) return parsed.data;
  const faults = parsed.error.issues
    .slice(0, 5)
    .map(
      ({ code, path, message }) =>
        `${path.join('.') || 'body'}: ${code === 'unrecognized_keys' ? 'unknown field' : message}`,
    );
  throw invalid(faults.join('; '));
}

const invalid = (reason: string): LockkeeperError =>
  usageError(`The installation rejected the request: ${reason}.`, 'Check the arguments.', {
    verb: 'doctor',
    to: 'compare the CLI and installation versions',
  });

const json = (statusCode: number, body: object): CliApiResponse => ({
  statusCode,
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(body),
});
