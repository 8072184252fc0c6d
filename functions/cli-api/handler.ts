import { lambdaHandler } from '../runtime/chain.ts';
import { createCodeHost } from '../runtime/code-hosts.ts';
import { createBasePorts, createObjects } from '../runtime/ports.ts';
import { type CliApiEvent, handleRequest } from './request.ts';

/** Commands and decisions from `--installation`, behind `AWS_IAM` routes of the HTTP API. The CLI retries a 503. */
export const handler = lambdaHandler(
  (event: CliApiEvent, context) => {
    const { env } = process;
    const ports = createBasePorts(env, context);
    return handleRequest({ ...ports, objects: createObjects(env), codeHost: createCodeHost(env) }, event);
  },
  { statusCode: 503, body: '' },
);
