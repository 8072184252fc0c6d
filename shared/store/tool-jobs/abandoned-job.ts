import type { ToolJobResult } from '../../iac/jobs/stop-job.ts';
import { createdAddresses, hasImports } from '../../iac/values/compare-changes.ts';
import { type AbandonedJob, type ToolRecord, truncateAddresses } from '../../model/iac/tool-record.ts';
import { hasUnsavedWrites } from '../../model/iac/tool-work.ts';

/** Summarizes a job whose run never collected its result. Returns undefined for plan jobs and jobs that never ran the tool. */
export function summarizeAbandonedJob(
  { run, token, purpose }: ToolRecord,
  ended: ToolJobResult,
  at: number,
): AbandonedJob | undefined {
  if (purpose === 'plan' || ('lost' in ended && ended.lost === 'not-begun')) return undefined;
  const left = { run, token, at };
  if ('lost' in ended) return { ...left, did: ended.lost as AbandonedJob['did'] };
  const { outcome } = ended;
  const truncate = (addresses: readonly string[] | undefined) => addresses && truncateAddresses(addresses);
  if (outcome.did === 'planned') return { ...left, did: outcome.did };
  // Only a job that got past the check of its state reports on a state that the engine accepted.
  if (outcome.did === 'failed' && outcome.cause === 'state-unexpected') return undefined;
  const isStale = outcome.did === 'failed' && outcome.cause === 'state-moved';
  const changes = outcome.did === 'applied' ? outcome.changes : (outcome.planned?.changes ?? []);
  const state = {
    ...(outcome.state && { state: outcome.state }),
    ...(outcome.observed && !isStale && { observed: outcome.observed }),
    ...(hasImports(changes) && { imported: true as const }),
  };
  if (outcome.did === 'applied') {
    const made = truncate(createdAddresses(outcome.changes)) ?? [];
    return { ...left, did: outcome.did, ...state, ...(made.length > 0 ? { done: made, made } : {}) };
  }
  // Count every planned create, because a failed one may have left a partial resource.
  const made = truncate(createdAddresses(outcome.planned?.changes ?? [])) ?? [];
  const [done, notDone] = [truncate(outcome.done), truncate(outcome.notDone)];
  return {
    ...left,
    did: 'failed',
    cause: outcome.cause,
    ...(outcome.unsavedState === undefined ? {} : { unsavedState: true }),
    ...(hasUnsavedWrites(outcome) && { mayBeUnsaved: true as const }),
    ...state,
    ...(done ? { done } : {}),
    ...(notDone ? { notDone } : {}),
    ...(made.length > 0 ? { made } : {}),
  };
}
