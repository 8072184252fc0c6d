import { z } from 'zod';
import { failedRequest } from '../../errors/details.ts';
import { badResponse, LockkeeperError } from '../../errors/error.ts';
import { parseResponse } from '../../http/parse-response.ts';
import type { ProviderRequest } from '../../http/request.ts';
import { valueAt } from '../../json/pointer.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { StoredRequest } from '../../model/op/kinds.ts';
import { invalid } from '../../plan/params/param.ts';
import { mayMutate } from './graphql-document.ts';

type Operation = NonNullable<StoredRequest['graphql']>;
export type SendOptions = Pick<ProviderRequest<unknown>, 'headers' | 'idempotent' | 'readOnly'>;

const response = z.object({ data: z.record(z.string(), z.unknown()) });

/**
 * Posts an operation to the API's base URL and returns its `data`.
 * @param dataPath where a query's result is. An error below it concerns one field, and does not mean that the object is missing.
 * @throws LockkeeperError if the response has any errors, even with status 200 and partial data.
 */
export async function sendGraphql(
  call: Pick<OpCall, 'http'>,
  operation: Operation,
  variables: unknown,
  options: SendOptions,
  dataPath = '',
): Promise<unknown> {
  const { query } = operation;
  if (options.readOnly && mayMutate(query))
    throw invalid('`find` and `read` run during a plan, so they cannot contain a mutation.');
  const embeddedError = (body: string) => errorIn(body, operation, Math.max(1, dataPath.split('/').length - 1));
  try {
    const request = { method: 'POST', path: '', body: { query, variables: variables ?? {} } } as const;
    return (await call.http.send({ ...request, ...options, embeddedError, answer: response })).data;
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError) || thrown.code !== 'PROVIDER_NOT_FOUND' || failedRequest(thrown).embedded)
      throw thrown;
    // A missing endpoint says nothing about the object.
    throw badResponse(`${thrown.problem.message} Check that \`base_url\` is the GraphQL endpoint.`);
  }
}

const unknownEffect = 200;

function errorIn(body: string, operation: Operation, depth: number): { status: number; text: string } | undefined {
  const { query, errors_path } = operation;
  const parsed = parseResponse(body, z.unknown());
  if (!parsed.ok) return undefined;
  const data = valueAt(parsed.value, 'data');
  const topLevel = asList(valueAt(parsed.value, 'errors'));
  const errors = topLevel.length > 0 || errors_path === undefined ? topLevel : asList(valueAt(data, errors_path));
  if (errors.length === 0) return undefined;
  // Excludes `data`, which may hold secrets.
  const text = JSON.stringify({ errors });
  const isPartial = topLevel.some((error) => {
    const { length } = asList(valueAt(error, 'path'));
    return length > depth || (hasData(data) && (length === 0 || mayMutate(query)));
  });
  if (isPartial) return { status: unknownEffect, text };
  const [status = 400, ...others] = new Set(errors.map((error) => equivalentStatus(error, data !== undefined)));
  return { status: others.length === 0 ? status : 400, text };
}

const asList = (value: unknown): readonly unknown[] => (value ? [value].flat() : []);

/** Whether any root field has a value. */
export const hasData = (data: unknown): boolean => Object.values(data ?? {}).some((value) => value !== null);

/** GraphQL has no standard error codes, so codes and messages are both searched. The first match wins. */
const statuses: readonly (readonly [RegExp, number])[] = [
  [/validation.failed|parse.failed|persisted.?query/i, 400],
  [
    /unauthenticated|unauthori[sz]ed|not.authenticated|(invalid|expired).token|authentication.(error|required|failed)/i,
    401,
  ],
  [/forbidden|not.authori[sz]ed|(access|permission).denied/i, 403],
  [/rate.?limit(ed|.exceeded)|throttled|too.many.requests/i, 429],
  [/already.(exists|been taken)|\bconflict\b|\bduplicate\b/i, 409],
  [/not.?found|could not (find|resolve to)|does not exist/i, 404],
];

/** @param executed false if the server rejected the document. "Not found" then refers to the schema, not to an object. */
function equivalentStatus(error: unknown, executed: boolean): number {
  const texts = ['/extensions/code', '/type', '/code', '/message', ''].map((field) => valueAt(error, field));
  const [status = 400] = texts.flatMap((text) =>
    typeof text === 'string' ? (statuses.find(([pattern]) => pattern.test(text))?.[1] ?? []) : [],
  );
  return (status === 404 || status === 409) && !executed ? 400 : status;
}
