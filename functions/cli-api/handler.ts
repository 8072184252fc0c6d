import { s3Reads, s3Writes } from '../../shared/platform/aws/aws-clients.ts';
import { s3Objects } from '../../shared/platform/aws/s3-objects.ts';
import { lambdaHandler } from '../runtime/chain.ts';
import { createCodeHost } from '../runtime/code-hosts.ts';
import { createBasePorts } from '../runtime/ports.ts';
import { requireVariable } from '../runtime/variable.ts';
import { type CliApiEvent, handleRequest } from './request.ts';

/** Commands and decisions from `--stack`, behind `AWS_IAM` routes of the HTTP API. The CLI retries a 503. */
export const handler = lambdaHandler(
  (event: CliApiEvent, context) => {
    const { env } = process;
    const ports = createBasePorts(env, context);
    const objects = s3Objects({
      bucket: requireVariable(env, 'BUCKET_NAME'),
      writes: s3Writes(env),
      reads: s3Reads(env),
      clock: ports.clock,
    });
    return handleRequest({ ...ports, objects, codeHost: createCodeHost(env) }, event);
  },
  { statusCode: 503, body: '' },
);
