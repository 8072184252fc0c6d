import { addressOf, byAddress, type KubeObject, textAt } from '../../../../../shared/iac/kubernetes/object.ts';
import { isList, isMap, type Json, jsonEquals, memberOf } from '../../../../../shared/json/json-value.ts';

/**
 * The objects of the last successful revision, without the fields that a later, failed one may have removed. Their
 * absence is not drift, and must not block the commit that brings them back.
 */
export function stillDeclared(succeeded: readonly KubeObject[], failed: readonly KubeObject[]): KubeObject[] {
  const later = byAddress(failed);
  return succeeded.map((object) => common(object, later.get(addressOf(object)) ?? object) as KubeObject);
}

function common(value: Json, later: Json): Json {
  if (isMap(value) && isMap(later))
    return Object.fromEntries(
      Object.entries(value).flatMap(([key, member]) => {
        const other = memberOf(later, key);
        return other === undefined || other === null ? [] : [[key, common(member, other)]];
      }),
    );
  if (!isList(value) || !isList(later)) return value;
  return value.flatMap((item) => {
    const name = textAt(item, 'name');
    const other = later.find((candidate) =>
      name === undefined ? jsonEquals(candidate, item) : textAt(candidate, 'name') === name,
    );
    return other === undefined ? [] : [common(item, other)];
  });
}
