/** Clerk's redirect URLs (Backend API, `/redirect_urls`). */
import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import type { OpCall } from '../../model/op/call.ts';
import { fetchAllPages } from '../http/pages.ts';
import { path } from '../http/path.ts';
import { get } from '../http/requests.ts';

const redirectUrl = z.object({ id: z.string().min(1), url: z.string(), created_at: z.number().optional() });
export type RedirectUrl = z.infer<typeof redirectUrl>;

type Call = Pick<OpCall, 'http'>;

/** With `paginated`, Clerk may return a total count, although its OpenAPI spec describes a plain array. */
const listing = z.union([z.object({ data: z.array(redirectUrl), total_count: z.number() }), z.array(redirectUrl)]);
const pageSize = 100;

/** A plain array has no end marker, so paging continues until a page has no new items. */
export function listRedirectUrls(call: Call): Promise<RedirectUrl[]> {
  return fetchAllPages(
    'Clerk redirect URLs',
    (found) => found.id,
    async (cursor) => {
      const offset = Number(cursor ?? 0);
      const answer = await get(call, path`/redirect_urls`, listing, { paginated: true, limit: pageSize, offset });
      const items = Array.isArray(answer) ? answer : answer.data;
      const end = offset + items.length;
      return { items, next: Array.isArray(answer) || end < answer.total_count ? String(end) : undefined };
    },
  );
}

export function findRedirectUrl(call: Call, id: string): Promise<RedirectUrl | undefined> {
  return orAbsent(get(call, path`/redirect_urls/${id}`, redirectUrl));
}

export function createRedirectUrl(call: Call, url: string): Promise<RedirectUrl> {
  return call.http.send({ method: 'POST', path: path`/redirect_urls`, body: { url }, answer: redirectUrl });
}
