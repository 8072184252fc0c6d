import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import type { ProviderRequest } from '../../http/request.ts';
import type { OpCall } from '../../model/op/call.ts';

type Call = Pick<OpCall, 'http'>;
type Query = ProviderRequest<unknown>['query'];

export const get = <T>(call: Call, path: string, answer: z.ZodType<T>, query?: Query): Promise<T> =>
  call.http.send({ method: 'GET', path, ...(query && { query }), answer });

/** Succeeds if the object is already deleted. */
export async function deleteAt(call: Call, path: string, query?: Query): Promise<void> {
  await orAbsent(call.http.send({ method: 'DELETE', path, ...(query && { query }), answer: z.unknown() }));
}
