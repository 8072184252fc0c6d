import { z } from 'zod';
import { hasCode, LockkeeperError, problemOf, withAdvice } from '../../errors/error.ts';
import type { ProviderRequest } from '../../http/request.ts';
import type { Op } from '../../model/op/op.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { identityFrom, invalidParam, keyText } from '../../plan/params/param.ts';
import { accountId, originOf, region } from '../sigv4/endpoints.ts';

const provider = z.strictObject({
  account: accountId.describe('ID of the AWS account. The policy’s roles must be in it.'),
  region: region.describe('Region, such as `eu-west-1`.'),
  production: z.boolean().optional().describe('Treats every line as writing to `production`, in any environment.'),
});

/** What all `aws` ops share. @param service the prefix of its host. */
export const awsOp = (service: string) =>
  ({
    adapter: 'aws',
    version: 1,
    credentials: [],
    // Only the simulator is reached through this variable.
    baseUrl: { variable: 'AWS_API_URL', default: originOf(service, 'region') },
    provider,
    connection: (block) => ({
      baseUrl: originOf(service, String(block['region'])),
      headers: {},
      awsAccount: String(block['account']),
    }),
    identity: identityFrom('account', 'region'),
    defaults: (params) => params,
    writesEnvironment: (_params, block) => (block['production'] === true ? 'production' : undefined),
  }) satisfies Partial<Op>;

/** A request in AWS's JSON protocol, in which reads are POSTs too. */
export const operation = <T>(target: string, body: object, answer: z.ZodType<T>): ProviderRequest<T> => ({
  method: 'POST',
  path: '',
  headers: { 'x-amz-target': target },
  readOnly: /\.(Get|Describe)/.test(target),
  body,
  answer,
});

/** Like `keyText`, and also checks a value that came from another line. */
export function checkedKey(params: ResolvedParams, name: string, schema: z.ZodString): string {
  const parsed = schema.safeParse(keyText(params, name));
  if (parsed.success) return parsed.data;
  throw invalidParam(name, `is invalid: ${parsed.error.issues[0]?.message}.`);
}

/** Points a missing bucket, pool or client at the line's `keys`. */
export const namedBy = <T>(keys: string, read: Promise<T>): Promise<T> =>
  read.catch((thrown: unknown) => {
    if (!hasCode(thrown, 'PROVIDER_NOT_FOUND')) throw thrown;
    const hint = `Check the line’s ${keys}, and the provider’s \`account\` and \`region\`.`;
    throw new LockkeeperError(withAdvice(problemOf(thrown), hint));
  });
