/** Builds the update of a parent that adds, changes or removes one item. */

import { childPointer, parsePointer, valueAt, withValueAt } from '../../../json/pointer.ts';
import type { OpCall } from '../../../model/op/call.ts';
import { apiOf } from '../api-block.ts';
import type { Update } from '../unmanaged/body.ts';
import { type Item, withItem, withoutItem } from './collection.ts';
import type { ItemRecall } from './spec.ts';

export type Change = { readonly put: Item } | { readonly take: ItemRecall['name']; readonly spare?: number };

type Body = Pick<Update, 'own' | 'managed'>;

/** @param ineffective how many writes the API has accepted without showing the change. */
export function parentUpdate(
  recall: ItemRecall,
  parent: unknown,
  change: Change,
  call: OpCall,
  ineffective = 0,
): Update {
  const { method, path, content_type: contentType, omit, masked, shape, send } = recall;
  return {
    endpoint: { method, path, contentType },
    encoding: apiOf(call.provider).encoding,
    section: 'parent',
    settings: { omit, masked },
    live: parent,
    declared: 'put' in change ? change.put.held : undefined,
    ...(shape === 'map' && send === 'field'
      ? entryBody(recall, parent, change, ineffective)
      : collectionBody(recall, parent, change)),
  };
}

/** An API that merges removes an entry that is null (RFC 7396), and one that replaces removes an entry that is left out. The likelier is tried first. */
function entryBody(
  { list_path, method, name, omit }: ItemRecall,
  parent: unknown,
  change: Change,
  ineffective: number,
): Body {
  const entry = [...parsePointer(list_path), String(name)].reduce(childPointer, '');
  if ('put' in change) return { own: withValueAt({}, entry, change.put.held), managed: [entry] };
  const merges = method === 'PATCH' || omit === 'all' || ineffective > 0;
  const sendsNull = merges && (ineffective === 0 || valueAt(parent, entry) !== null);
  return { own: sendsNull ? withValueAt({}, entry, null) : withValueAt({}, list_path, {}), managed: [entry] };
}

function collectionBody(recall: ItemRecall, parent: unknown, change: Change): Body {
  const { send, list_path } = recall;
  const collection = valueAt(parent, list_path);
  const changed =
    'put' in change
      ? withItem(collection, recall, change.put)
      : withoutItem(collection, recall, change.take, change.spare);
  const listed = (Array.isArray(send) ? send : [])
    .filter((field) => valueAt(parent, field) !== undefined)
    .reduce<unknown>((body, field) => withValueAt(body, field, valueAt(parent, field)), {});
  return { own: withValueAt(send === 'parent' ? parent : listed, list_path, changed), managed: [list_path] };
}
