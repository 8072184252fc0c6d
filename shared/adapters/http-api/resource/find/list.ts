import { z } from 'zod';
import { badResponse, type LockkeeperError } from '../../../../errors/error.ts';
import { canonicalJson } from '../../../../json/canonical-json.ts';
import { valueAt } from '../../../../json/pointer.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import { fetchAllPages, type Page } from '../../../http/pages.ts';
import { apiOf, baseOf } from '../../api-block.ts';
import { getWithHeader } from '../../conditional.ts';
import { sendGraphql } from '../../graphql.ts';
import { orGone } from '../../status-errors.ts';
import { hasMore, hasPagingKeys, nextCursor, nextLink, nextTarget, pageParameters } from '../line/paging.ts';
import type { ResourceRecall } from '../line/recall.ts';

type Find = NonNullable<ResourceRecall['find']>;

type Expected = (item: unknown) => boolean;

/**
 * Reads every page. A list that cannot be completed is an error, because a missing object would be created again or forgotten.
 * @param expected recognizes an object that has existed. Without paging keys, further pages are read until it appears.
 */
export function listObjects(
  find: Find,
  gone: readonly number[],
  call: OpCall,
  expected?: Expected,
): Promise<readonly unknown[]> {
  if (expected && !hasPagingKeys(find) && !find.graphql)
    return listUntil(find.path, call, (body) => itemsIn(find, body), expected);
  let promised = false;
  return fetchAllPages(find.path, canonicalJson, async (cursor) => {
    const page =
      cursor === undefined ? await readPage(find, cursor, call) : await orGone(readPage(find, cursor, call), gone);
    // Some APIs respond with 404 past the last page number.
    if (page === undefined && find.page_param && !promised) return { items: [] };
    if (page === undefined) throw listError(find, 'refers to a next page that does not exist. Try again');
    promised = page.more === true;
    if (promised && (page.next ?? cursor) === cursor)
      throw listError(find, 'has more pages but no new cursor. Check the paging keys of `find`');
    return page;
  });
}

async function readPage(find: Find, cursor: string | undefined, call: OpCall): Promise<Page<unknown>> {
  const path = (find.link_header && cursor) || find.path;
  const query = pageParameters(find, cursor);
  const { graphql } = find;
  const variables = graphql && { ...JSON.parse(graphql.variables), ...query };
  const { body, header } = graphql
    ? { body: await sendGraphql(call, graphql, variables, { readOnly: true }, find.list_path) }
    : await getWithHeader(call, { path, query }, 'link');
  const items = itemsIn(find, body);
  const more = hasMore(find, cursor, body);
  if (more === false) return { items };
  if (!find.link_header) return { items, next: nextCursor(find, cursor, body, items), more: more === true };
  const next = nextLink(header, baseOf(apiOf(call.provider)), path);
  return { items, next, more: more ?? (next !== undefined && next !== cursor) };
}

function itemsIn(find: Find, body: unknown): readonly unknown[] {
  const { list_path } = find;
  const items = valueAt(body, list_path);
  if (Array.isArray(items)) return items;
  // GraphQL returns null for a missing parent.
  const steps = list_path.split('/');
  if (find.graphql && steps.some((_, index) => valueAt(body, steps.slice(0, index + 1).join('/')) === null)) return [];
  throw listError(
    find,
    `has no list${list_path === '' ? '' : ` at \`${list_path}\``}. Check \`find.${find.graphql ? 'graphql.data_path' : 'list_path'}\``,
  );
}

const listError = ({ path }: Find, problem: string): LockkeeperError =>
  badResponse(`The response from ${path} ${problem}.`, { path });

/** How an API refuses a guessed page number. A removal cannot be given paging keys, so this ends the list. */
const noSuchPage = [400, 404, 422];

/** Reads a list that has no paging keys until an object appears, for as long as the response headers announce more. */
function listUntil(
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
