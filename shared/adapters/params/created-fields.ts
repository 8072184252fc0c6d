import type { Scalar } from '../../model/config/plan.ts';
import type { FieldChange } from '../../model/op/resource.ts';
import { fieldHashes, type ResolvedParams, type ShownValue, shownValueOf, type Value } from '../../model/op/value.ts';
import { oneValue } from '../../plan/params/param.ts';

export const literalValue = (value: Scalar): Value => ({ kind: 'known', value, sensitive: false });
export const shownLiteral = (value: string): ShownValue => ({ state: 'literal', value });

/** An attribute of a new resource that is displayed as `after`. */
export function createdAs(path: string, wanted: Value | undefined, after: ShownValue): FieldChange {
  return { path, before: { state: 'absent' }, after, ...fieldHashes(undefined, wanted) };
}

export const createdField = (path: string, wanted: Value): FieldChange => createdAs(path, wanted, shownValueOf(wanted));

/** Shows the named parameters as the attributes of a new resource. Skips omitted ones. */
export const createdFields = (params: ResolvedParams, names: readonly string[]): FieldChange[] =>
  names.flatMap((path) => {
    const wanted = oneValue(params, path);
    return wanted ? createdField(path, wanted) : [];
  });
