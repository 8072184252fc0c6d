import { z } from 'zod';
import { badResponse } from '../../../../errors/error.ts';
import { canonicalJson } from '../../../../json/canonical-json.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import { fetchAllPages } from '../../../http/pages.ts';
import { apiOf, baseOf } from '../../api-block.ts';
import { orGone } from '../../status-errors.ts';
import { nextLink, nextTarget } from '../line/paging.ts';

/** How an API refuses a guessed page number. A removal cannot be given paging keys, so this ends the list. */
const noSuchPage = [400, 404, 422];

/** Reads a list that has no paging keys until an object appears, for as long as the response headers announce more. */
export function listUntil(
  first: string,
  call: OpCall,
  itemsIn: (body: unknown) => readonly unknown[],
  isExpected: (item: unknown) => boolean,
): Promise<readonly unknown[]> {
  let seen = 0;
  let isPromised = false;
  return fetchAllPages(first, canonicalJson, async (cursor) => {
    const path = cursor ?? first;
    let link: string | undefined;
    let total = 0;
    const onHeaders = (headers: Pick<Headers, 'get'>): void => {
      link = nextTarget(headers.get('link') ?? undefined);
      total = Number(headers.get('x-total-count'));
    };
    const page = call.http.send({ method: 'GET', path, onHeaders, answer: z.unknown() }).then(itemsIn);
    const items = await (cursor === undefined ? page : orGone(page, noSuchPage));
    if (!items && isPromised)
      throw badResponse(`The response from ${first} refers to a next page that does not exist. Try again.`, {
        path: first,
      });
    if (!items) return { items: [] };
    isPromised = link !== undefined;
    seen += items.length;
    if (items.some(isExpected)) return { items };
    if (link === undefined) return { items, next: total > seen ? withNextPageNumber(path) : undefined };
    const next = underBase(link, baseOf(apiOf(call.provider)), path);
    return { items, next, more: next !== path };
  });
}

/** A server behind a proxy links to another of its names. Only that link's query is used, so the credential stays at `base_url`. */
function underBase(link: string, baseUrl: string, path: string): string | undefined {
  const url = URL.parse(link, baseUrl + path);
  const target = url?.search && !url.href.startsWith(`${baseUrl}/`) ? url.search : link;
  return nextLink(`<${target}>; rel=next`, baseUrl, path);
}

function withNextPageNumber(path: string): string {
  const [list = ''] = path.split('?');
  const query = new URLSearchParams(path.slice(list.length));
  query.set('page', String(Number(query.get('page') ?? 1) + 1));
  return `${list}?${query}`;
}
