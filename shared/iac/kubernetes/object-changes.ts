import { fingerprintJson } from '../../drift/readers/parsing/disclose.ts';
import type { ShowPattern } from '../../drift/readers/parsing/show.ts';
import { formatAttributePath } from '../../json/attribute-path.ts';
import { jsonEquals } from '../../json/json-value.ts';
import type { StackChange } from '../../model/iac/tool-work.ts';
import type { FingerprintKey } from '../../secrets/keys.ts';
import type { Mask, ResourceValues } from '../diff/attributes.ts';
import { publicValues } from '../diff/public-values.ts';
import { type Comparison, contentOf } from './compare-object.ts';
import { sensitiveMarks } from './secret-data.ts';

export interface ChangeContext {
  readonly key: FingerprintKey;
  readonly show: readonly ShowPattern[];
  readonly mask: Mask;
  readonly maskPath: Mask;
}

export const valuesOf = ({ before, after, live, previous, desired, validated }: Comparison): ResourceValues => ({
  before,
  after,
  unknown: undefined,
  // mutation-point: objects.mark-secret-data
  sensitive: [live, previous, desired, validated].map(sensitiveMarks),
});

/**
 * The fingerprints cover the declaration and the live values that it overwrites. What controllers change elsewhere in
 * the object does not invalidate an approval.
 */
export function changeOf(object: Comparison, { key, show, mask, maskPath }: ChangeContext): StackChange {
  const { address, kind, actions, changed, overwritten = [], before, desired, validated } = object;
  const change = {
    address,
    type: kind,
    actions,
    paths: [...new Set(changed.map(({ segments }) => maskPath(formatAttributePath(segments))))].sort(),
    ...(before && {
      before: fingerprintJson(
        key,
        overwritten.map((one) => [one.segments, one.before ?? null]),
      ),
    }),
    ...(desired && { after: fingerprintJson(key, contentOf(desired)) }),
    ...(onlyRevertsDrift(object) && ({ putsBack: true } as const)),
    ...(desired && !validated && ({ unvalidated: true } as const)),
  };
  return { ...change, ...publicValues(change, valuesOf(object), show, mask) };
}

function onlyRevertsDrift({ previous, desired, live, edits, isUnreadable }: Comparison): boolean {
  if (!previous || !desired || isUnreadable || (live && edits.length === 0)) return false;
  return jsonEquals(contentOf(previous), contentOf(desired));
}
