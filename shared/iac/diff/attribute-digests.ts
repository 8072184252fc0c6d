/** Fingerprints each value that a plan gives to a resource or takes from it, so that a hold can recognize one among other changes. */

import { parseEmbeddedJson } from '../../drift/format/masking.ts';
import { markAt } from '../../drift/readers/parsing/sensitive-marks.ts';
import { valueAt } from '../../json/attribute-path.ts';
import { isList, isMap, isPlainMap, type Json, jsonEquals, memberOf, toPlainJson } from '../../json/json-value.ts';
import { contentFact, type Part, partsOf, valueFacts } from '../../json/value-parts.ts';
import type { AttributeDigests, StackChange } from '../../model/iac/tool-work.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import type { FingerprintKey } from '../../secrets/keys.ts';
import type { ResourceValues } from './attributes.ts';

/** For one plan. Changes of existing resources come first. */
export const maxAttributeDigests = 10_000;

type Fact = readonly string[];
type Facts = Partial<Record<keyof AttributeDigests, readonly Fact[]>>;

const isCreation = ({ actions }: StackChange): boolean => actions.join() === 'create';

/** @param values by address. */
export function attributeDigests(
  changes: readonly StackChange[],
  values: ReadonlyMap<string, ResourceValues>,
  key: FingerprintKey,
): AttributeDigests {
  const found = { changed: new Set<string>(), uncertain: new Set<string>(), displaced: new Set<string>() };
  const hasRoom = (): boolean => found.changed.size + found.uncertain.size + found.displaced.size < maxAttributeDigests;
  const writing = changes.filter(
    ({ type, actions }) => type !== 'output' && (actions.includes('create') || actions.includes('update')),
  );
  for (const change of writing.toSorted((one, other) => Number(isCreation(one)) - Number(isCreation(other)))) {
    const own = hasRoom() ? values.get(change.address) : undefined;
    const facts = own ? factsOf(change, own) : {};
    const addresses = [change.address, change.previousAddress].filter((one) => one !== undefined);
    for (const kind of ['changed', 'uncertain', 'displaced'] as const)
      for (const fact of (facts[kind] ?? []).flatMap((one) => addresses.map((address) => [address, ...one])))
        if (hasRoom()) found[kind].add(fingerprint(key, JSON.stringify(fact)).mac.slice(0, 16));
  }
  return { changed: [...found.changed], uncertain: [...found.uncertain], displaced: [...found.displaced] };
}

function factsOf(change: StackChange, { before, after, unknown }: ResourceValues): Facts {
  const known = withoutUnknown(before, after ?? {}, unknown);
  const [was, is] = [differing(before, known), differing(known, before)].map((own) =>
    partsOf(withEmbeddedJson(toPlainJson(own ?? {}))).filter(({ value }) => value !== null),
  ) as [Part[], Part[]];
  const gained = (isWanted: (part: Part) => boolean): Fact[] =>
    surplus(valueFacts(is.filter(isWanted)), valueFacts(was.filter(isWanted)), (fact) => fact).map((fact) => [
      '+',
      ...fact,
    ]);
  if (isCreation(change)) return { uncertain: gained(() => true) };
  const lost = surplus(was.filter(canBeLost), is.filter(canBeLost), contentFact);
  const items = (parts: readonly Part[]): Part[] => parts.filter(({ isItem }) => isItem);
  const shrunk = new Set(surplus(items(was), items(is), ({ path }) => path).map(({ path }) => JSON.stringify(path)));
  const isRemoved = ({ isItem, path }: Part): boolean => !isItem || shrunk.has(JSON.stringify(path));
  const lossOf = (part: Part): Fact => ['-', ...contentFact(part)];
  return {
    uncertain: gained(({ within }) => within !== undefined),
    changed: [...gained(({ within }) => !within), ...lost.filter(isRemoved).map(lossOf)],
    displaced: lost.filter((part) => !isRemoved(part)).map(lossOf),
  };
}

/** Losing an empty value is no removal: providers report an unset attribute as null, `""` or `[]` interchangeably. */
const canBeLost = ({ value, within }: Part): boolean =>
  within !== 'named' && value !== '' && (typeof value !== 'object' || Object.keys(value ?? {}).length > 0);

/** The elements of `all` that `others` has fewer of. */
function surplus<T>(all: readonly T[], others: readonly T[], factOf: (one: T) => Fact): T[] {
  const counts = Map.groupBy(others, (one) => JSON.stringify(factOf(one)));
  return all.filter((one) => (counts.get(JSON.stringify(factOf(one)))?.splice(-1) ?? []).length === 0);
}

/** A value that is known only after the apply counts as unchanged. */
function withoutUnknown(before: Json | undefined, after: Json | undefined, marks: Json | undefined): Json {
  if (marks === true) return before ?? null;
  const below = (step: string | number): Json =>
    withoutUnknown(valueAt(before, [step]), valueAt(after, [step]), markAt(marks, [step]));
  if (isList(marks) && isList(after)) return after.map((_, index) => below(index));
  if (!isMap(marks) || !isMap(after)) return after ?? null;
  return Object.fromEntries(Object.keys({ ...after, ...marks }).map((name) => [name, below(name)]));
}

/** Leaves out the members that both values share, which can be most of a large resource. */
function differing(own: Json | undefined, other: Json | undefined): Json | undefined {
  if (!isMap(own) || !isMap(other)) return own;
  return Object.fromEntries(
    Object.entries(own).flatMap(([name, value]) => {
      const theirs = memberOf(other, name);
      return jsonEquals(value, theirs) ? [] : [[name, differing(value, theirs) ?? null]];
    }),
  );
}

/** Opens text that holds a JSON map or list, such as an IAM policy. */
function withEmbeddedJson(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withEmbeddedJson);
  if (isPlainMap(value))
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, withEmbeddedJson(one)]));
  const inside = typeof value === 'string' ? parseEmbeddedJson(value) : undefined;
  return typeof inside === 'object' ? inside : value;
}
