import type { Problem } from '../../../../errors/error.ts';
import { valueAt } from '../../../../json/pointer.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import { listed } from '../../../../text/quoted.ts';
import type { LiveObject } from '../find/locate.ts';
import type { ResourceSpec } from '../line/spec.ts';

/** Only declared fields are written, so a revert does not take back one that the reverted commit added. */
export function leftFields(spec: ResourceSpec, { item }: LiveObject, call: OpCall): Problem[] {
  const recorded = (call.lastWrites?.get(spec.key)?.recall?.['fields'] ?? []) as readonly string[];
  const left = recorded.filter(
    (name) => !spec.fields.some(({ field }) => field === name) && (valueAt(item, name) ?? null) !== null,
  );
  const message = `${spec.label} keeps ${listed(left, 'and')}, which the line no longer declares.`;
  return left.length === 0 ? [] : [{ code: 'FIELD_LEFT', message }];
}
