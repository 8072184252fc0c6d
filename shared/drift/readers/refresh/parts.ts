/** Matches the parts that resources mirror with the siblings that manage them. */
import { isList, type Json, type JsonMap } from '../../../json/json-value.ts';
import { sha256 } from '../../../json/sha256.ts';
import { awsMirrors } from './aws-mirrors.ts';
import { type Mirror, textsOf } from './mirror.ts';

/** A managed resource instance with its attributes. */
export interface Instance {
  readonly type: string;
  readonly values: JsonMap;
}

const byType = Map.groupBy(
  awsMirrors.flatMap((mirror) => mirror.types.map((type) => ({ type, mirror }))),
  ({ type }) => type,
);
const bySiblingType = Map.groupBy(
  awsMirrors.flatMap((mirror) => mirror.siblings.map((sibling) => ({ mirror, sibling }))),
  ({ sibling: [type] }) => type,
);

export const mirrorsOf = (type: string): Mirror[] => (byType.get(type) ?? []).map(({ mirror }) => mirror);

/** Whether the attribute lists parts, whose paths have ids in place of positions. */
export const isCollectionOfParts = (type: string, attribute: unknown): boolean =>
  mirrorsOf(type).some((mirror) => mirror.attribute === attribute && mirror.kind === 'collection');

/** The same in every root. It digests names only, never the content of a policy. */
export const partId = ({ types, attribute }: Mirror, parent: string, name = ''): string =>
  sha256(JSON.stringify([types[0], attribute, parent, name])).slice(0, 12);

/** The parts in a resource's attribute, by id. */
export function partsOf(mirror: Mirror, values: JsonMap): Map<string, Json> {
  const [parent, value = null] = [String(values['id']), values[mirror.attribute]];
  if (mirror.kind === 'setting') return new Map(mirror.isUnset(value) ? [] : [[partId(mirror, parent), value]]);
  const parts = (isList(value) ? value : []).flatMap((item) => mirror.partsIn(item, parent));
  return new Map(parts.map(([name, part]) => [partId(mirror, parent, name), part]));
}

/** The parts that a resource manages on others. */
export const managedBy = ({ type, values }: Instance): { mirror: Mirror; parent: string; id: string }[] =>
  (bySiblingType.get(type) ?? []).flatMap(({ mirror, sibling: [, link, namesOf] }) =>
    textsOf(values[link])
      // KMS takes a key's ARN in place of its id.
      .map((parent) => parent.replace(/^arn:[^:]+:kms:.*:key\//, ''))
      .flatMap((parent) =>
        (namesOf?.(values) ?? ['']).map((name) => ({ mirror, parent, id: partId(mirror, parent, name) })),
      ),
  );

/** The ids of the parts that a state manages on resources of other states, sorted. */
export function partsManagedElsewhere(state: readonly Instance[]): string[] {
  const own = new Set(state.map(({ type, values }) => `${type} ${textsOf(values['id'])}`));
  const parts = state
    .flatMap(managedBy)
    .filter(({ mirror, parent }) => !mirror.types.some((type) => own.has(`${type} ${parent}`)));
  return [...new Set(parts.map(({ id }) => id))].sort();
}
