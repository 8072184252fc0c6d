import { z } from 'zod';
import type { ProviderRequest } from '../../http/request.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { StoredRequest } from '../../model/op/kinds.ts';
import type { Resolved, ResolvedParams } from '../../model/op/value.ts';
import { partAt, textAt } from '../../plan/params/value-tree.ts';
import { explained } from '../servers/profiles.ts';
import { apiOf } from './api-block.ts';
import { type SendOptions, sendGraphql } from './graphql.ts';
import { statusOf } from './status-errors.ts';

/** Where a write goes: a method and path, or a GraphQL operation. */
export interface Endpoint {
  readonly method: string;
  readonly path: string;
  readonly contentType?: string | undefined;
  readonly graphql?: StoredRequest['graphql'] | undefined;
}

/** Sends a body, or GraphQL variables, in the API's encoding. */
export async function sendWrite(
  call: OpCall,
  { method, path, contentType, graphql }: Endpoint,
  body: unknown,
  options: SendOptions = {},
): Promise<unknown> {
  if (graphql) return sendGraphql(call, graphql, body, options);
  const { encoding = 'json', media_type } = apiOf(call.provider);
  const type = contentType ?? (encoding === 'json' ? media_type : undefined);
  const request = { method: method as ProviderRequest<unknown>['method'], path, body, encoding };
  return call.http
    .send({ ...request, ...(type && { contentType: type }), ...options, answer: z.unknown() })
    .catch((thrown: unknown) => {
      throw explained(thrown, { kind: 'write', body });
    });
}

/** Resolves to undefined if a REST API accepts the write but responds with text, such as `OK`. */
export async function orPlainText(response: Promise<unknown>, { graphql }: Endpoint): Promise<unknown> {
  try {
    return await response;
  } catch (thrown) {
    if (!graphql && statusOf(thrown) >= 200 && statusOf(thrown) <= 299) return undefined;
    throw thrown;
  }
}

/** Reads the `graphql` key of the request at `names`, for spreading into an endpoint. */
export function graphqlAt(params: ResolvedParams, ...names: readonly string[]): Pick<StoredRequest, 'graphql'> {
  const query = textAt(params, ...names, 'graphql', 'query');
  const errors_path = textAt(params, ...names, 'graphql', 'errors_path');
  return query === undefined ? {} : { graphql: { query, ...(errors_path === undefined ? {} : { errors_path }) } };
}

/** Returns the body or the GraphQL variables of the request at `names`. */
export const bodyAt = (params: ResolvedParams, ...names: readonly string[]): Resolved | undefined =>
  partAt(params, ...names, 'body') ?? partAt(params, ...names, 'graphql', 'variables');
