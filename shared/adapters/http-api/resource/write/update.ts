/** Writes the body of an update or a restore to an existing object. */
import { isPlainMap } from '../../../../json/json-value.ts';
import { descendantsOf } from '../../../../json/members.ts';
import { valueAt, withValueAt } from '../../../../json/pointer.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import { apiOf } from '../../api-block.ts';
import { withEtag } from '../../conditional.ts';
import type { SendOptions } from '../../graphql.ts';
import type { Update } from '../../unmanaged/body.ts';
import { sendKeepingUnmanaged } from '../../unmanaged/send.ts';
import type { UnmanagedSettings } from '../../unmanaged/settings.ts';
import { type Endpoint, orPlainText, sendWrite } from '../../write.ts';
import { type LiveObject, pathWith, relocate } from '../find/locate.ts';
import type { ResourceRecall } from '../line/recall.ts';
import { joinQuery } from '../line/url-query.ts';

export interface ObjectWrite {
  readonly recall: ResourceRecall;
  readonly endpoint: Endpoint;
  readonly settings: UnmanagedSettings;
  readonly body: unknown;
  /** False if `body` comes from a template, and so may have another shape than the object. */
  readonly sendsFields: boolean;
  readonly managed: readonly string[];
  /** Fields that are `keep`. */
  readonly kept: readonly string[];
}

/** Where the object is in the body: a template may wrap it, as in `{ webhook: { url } }`. Undefined if the body has another shape. */
function objectPointer(
  { recall, endpoint, body, sendsFields, managed }: ObjectWrite,
  live: unknown,
  id: string | undefined,
): string | undefined {
  if (endpoint.graphql) return undefined;
  if (sendsFields) return '';
  const wrapped = [{ pointer: '', value: body }, ...descendantsOf(body)].find(
    ({ value }) => isPlainMap(value) && managed.some((field) => valueAt(value, field) !== undefined),
  );
  if (wrapped) return wrapped.pointer;
  // A flat body that is put to the object's own URL stands for the object, even if it has other names for the managed fields.
  const isFlat = isPlainMap(body) && !descendantsOf(body).some(({ value }) => isPlainMap(value));
  if (isFlat && endpoint.method === 'PUT' && endpoint.path === pathWith(recall.read ?? '', id)) return '';
  return Object.keys(body as object).every((name) => valueAt(live, name) !== undefined) ? '' : undefined;
}

/** The part of a write that has the object's shape, and its place in the body. */
export function updateIn(
  write: ObjectWrite,
  { item, id }: LiveObject,
  call: OpCall,
): (Update & { readonly at: string }) | undefined {
  const { recall, endpoint, settings, body, managed, kept } = write;
  const live = joinQuery(recall.url_query, item);
  const at = objectPointer(write, live, id);
  if (at === undefined) return undefined;
  const given = valueAt(body, at);
  // A captured body has the values that `keep` fields had at the time.
  const own = kept
    .filter((field) => valueAt(given, field) !== undefined)
    .reduce((current, field) => withValueAt(current, field, valueAt(live, field)), given);
  const declared = managed.map((field) => valueAt(own, field));
  return {
    at,
    endpoint,
    encoding: apiOf(call.provider).encoding,
    section: 'update',
    settings,
    live,
    own,
    managed,
    declared,
  };
}

export async function sendUpdate(
  write: ObjectWrite,
  current: LiveObject,
  call: OpCall,
  options: SendOptions,
): Promise<void> {
  const { recall, endpoint, body } = write;
  let { etag } = current;
  const send = (whole: unknown): Promise<unknown> =>
    orPlainText(sendWrite(call, endpoint, whole, withEtag(options, etag)), endpoint);
  const update = updateIn(write, current, call);
  if (!update) return void (await send(body));
  await sendKeepingUnmanaged(update, {
    write: (object) => send(withValueAt(body, update.at, object)),
    async read() {
      const found = await relocate(recall, current.id, call);
      etag = found?.etag;
      return found && joinQuery(recall.url_query, found.item);
    },
  });
}
