import { z } from 'zod';
import { badResponse } from '../../../../errors/error.ts';
import { valueAt } from '../../../../json/pointer.ts';
import { listed } from '../../../../text/quoted.ts';
import { serverProfiles } from '../../../servers/profiles.ts';
import { field, fieldName, type ParamIssue } from '../../request-params.ts';

const parameter = z.string().min(1);

/** The paging keys of `find`. They are stored in the ledger as written. */
export const paging = z.object({
  next: field.optional().describe('Location of the next page’s cursor in the response. Default: no pagination.'),
  next_item: fieldName.optional().describe('Field of a page’s last object that is the next page’s cursor.'),
  cursor_param: parameter.optional().describe('Query parameter or GraphQL variable for the cursor. Default: `cursor`.'),
  link_header: z
    .boolean()
    .optional()
    .describe('Follows `rel="next"` in the `Link` header. Links must be under `base_url`.'),
  page_param: parameter.optional().describe('Parameter for the page number.'),
  first_page: z.int().min(0).max(1).optional().describe('Number of the first page. Default: `1`.'),
  total_pages: fieldName
    .optional()
    .describe('Location of the page count. Default: read until a page has no new objects.'),
  offset_param: parameter.optional().describe('Parameter for the number of objects to skip.'),
  has_more: fieldName.optional().describe('Location of a flag that is `false` on the last page.'),
});

export type Paging = z.infer<typeof paging>;

const styles = ['next', 'next_item', 'link_header', 'page_param', 'offset_param'] as const;

export const hasPagingKeys = (find: Paging): boolean => styles.some((key) => find[key] !== undefined);

export function pagingIssues(find: Paging): readonly ParamIssue[] {
  const used = styles.filter((key) => find[key] !== undefined && find[key] !== false);
  if (used.length > 1) return [[['find'], `${listed(used)} are different ways to page: keep one`]];
  if (used.length === 0 && find.has_more) return [[['find', 'has_more'], `requires ${listed(styles, 'or')}`]];
  const stray = (['first_page', 'total_pages'] as const).filter((key) => find[key] !== undefined && !find.page_param);
  return stray.map((key) => [['find', key], 'requires `page_param`']);
}

/** The query parameters or GraphQL variables that select a page. `cursor` is undefined for the first. */
export function pageParameters(find: Paging, cursor: string | undefined): Record<string, string | number> {
  if (find.page_param) return { [find.page_param]: pageNumber(find, cursor) };
  if (find.offset_param) return { [find.offset_param]: Number(cursor ?? 0) };
  return cursor === undefined || find.link_header ? {} : { [find.cursor_param ?? 'cursor']: cursor };
}

const pageNumber = (find: Paging, cursor?: string): number => Number(cursor ?? find.first_page ?? 1);

/** Whether the response says that more pages follow. Undefined if it does not say. */
export function hasMore(find: Paging, cursor: string | undefined, body: unknown): boolean | undefined {
  const flag = find.has_more && valueAt(body, find.has_more);
  if (typeof flag === 'boolean') return flag;
  const total = find.total_pages && valueAt(body, find.total_pages);
  return typeof total === 'number' ? pageNumber(find, cursor) - pageNumber(find) + 1 < total : undefined;
}

export function nextCursor(
  find: Paging,
  cursor: string | undefined,
  body: unknown,
  items: readonly unknown[],
): string | undefined {
  if (find.page_param) return String(pageNumber(find, cursor) + 1);
  if (find.offset_param) return String(Number(cursor ?? 0) + items.length);
  if (find.next_item) return asCursor(valueAt(items.at(-1), find.next_item));
  return find.next === undefined ? undefined : asCursor(valueAt(body, find.next));
}

const asCursor = (value: unknown): string | undefined => String(value ?? '') || undefined;

/**
 * Returns the next page in a `Link` header (RFC 8288) as a path under the base URL.
 * @throws LockkeeperError PROVIDER_RESPONSE if it is elsewhere. Following it would disclose the credential, and ignoring it would hide objects.
 */
export function nextLink(header: string | undefined, baseUrl: string, path: string): string | undefined {
  const target = nextTarget(header);
  if (target === undefined) return undefined;
  const url = URL.parse(target, baseUrl + path);
  if (url?.href.startsWith(`${baseUrl}/`)) return (url.origin + url.pathname + url.search).slice(baseUrl.length);
  const message = `The next-page link from ${path.split('?')[0]} points outside ${baseUrl}, so it was not followed. Check \`base_url\`, or page with \`page_param\` or \`next\`.`;
  throw badResponse(message);
}

export const nextTarget = (header: string | undefined): string | undefined =>
  [...(header ?? '').matchAll(/<([^<>]*)>((?:"(?:\\.|[^"\\])*"|[^,"])*)/g)].find(([, , parameters = '']) =>
    isNext(parameters),
  )?.[1];

function isNext(parameters: string): boolean {
  const pairs = [...parameters.toLowerCase().matchAll(/;\s*([\w*-]+)\s*=\s*(?:"((?:\\.|[^"\\])*)"|([^;\s]*))/g)];
  const values = new Map(pairs.map(([, name, inQuotes, bare]) => [name, inQuotes ?? bare]));
  const isEnd = serverProfiles.some((profile) => profile.endsList?.(values));
  return (values.get('rel') ?? '').split(/\s+/).includes('next') && !isEnd;
}
