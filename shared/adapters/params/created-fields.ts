import type { FieldChange } from '../../model/op/resource.ts';
import { fieldHashes, type ResolvedParams, sideOf } from '../../model/op/value.ts';
import { oneValue } from './param.ts';

/** Shows the named parameters as the attributes of a new resource. Skips omitted ones. */
export const createdFields = (params: ResolvedParams, names: readonly string[]): FieldChange[] =>
  names.flatMap((path): FieldChange[] => {
    const wanted = oneValue(params, path);
    return wanted
      ? [{ path, before: { state: 'absent' }, after: sideOf(wanted), ...fieldHashes(undefined, wanted) }]
      : [];
  });
