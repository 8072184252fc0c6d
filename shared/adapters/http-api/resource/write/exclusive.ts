/** A value that only one object can have, such as the lookup key of a price. Writing it takes it from its holder. */

import { valueAt, withValueAt } from '../../../../json/pointer.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import type { ResourceChange } from '../../../../model/op/resource.ts';
import { sameJson } from '../../../../plan/params/value-tree.ts';
import { orGone } from '../../status-errors.ts';
import { sendWrite } from '../../write.ts';
import { fieldChange } from '../diff/changes.ts';
import { listObjects } from '../find/list.ts';
import { type LiveObject, pathWith, relocate, toLiveObject } from '../find/locate.ts';
import type { ResourceRecall } from '../line/recall.ts';

type Exclusive = NonNullable<ResourceRecall['exclusive']>;

const holds = ({ field, value }: Exclusive, item: unknown): boolean => sameJson(valueAt(item, field), value);

export const lacksExclusive = ({ exclusive }: ResourceRecall, found: LiveObject | undefined): boolean =>
  exclusive !== undefined && !holds(exclusive, found?.item);

/** Lists `path` with the paging of `find`. */
async function listAt(recall: ResourceRecall, path: string, call: OpCall): Promise<LiveObject[]> {
  const items = recall.find ? await listObjects({ ...recall.find, path }, recall.gone, call) : [];
  return items.map((item) => toLiveObject(recall, item));
}

export async function findHolder(recall: ResourceRecall, call: OpCall): Promise<LiveObject | undefined> {
  const { exclusive } = recall;
  return exclusive && (await listAt(recall, exclusive.holder, call)).find(({ item }) => holds(exclusive, item));
}

/** Adds the transfer to a change, and names the object that loses the value. */
export function withTransfer(
  change: ResourceChange,
  recall: ResourceRecall,
  found: LiveObject | undefined,
  holder: LiveObject | undefined,
): ResourceChange {
  if (!recall.exclusive || !lacksExclusive(recall, found)) return change;
  const { field, value } = recall.exclusive;
  const takes = holder && { from: holder.id ?? 'another object', what: `${field} \`${value}\`` };
  const taking = { ...change, ...(takes && { takes }) };
  if (!found) return taking;
  const moved = fieldChange(field, { kind: 'known', value, sensitive: false }, valueAt(found.item, field));
  return { ...taking, kind: 'update', unrestorable: true, fields: [...change.fields, moved] };
}

export async function transferTo({ exclusive }: ResourceRecall, { id }: LiveObject, call: OpCall): Promise<void> {
  if (!exclusive) return;
  const { path, method, body } = exclusive.transfer;
  const endpoint = { method, path: pathWith(path, id) };
  const sent = withValueAt(JSON.parse(body), exclusive.field, exclusive.value);
  await sendWrite(call, endpoint, sent, { idempotent: true });
}

/** Before an object is removed, passes its value to the newest object that had it before. Repeating this does nothing, because the object no longer has the value. */
export async function handOver(recall: ResourceRecall, id: string | undefined, call: OpCall): Promise<void> {
  const { exclusive, gone } = recall;
  if (!exclusive || lacksExclusive(recall, await orGone(relocate(recall, id, call), gone))) return;
  const isSuccessor = (other: LiveObject): boolean =>
    other.id !== id &&
    Object.entries(exclusive.heirs.match).every(([field, wanted]) => sameJson(valueAt(other.item, field), wanted));
  const successor = (await listAt(recall, exclusive.heirs.path, call)).find(isSuccessor);
  if (successor) await transferTo(recall, successor, call);
}
