/**
 * `url_query` adds parameters to a URL in the object, such as a webhook's. Each is managed as a field of its own, `<url field>?<name>`: reads
 * split them off and writes join them again. So the URL that identifies the object, and is stored and shown, never has their values.
 */
import { isPlainMap } from '../../../../json/json-value.ts';
import { valueAt, withValueAt } from '../../../../json/pointer.ts';

/** The field that holds the URL, and the names of the parameters that the line manages in it. */
export interface UrlQuery {
  readonly field: string;
  readonly names: readonly string[];
}

export const queryField = (field: string, name: string): string => `${field}?${name}`;

function partsOf(url: string): { address: string; pairs: string[]; fragment: string } {
  const [, address = '', query, fragment = ''] = /^([^?#]*)(?:\?([^#]*))?(.*)$/s.exec(url) ?? [];
  return { address, pairs: query?.split('&') ?? [], fragment };
}

const urlFrom = (address: string, pairs: readonly string[], fragment: string): string =>
  `${address}${pairs.length === 0 ? '' : `?${pairs.join('&')}`}${fragment}`;

export const hasParameter = (url: string, name: string): boolean =>
  new URLSearchParams(partsOf(url).pairs.join('&')).has(name);

/** Moves the managed parameters from the URL into their fields. A missing one reads as empty. The rest of the URL keeps its exact text. */
export function splitQuery(query: UrlQuery | undefined, item: unknown): unknown {
  const url = query && valueAt(item, query.field);
  if (query === undefined || typeof url !== 'string') return item;
  const { address, pairs, fragment } = partsOf(url);
  const values = new URLSearchParams(pairs.join('&'));
  const others = pairs.filter((pair) => !query.names.some((name) => new URLSearchParams(pair).has(name)));
  return query.names.reduce(
    (split, name) => withValueAt(split, queryField(query.field, name), values.get(name) ?? ''),
    withValueAt(item, query.field, urlFrom(address, others, fragment)),
  );
}

/** Narrows the names to those that a split object has a value for. */
export const presentIn = ({ field, names }: UrlQuery, item: unknown): UrlQuery => ({
  field,
  names: names.filter((name) => valueAt(item, queryField(field, name))),
});

/** The reverse of {@link splitQuery}, for a request body. @param live supplies the parts that the body leaves unchanged. */
export function joinQuery(query: UrlQuery | undefined, body: unknown, live?: unknown): unknown {
  if (query === undefined) return body;
  const textAt = (field: string): string => String(valueAt(body, field) ?? valueAt(live, field) ?? '');
  const { address, pairs, fragment } = partsOf(textAt(query.field));
  const added = query.names.flatMap((name) => {
    const value = textAt(queryField(query.field, name));
    return value === '' ? [] : [`${name}=${encodeURIComponent(value.toWellFormed())}`];
  });
  const cleared = query.names.reduce((rest, name) => withValueAt(rest, queryField(query.field, name), undefined), body);
  return withoutUndefined(withValueAt(cleared, query.field, urlFrom(address, [...pairs, ...added], fragment)));
}

function withoutUndefined(node: unknown): unknown {
  if (Array.isArray(node)) return node.map(withoutUndefined);
  if (!isPlainMap(node)) return node;
  const entries = Object.entries(node).filter(([, inside]) => inside !== undefined);
  return Object.fromEntries(entries.map(([name, inside]) => [name, withoutUndefined(inside)]));
}
