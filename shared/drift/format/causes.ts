import { type DriftCause, type DriftFields, driftCauses, hasDrifted } from './record.ts';

const texts: Readonly<Record<DriftCause, (isMissing: boolean) => string>> = {
  'outside-apply': (isMissing) => `${isMissing ? 'removed' : 'changed'} by an apply outside Lockkeeper`,
  'added-by-outside-apply': () => 'added by an apply outside Lockkeeper',
  'possible-outside-apply': (isMissing) =>
    `possibly ${isMissing ? 'removed' : 'changed'} by an apply outside Lockkeeper`,
};

/** Says what happened to a resource, such as `added by an apply outside Lockkeeper`. */
export const causeText = (cause: DriftCause, isMissing: boolean): string => texts[cause](isMissing);

/** The lines of a report about a record's cause. Another writer's record can have a `cause` of its own, which gets none. */
export function causeTexts({ status, cause }: Pick<DriftFields, 'status' | 'cause'>): string[] {
  if (!cause || !driftCauses.includes(cause) || !hasDrifted({ status })) return [];
  const why = 'the state was written, and the ledger lacks the digests that tell which values changed';
  return [causeText(cause, status === 'missing'), ...(cause === 'possible-outside-apply' ? [why] : [])];
}
