import { z } from 'zod';
import { advised } from '../../../../errors/advice.ts';
import { badResponse, isRetryableError, LockkeeperError, type Problem } from '../../../../errors/error.ts';
import { isPlainMap } from '../../../../json/json-value.ts';
import { valueAt } from '../../../../json/pointer.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import { getWithHeader } from '../../conditional.ts';
import { hasData, sendGraphql } from '../../graphql.ts';
import { isLeafField } from '../../graphql-document.ts';
import { expandJson, expandPath } from '../../placeholders.ts';
import { roundedTextAt } from '../../rounded.ts';
import { orGone } from '../../status-errors.ts';
import { isMatch, type ResourceRecall } from '../line/recall.ts';
import type { ResourceSpec } from '../line/spec.ts';
import { splitQuery } from '../line/url-query.ts';
import { listObjects } from './list.ts';

/** An object returned by the API. `id` is undefined if it has no `/id` and the line sets no `id_path`. */
export interface LiveObject {
  readonly item: unknown;
  readonly id: string | undefined;
  readonly etag?: string | undefined;
  /** The object exists, but the API does not return its value. */
  readonly hidden?: true;
}

/** Finds the line's object. @throws LockkeeperError PARAM_INVALID if several objects match; PROVIDER_NOT_FOUND if the list endpoint does not exist. */
export async function locate(
  recall: ResourceRecall,
  call: OpCall,
  hasExisted = false,
): Promise<LiveObject | undefined> {
  if (recall.find === undefined) return readObject(recall, undefined, call);
  const matches = (item: unknown): boolean => isMatch(recall, splitQuery(recall.url_query, item));
  const items = await listObjects(recall.find, recall.gone, call, hasExisted ? matches : undefined);
  const hits = items.filter(matches);
  if (hits.length > 1) {
    const message = `${hits.length} objects at ${recall.find.path} match ${Object.keys(recall.find.match).join(', ')}, so there is no way to select one.`;
    const hint =
      'Rename or delete the extra objects at the provider. If the line has its own `find.match`, you can narrow that instead.';
    throw new LockkeeperError({ code: 'PARAM_INVALID', message, hint, details: { path: recall.find.path } });
  }
  const [hit] = hits;
  if (hit === undefined) return undefined;
  const found = toLiveObject(recall, hit);
  return recall.read === undefined ? found : readObject(recall, found.id, call);
}

/** Finds the object even if its identifying fields have changed. */
export async function locateById(recall: ResourceRecall, id: string, call: OpCall): Promise<LiveObject | undefined> {
  if (recall.read !== undefined) {
    const found = await readObject(recall, id, call);
    return found?.id === id ? found : undefined;
  }
  const { find, gone } = recall;
  const hasId = (item: unknown): boolean => toLiveObject(recall, item).id === id;
  const items = (await orGone(listObjects(find as NonNullable<typeof find>, gone, call, hasId), gone)) ?? [];
  const listed = items.find(hasId);
  if (listed !== undefined) return toLiveObject(recall, listed);
  const unlisted = await readUnlisted(recall, id, call);
  return unlisted.is === 'there' ? toLiveObject(recall, unlisted.item) : undefined;
}

/** Finds an object again: by id if it has one. */
export const relocate = (
  recall: ResourceRecall,
  id: string | undefined,
  call: OpCall,
): Promise<LiveObject | undefined> => (id === undefined ? locate(recall, call, true) : locateById(recall, id, call));

async function readObject(
  recall: ResourceRecall,
  id: string | undefined,
  call: OpCall,
): Promise<LiveObject | undefined> {
  const { read = '', read_graphql: query, item_path, gone } = recall;
  if (query) {
    const variables = jsonWith(query.variables, id);
    const data = await orGone(sendGraphql(call, query, variables, { readOnly: true }, item_path), gone);
    if (isHidden(data, query.query, item_path)) return { item: { value: null }, id: undefined, hidden: true };
    const item = data === undefined ? undefined : itemInData(data, item_path);
    return item === undefined ? undefined : toLiveObject(recall, item);
  }
  const path = pathWith(read, id);
  const response = await orGone(getWithHeader(call, { path }, 'etag'), gone);
  return response?.body === undefined
    ? undefined
    : { ...toLiveObject(recall, itemIn(recall, response.body, path)), etag: response.header };
}

/** A selected field is null if there is no such object. A key of a JSON map is left out in that case, so there null means that the value is hidden. */
const isHidden = (data: unknown, query: string, dataPath: string): boolean =>
  valueAt(data, dataPath) === null && isLeafField(query, dataPath.split('/').at(-2) ?? '');

/** Extracts the object from GraphQL data, or undefined if there is none. A scalar becomes `{ value }`. */
export function itemInData(data: unknown, dataPath: string): unknown {
  if (valueAt(data, dataPath.split('/', 2).join('/')) === undefined) {
    const message = `The GraphQL response has no field for \`${dataPath}\`. Start \`data_path\` with the operation's root field, without \`/data\`.`;
    throw badResponse(message);
  }
  const item = valueAt(data, dataPath);
  if (item === undefined || item === null || !hasData(data)) return undefined;
  return typeof item === 'object' ? item : { value: item };
}

/** Extracts the object from a response. @throws LockkeeperError PROVIDER_RESPONSE if there is none at `item_path`. */
export function itemIn(recall: Pick<ResourceRecall, 'item_path'>, answer: unknown, path: string): unknown {
  const item = valueAt(answer, recall.item_path);
  if (typeof item === 'object' && item !== null) return item;
  const where = recall.item_path === '' ? '' : ` at \`${recall.item_path}\``;
  throw badResponse(`The response from ${path} has no object${where}. Check \`item_path\`.`, { path });
}

export function toLiveObject({ id_path, url_query }: ResourceRecall, returned: unknown): LiveObject {
  // mutation-point: url-query.split
  const item = splitQuery(url_query, returned);
  const id = roundedTextAt(returned, id_path ?? '/id') ?? valueAt(item, id_path ?? '/id');
  if (typeof id === 'string' || typeof id === 'number') return { item, id: String(id) };
  if (id_path === undefined) return { item, id: undefined };
  throw badResponse(`The object has no id at \`${id_path}\`. Check \`id_path\`.`);
}

export function pathWith(path: string, id: string | undefined): string {
  if (!path.includes('{id}')) return path;
  if (id !== undefined) return expandPath(path, { id });
  throw badResponse(`The object has no id to use in \`${path}\`. Set \`id_path\`.`, { path });
}

/** Parses JSON text and substitutes `{id}` in its strings. */
export function jsonWith(json: string, id: string | undefined): unknown {
  if (id !== undefined) return expandJson(JSON.parse(json), { id });
  if (!json.includes('{id}')) return JSON.parse(json);
  throw badResponse('The object has no id to use for `{id}`. Set `id_path`.');
}

const removedFlag = /^(is_?)?(archived|deleted|trashed|revoked|disabled)(_?(at|on))?$/i;
const removedState = /^(archived|deleted|deleting|closed|revoked|cancell?ed|inactive)$/i;

/** Many APIs keep such an object readable, and leave it out of their lists. */
const looksRemoved = (item: object): boolean =>
  valueAt(item, '/active') === false ||
  Object.entries(item).some(([name, value]) =>
    name === 'state' || name === 'status' ? removedState.test(String(value)) : removedFlag.test(name) && value,
  );

/** `unknown`: there is no address to ask, it gave no clear answer, or the object is only marked as removed. */
type Unlisted = { readonly is: 'there'; readonly item: object } | { readonly is: 'gone' | 'unknown' };

/**
 * A list may be filtered, or have more pages than its headers say. An object that it lacks is gone only if its own address agrees.
 * Reads the object at `read.path`, or else at the path of its DELETE or PATCH delete.
 */
async function readUnlisted(
  { find, read, remove, item_path, id_path = '/id', gone }: ResourceRecall,
  id: string | undefined,
  call: OpCall,
): Promise<Unlisted> {
  if (!find || find.link_header === false) return { is: 'gone' };
  const path = read ?? (remove && ['DELETE', 'PATCH'].includes(remove.method) ? remove.path : undefined);
  if (id === undefined || find.graphql || !path?.includes('{id}')) return { is: 'unknown' };
  try {
    const body = await orGone(
      call.http.send({ method: 'GET', path: expandPath(path, { id }), answer: z.unknown() }),
      gone,
    );
    if (body === undefined) return { is: 'gone' };
    const item = valueAt(body, item_path);
    const isThere =
      isPlainMap(item) && String(roundedTextAt(item, id_path) ?? valueAt(item, id_path)) === id && !looksRemoved(item);
    return isThere ? { is: 'there', item } : { is: 'unknown' };
  } catch (thrown) {
    // The address may serve no GET at all.
    if (thrown instanceof LockkeeperError && !isRetryableError(thrown)) return { is: 'unknown' };
    throw thrown;
  }
}

/**
 * For a recorded object that its list lacks. Warns unless the API confirms that it is gone.
 * @throws LockkeeperError PROVIDER_RESPONSE if it exists and still matches.
 */
export async function checkUnlisted(
  { label, recall }: Pick<ResourceSpec, 'label' | 'recall'>,
  id: string | undefined,
  call: OpCall,
): Promise<Problem[]> {
  const unlisted = await readUnlisted(recall, id, call);
  if (!recall.find || unlisted.is === 'gone') return [];
  if (unlisted.is === 'there' && isMatch(recall, splitQuery(recall.url_query, unlisted.item)))
    throw unlistedError(recall.find.path);
  const message =
    unlisted.is === 'there'
      ? `${label} still exists, but its identifying fields were changed.`
      : `${label} is no longer listed, but may still exist: archived, renamed, filtered out or on another page.`;
  const hint = 'An apply creates a new one, and stops managing the earlier one. Check it at the provider.';
  return [{ code: 'PROVIDER_RESPONSE', message, hint }];
}

/** Creating it again would leave the first one behind, and using it would hide that it may be archived. */
const unlistedError = (path: string): LockkeeperError =>
  new LockkeeperError({
    code: 'PROVIDER_RESPONSE',
    message: `The line’s object still exists, but ${path} does not list it.`,
    ...advised(
      'If a filter in `find.path` excludes it, remove the filter. If the list has more pages, add `next`, `page_param` or `offset_param` to `find`. If the object was archived, restore it.',
      { verb: 'forget', to: 'have the next apply create a new one instead' },
    ),
    details: { path },
  });
