import { sha256 } from '../../json/sha256.ts';
import type { ResourceChange } from '../../model/op/resource.ts';
import { fieldHashes, shownValueOf, type Value } from '../../model/op/value.ts';
import { nothingToKeep } from '../../plan/params/param.ts';
import { createdField } from '../params/created-fields.ts';
import { keptHash } from '../params/named-variable.ts';
import {
  isShared,
  keyOf,
  type LiveVariables,
  labelOf,
  plaintextOf,
  sharedVariableError,
  type VariableLocation,
  type VariableRecord,
} from './variable.ts';

/**
 * Compares desired and live variables.
 * @throws LockkeeperError PARAM_INVALID for `keep` on a missing variable; PROVIDER_CONFLICT for a variable shared with other environments.
 */
export function diffVariables(
  placeFor: (name: string) => VariableLocation,
  values: readonly [string, Value][],
  sensitive: ReadonlySet<string>,
  live: LiveVariables,
): readonly ResourceChange[] {
  return values.map(([name, value]) => {
    const record = live[name];
    return value.kind === 'keep'
      ? keep(placeFor(name), record)
      : change(placeFor(name), value, record, sensitive.has(name));
  });
}

function keep(place: VariableLocation, record: VariableRecord | undefined): ResourceChange {
  if (record !== undefined)
    return { key: keyOf(place), kind: 'unchanged', label: labelOf(place), hash: keptHash, fields: [] };
  const missing = `the variable does not exist for ${place.target}`;
  throw nothingToKeep(`values.${place.name}`, missing, 'Create it in Vercel, or set a value.');
}

function change(
  place: VariableLocation,
  value: Value,
  record: VariableRecord | undefined,
  sensitive: boolean,
): ResourceChange {
  const hash = value.kind === 'known' ? { hash: sha256(String(value.value)) } : {};
  const base = { key: keyOf(place), label: labelOf(place), ...hash };
  const path = `values.${place.name}`;
  if (record === undefined) return { ...base, kind: 'create', fields: [createdField(path, value)] };
  if (isShared(record)) throw sharedVariableError(place);
  const present = plaintextOf(record);
  const converts = sensitive && record.type !== 'sensitive';
  if (!converts && present !== undefined && value.kind === 'known' && String(value.value) === present)
    return { ...base, kind: 'unchanged', fields: [] };
  const label =
    present === undefined
      ? `${base.label}, written again because Vercel does not show its present value (type ${record.type})`
      : base.label;
  const hidden = present === undefined ? { unreadable: true as const } : {};
  return {
    ...base,
    ...hidden,
    label: converts ? `${base.label}, made sensitive` : label,
    kind: 'update',
    fields: [{ path, before: { state: 'sensitive' }, after: shownValueOf(value), ...fieldHashes(present, value) }],
  };
}
