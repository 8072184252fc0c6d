import type { OpCall } from '../../../model/op/call.ts';
import type { LiveResource, Previous } from '../../../model/op/resource.ts';
import { childPointer } from '../pointer.ts';
import { isRoundedAt } from '../rounded.ts';
import { findItem, type Item, itemMatches } from './collection.ts';
import { writeUntil } from './parent.ts';
import { type ItemRecall, recallOf } from './spec.ts';

/** The whole item, and which of its fields the line manages. Undefined if those were not read exactly. */
export const captureItem = ({ fields, key_field }: ItemRecall, { held, rounded }: Item): Previous | undefined =>
  (key_field === undefined ? rounded : fields.some((name) => isRoundedAt(held, childPointer('', name))))
    ? undefined
    : {
        secret: JSON.stringify(held),
        form: { fields: JSON.stringify(fields) },
      };

/** Restores the fields that the line manages and removes those it added. Other fields may have been edited since, and stay. */
export async function restoreItem({ key, recall }: LiveResource, previous: Previous, call: OpCall): Promise<void> {
  const known = recallOf(recall, key);
  const held: unknown = known.key_field === undefined ? JSON.parse(previous.secret) : managedFields(known, previous);
  const item: Item = { name: known.name, held };
  const isRestored = (collection: unknown) => itemMatches(findItem(collection, known, known.name) ?? item, item, known);
  await writeUntil(known, call, isRestored, { put: item });
}

/** A capture by an older version lists no fields, so all of its fields are restored. */
function managedFields({ fields }: ItemRecall, { secret, form }: Previous): Record<string, unknown> {
  const held = new Map(Object.entries(JSON.parse(secret) as object));
  const captured = form ? (JSON.parse(String(form['fields'])) as string[]) : held.keys();
  return Object.fromEntries([...captured, ...fields].map((field) => [field, held.get(field)]));
}
