import { s3Reads, s3Writes } from '../../shared/platform/clients.ts';
import { s3Objects } from '../../shared/platform/s3-objects.ts';
import { lambdaHandler } from '../chain.ts';
import { createCodeHost } from '../code-hosts.ts';
import { requireVariable } from '../variable.ts';
import { createBasePorts } from '../worlds.ts';
import { type CliApiEvent, handleRequest } from './request.ts';

/** Commands and decisions from `--stack`, behind `AWS_IAM` routes of the HTTP API. The CLI retries a 503. */
export const handler = lambdaHandler(
  (event: CliApiEvent, context) => {
    const { env } = process;
    const ports = createBasePorts(env, context);
    const objects = s3Objects({ bucket: requireVariable(env, 'BUCKET_NAME'), writes: s3Writes(env), reads: s3Reads(env), clock: ports.clock });
    return handleRequest({ ...ports, objects, codeHost: createCodeHost(env) }, event);
  },
  { statusCode: 503, body: '' },
);
