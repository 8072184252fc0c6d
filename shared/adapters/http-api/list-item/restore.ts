import { childPointer } from '../../../json/pointer.ts';
import type { OpCall } from '../../../model/op/call.ts';
import type { LiveResource, OriginalComparison, Previous } from '../../../model/op/resource.ts';
import { isRoundedAt } from '../rounded.ts';
import { fieldStates, withWritten } from '../unmanaged/written-fields.ts';
import { findItem, type Item, itemMatches } from './collection.ts';
import { collectionIn, readParent, writeUntil } from './parent.ts';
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

const membersOf = (held: unknown): Map<string, unknown> => new Map(Object.entries(held as object));

/** A capture by an older version lists no fields, so all of its fields are restored. */
const capturedFields = ({ secret, form }: Previous): string[] =>
  form ? (JSON.parse(String(form['fields'])) as string[]) : Object.keys(JSON.parse(secret) as object);

/** Adds the fields that the line has gained to an adopted item's original, as they are now. */
export function extendItem(
  original: Previous,
  current: Previous,
  recall: ItemRecall,
  wanted: Item,
): Previous | undefined {
  if (recall.key_field === undefined) return undefined;
  const [saved, held, live] = [
    capturedFields(original),
    membersOf(JSON.parse(original.secret)),
    membersOf(JSON.parse(current.secret)),
  ];
  const added = recall.fields.filter((field) => !saved.includes(field));
  // An earlier version may have overwritten these without saving them, so its copy is the better one.
  if (original.form?.['written'] !== undefined) for (const field of added) held.set(field, live.get(field));
  const form = { ...original.form, fields: JSON.stringify([...saved, ...added]) };
  const whole = { secret: JSON.stringify(Object.fromEntries(held)), form };
  return withWritten(whole, membersOf(wanted.held), (field) => live.get(field), recall);
}

export async function compareItem(
  { key, recall }: LiveResource,
  original: Previous,
  call: OpCall,
): Promise<OriginalComparison | undefined> {
  const known = recallOf(recall, key);
  if (known.key_field === undefined) return undefined;
  const found = findItem(collectionIn(known, await readParent(known, call)), known, known.name);
  if (!found) return undefined;
  const [saved, held, live] = [capturedFields(original), membersOf(JSON.parse(original.secret)), membersOf(found.held)];
  const states = fieldStates(
    original,
    saved,
    (field) => held.get(field),
    (field) => live.get(field),
  );
  if (!states) return undefined;
  const spared = states.edited.filter((field) => !known.fields.includes(field));
  // A declared field that was never saved was never overwritten.
  for (const field of known.fields) if (!saved.includes(field)) held.set(field, live.get(field));
  const fields = JSON.stringify(saved.filter((field) => !spared.includes(field)));
  return { ...states, spared, rest: { secret: JSON.stringify(Object.fromEntries(held)), form: { fields } } };
}

function managedFields({ fields }: ItemRecall, previous: Previous): Record<string, unknown> {
  const held = membersOf(JSON.parse(previous.secret));
  return Object.fromEntries([...capturedFields(previous), ...fields].map((field) => [field, held.get(field)]));
}
