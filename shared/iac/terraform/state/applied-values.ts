/** Keeps the digests of what Lockkeeper has applied. A later job tells from them what somebody else has written to the state. */
import { type AppliedValues, maxDigestsLength } from '../../../model/iac/state-facts.ts';
import type { ToolWork } from '../../../model/iac/tool-work.ts';
import { parseStateFile, parseStateVersion } from './state-file.ts';
import {
  type Digester,
  decodeDigests,
  digester,
  encodeDigests,
  needsCoarseDigests,
  type ResourceDigests,
  type StateDigests,
  storedAddress,
  storedResources,
} from './value-digests.ts';

type Work = Pick<ToolWork, 'lastApply' | 'fingerprintKey'>;

/** The recorded digests. Undefined if they are of another state, or their key is gone. */
export function recordedDigests(
  { lastApply, fingerprintKey }: Work,
  lineage: string | undefined,
): { readonly values: AppliedValues; readonly applied: StateDigests; readonly digest: Digester } | undefined {
  const { values, previousKeys = [] } = lastApply ?? {};
  if (!values || values.lineage !== lineage) return undefined;
  const digest = [fingerprintKey.key, ...previousKeys]
    .map((key) => digester(key, values.coarse))
    .find(({ id }) => id === values.key);
  return digest && { values, digest, applied: decodeDigests(values.digests) };
}

/** For a state that matches the whole configuration. Undefined if it is unreadable or too large. */
export function valuesOfState(work: Work, pulled: string | undefined): AppliedValues | undefined {
  const version = parseStateVersion(pulled ?? '');
  const known = work.lastApply?.values;
  const { id } = digester(work.fingerprintKey.key);
  if (known?.key === id && known.lineage === version?.lineage && known.serial === version.serial) return known;
  const state = parseStateFile(pulled);
  if (!state || !version) return undefined;
  const resources = storedResources(state);
  const isCoarse = needsCoarseDigests(resources);
  const digests = encodeDigests(digester(work.fingerprintKey.key, isCoarse).state(resources));
  return withinLimit({ key: id, ...version, ...(isCoarse && { coarse: true }), digests });
}

const withinLimit = (values: AppliedValues): AppliedValues | undefined =>
  values.digests.length > maxDigestsLength ? undefined : values;

/**
 * For the state after a failed or targeted apply. Only what that apply changed counts as applied.
 * @param planned the addresses in its plan.
 */
export function valuesAfterPartialApply(
  work: Work,
  before: string | undefined,
  after: string | undefined,
  planned: readonly string[],
): AppliedValues | undefined {
  const recorded = recordedDigests(work, parseStateVersion(after ?? '')?.lineage);
  const isUntouched = recorded?.values.serial === parseStateVersion(before ?? '')?.serial;
  const [from, to] = [parseStateFile(before), parseStateFile(after)];
  if (!recorded || isUntouched || !from || !to) return valuesOfState(work, after);
  const { values, applied, digest } = recorded;
  const [was, is] = [digest.state(storedResources(from)), digest.state(storedResources(to))];
  const ours = new Set(planned.map((address) => digest.address(storedAddress(address))));
  const merged = new Map(applied);
  for (const address of was.keys()) if (!is.has(address)) merged.delete(address);
  for (const [address, now] of is) {
    const [known, earlier] = [applied.get(address), was.get(address)];
    if (known && earlier) merged.set(address, withChanges(known, earlier, now));
    else if (!earlier || ours.has(address)) merged.set(address, now);
  }
  const { serial: _serial, ...rest } = values;
  return withinLimit({ ...rest, digests: encodeDigests(merged) });
}

function withChanges(known: ResourceDigests, was: ResourceDigests, is: ResourceDigests): ResourceDigests {
  const isChanged = (path: string): boolean => was.get(path) !== is.get(path);
  return new Map([...[...known].filter(([path]) => !isChanged(path)), ...[...is].filter(([path]) => isChanged(path))]);
}
