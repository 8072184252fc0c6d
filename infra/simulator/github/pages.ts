import { numberOf, ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import type { Context } from './state.ts';

/** Responds with one page, by `page` and `per_page` (default 30, maximum 100), and links to the others. */
export function pageOf<T>(request: SimRequest, ctx: Context, all: T[], body: (items: T[]) => unknown): SimResponse {
  const size = Math.min(numberOf(request.query, 'per_page', 30, 1, 100), ctx.state.settings.pageSize);
  const last = Math.max(1, Math.ceil(all.length / size));
  const page = numberOf(request.query, 'page', 1, 1, Number.MAX_SAFE_INTEGER);
  const to = (number: number, rel: string): string => {
    const query = new URLSearchParams(request.query);
    query.set('page', String(number));
    return `<${ctx.url}${request.path}?${query}>; rel="${rel}"`;
  };
  const links = [
    ...(page > 1 ? [to(Math.min(page - 1, last), 'prev')] : []),
    ...(page < last ? [to(page + 1, 'next'), to(last, 'last')] : []),
    ...(page > 1 ? [to(1, 'first')] : []),
  ];
  const headers = links.length === 0 ? {} : { link: links.join(', ') };
  return { ...ok(body(all.slice((page - 1) * size, page * size))), headers };
}
