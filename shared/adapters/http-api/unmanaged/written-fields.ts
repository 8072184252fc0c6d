/**
 * Records with an adopted resource's original what Lockkeeper wrote to each field. The ledger's fingerprint does not cover every overwritten
 * field, such as one that the line has dropped, so it cannot tell our value there from an outside edit.
 */
import { z } from 'zod';
import { canonicalJson } from '../../../json/canonical-json.ts';
import { isPlainMap } from '../../../json/json-value.ts';
import { descendantsOf, isEmpty } from '../../../json/members.ts';
import { childPointer, isWithin, overlaps, parsePointer } from '../../../json/pointer.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { FieldStates, Previous } from '../../../model/op/resource.ts';
import { comparable, type WithSets } from '../sets.ts';

const writtenSchema = z.array(z.object({ field: z.string(), sets: z.array(z.string()), hashes: z.array(z.string()) }));
type Written = z.infer<typeof writtenSchema>[number];
type ValueOf = (field: string) => unknown;

const writtenIn = ({ form }: Previous): Written[] => writtenSchema.parse(JSON.parse(String(form?.['written'] ?? '[]')));

function hashOf(sets: WithSets, field: string, valueIn: ValueOf): string {
  const value = comparable(sets, field, valueIn(field));
  return sha256(canonicalJson(isEmpty(value) ? null : value));
}

/** Records hashes of the values about to be written. The write may fail, so the hash of our last value is kept if it is still live. */
export function withWritten(
  original: Previous,
  wanted: ReadonlyMap<string, unknown>,
  live: ValueOf,
  { sets = [] }: WithSets = {},
): Previous {
  const earlier = writtenIn(original);
  const added = [...wanted].map(([field, value]): Written => {
    const isOurs = earlier.some(
      (record) => record.field === field && record.hashes.includes(hashOf(record, field, live)),
    );
    const hashes = [() => value, ...(isOurs ? [live] : [])].map((valueIn) => hashOf({ sets }, field, valueIn));
    return { field, sets: sets.filter((name) => isWithin(name, field)), hashes };
  });
  const others = earlier.filter((record) => !added.some(({ field }) => overlaps(field, record.field)));
  return { ...original, form: { ...original.form, written: JSON.stringify([...others, ...added]) } };
}

/** Undefined for an original that an earlier version saved. A field whose write is not recorded counts as ours. */
export function fieldStates(
  original: Previous,
  fields: readonly string[],
  saved: ValueOf,
  live: ValueOf,
): FieldStates | undefined {
  if (original.form?.['written'] === undefined) return undefined;
  const written = writtenIn(original);
  const states = { ours: [] as string[], edited: [] as string[] };
  for (const field of fields) {
    const write = written.find((record) => record.field === field);
    const hash = hashOf(write ?? {}, field, live);
    if (hash !== hashOf(write ?? {}, field, saved))
      states[write && !write.hashes.includes(hash) ? 'edited' : 'ours'].push(field);
  }
  return states;
}

/** A value and, if it is a map, its members at every depth. */
export const withMembersOf = (field: string, value: unknown): [string, unknown][] => [
  [field, value],
  ...descendantsOf(value, parsePointer(field).reduce(childPointer, ''))
    .filter(({ inList }) => !inList)
    .map((member): [string, unknown] => [member.pointer, member.value]),
];

/** The members that someone else has set or removed in a map that Lockkeeper once wrote whole. */
export function editedMembers(original: Previous, map: string, saved: ValueOf, live: ValueOf): string[] {
  const written = writtenIn(original).filter(({ field }) => isWithin(field, map));
  if (written.some((record) => record.field === map && record.hashes.includes(hashOf(record, map, live)))) return [];
  const members = new Set(
    [saved, live].flatMap((valueIn) =>
      withMembersOf(map, valueIn(map))
        .slice(1)
        .map(([field]) => field),
    ),
  );
  return [...members].filter((field) => {
    if (isPlainMap(live(field))) return false;
    const write = written.find((record) => record.field === field);
    const hash = hashOf(write ?? {}, field, live);
    return hash !== hashOf(write ?? {}, field, saved) && (write ? !write.hashes.includes(hash) : !isEmpty(live(field)));
  });
}
