import { z } from 'zod';
import { LockkeeperError } from '../../../errors/error.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import type { OpCall } from '../../../model/op/call.ts';
import { fetchAllPages } from '../../http/pages.ts';
import { expandPath } from '../placeholders.ts';
import { valueAt } from '../pointer.ts';
import { orGone } from '../status-errors.ts';
import { isMatch, type ResourceRecall } from './recall.ts';

/** An object returned by the API. `id` is undefined if it has no `/id` and the line sets no `id_path`. */
export interface LiveObject {
  readonly item: unknown;
  readonly id: string | undefined;
}

type Call = Pick<OpCall, 'http'>;

/** Finds the line's object. @throws LockkeeperError PARAM_INVALID if several objects match; PROVIDER_NOT_FOUND if the list endpoint does not exist. */
export async function locate(recall: ResourceRecall, call: Call): Promise<LiveObject | undefined> {
  if (recall.find === undefined) return readAt(recall, recall.read ?? '', call);
  const hits = (await listObjects(recall.find, call)).filter((item) => isMatch(recall, item));
  if (hits.length > 1) {
    const message = `${hits.length} objects at ${recall.find.path} match ${Object.keys(recall.find.match).join(', ')}. Narrow \`find.match\` to select one.`;
    throw new LockkeeperError({ code: 'PARAM_INVALID', message, details: { path: recall.find.path } });
  }
  const [hit] = hits;
  if (hit === undefined) return undefined;
  const found = toLiveObject(recall, hit);
  return recall.read === undefined ? found : readAt(recall, pathWith(recall.read, found.id), call);
}

/** Finds the object even if its identifying fields have changed. */
export async function locateById(recall: ResourceRecall, id: string, call: Call): Promise<LiveObject | undefined> {
  if (recall.read !== undefined) {
    const found = await readAt(recall, pathWith(recall.read, id), call);
    return found?.id === id ? found : undefined;
  }
  const items = await orGone(listObjects(recall.find as NonNullable<ResourceRecall['find']>, call), recall.gone);
  return (items ?? []).map((item) => toLiveObject(recall, item)).find((found) => found.id === id);
}

async function readAt(recall: ResourceRecall, path: string, call: Call): Promise<LiveObject | undefined> {
  const answer = await orGone(call.http.send({ method: 'GET', path, answer: z.unknown() }), recall.gone);
  return answer === undefined ? undefined : toLiveObject(recall, itemIn(recall, answer, path));
}

/** Extracts the object from a response. @throws LockkeeperError PROVIDER_RESPONSE if there is none at `item_path`. */
export function itemIn(recall: Pick<ResourceRecall, 'item_path'>, answer: unknown, path: string): unknown {
  const item = valueAt(answer, recall.item_path);
  if (typeof item === 'object' && item !== null) return item;
  const where = recall.item_path === '' ? '' : ` at \`${recall.item_path}\``;
  throw new LockkeeperError({ code: 'PROVIDER_RESPONSE', message: `The response from ${path} has no object${where}. Check \`item_path\`.`, details: { path } });
}

export function toLiveObject({ id_path }: ResourceRecall, item: unknown): LiveObject {
  const id = valueAt(item, id_path ?? '/id');
  if (typeof id === 'string' || typeof id === 'number') return { item, id: String(id) };
  if (id_path === undefined) return { item, id: undefined };
  throw new LockkeeperError({ code: 'PROVIDER_RESPONSE', message: `The object has no id at \`${id_path}\`. Check \`id_path\`.` });
}

export function pathWith(path: string, id: string | undefined): string {
  if (id !== undefined) return expandPath(path, { id });
  if (!path.includes('{id}')) return path;
  throw new LockkeeperError({ code: 'PROVIDER_RESPONSE', message: `The object has no id to use in \`${path}\`. Set \`id_path\`.`, details: { path } });
}

function listObjects(find: NonNullable<ResourceRecall['find']>, call: Call): Promise<readonly unknown[]> {
  const { path, list_path, next, cursor_param } = find;
  return fetchAllPages(
    path,
    (item) => canonicalJson(item),
    async (cursor) => {
      const query = cursor === undefined ? {} : { [cursor_param]: cursor };
      const answer = await call.http.send({ method: 'GET', path, query, answer: z.unknown() });
      const items = valueAt(answer, list_path);
      if (!Array.isArray(items)) {
        const where = list_path === '' ? '' : ` at \`${list_path}\``;
        throw new LockkeeperError({
          code: 'PROVIDER_RESPONSE',
          message: `The response from ${path} has no list${where}. Check \`find.list_path\`.`,
          details: { path },
        });
      }
      const nextCursor = next === undefined ? undefined : valueAt(answer, next);
      return { items, next: nextCursor === null || nextCursor === undefined || nextCursor === '' ? undefined : String(nextCursor) };
    },
  );
}
