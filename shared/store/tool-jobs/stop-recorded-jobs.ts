import { RetryLater, StillWorking } from '../../errors/error.ts';
import { stackResult } from '../../iac/jobs/outcome-codec.ts';
import { stopGraceFor, stopToolJob, type ToolJobResult } from '../../iac/jobs/stop-job.ts';
import { createdAddresses, hasImports } from '../../iac/values/compare-changes.ts';
import { type AbandonedJob, type ToolRecord, truncateAddresses } from '../../model/iac/tool-record.ts';
import { hasUnsavedWrites } from '../../model/iac/tool-work.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Objects } from '../../ports/objects.ts';
import type { ToolRunner } from '../../ports/tool-runner.ts';
import type { EncryptionKey } from '../../secrets/keys.ts';
import { inBatches, type Writer } from '../../table/write.ts';
import { saveLedgerLine } from '../ledger/ledger-line.ts';
import { storeUnsavedState } from './unsaved-state.ts';

/** The optional ports are absent when no tool runner is configured. */
export interface StopJobsPorts extends Writer {
  readonly clock: Clock;
  readonly timing: { readonly leaseTtl: number };
  readonly tools?: ToolRunner;
  readonly objects?: Objects;
  readonly keys?: { readonly sealing: EncryptionKey };
}

/** The fields of a damaged ledger line that can still be read. They are enough to stop its tool job, but not to save the result. */
interface DamagedLine {
  readonly line: string;
  readonly external: ToolRecord | undefined;
}

/**
 * Stops the unfinished tool jobs recorded on these ledger lines and saves their results under the given fence (P9).
 * @throws StillWorking while a job is ending; RetryLater if it takes too long, or cannot be stopped from here; LedgerConflict.
 */
export async function stopRecordedJobs(
  ports: StopJobsPorts,
  scope: string,
  fence: number,
  lines: readonly (LedgerLine | DamagedLine)[],
): Promise<void> {
  const waits = await inBatches(lines, (line) => stopOne(ports, scope, fence, line));
  const longest = Math.max(0, ...waits.map((wait) => wait?.seconds ?? 0));
  const Wait = waits.some((wait) => wait?.isOverdue) ? RetryLater : StillWorking;
  // mutation-point: tool-job.wait-for-end
  if (longest > 0) throw new Wait('waiting for an abandoned tool job to stop', longest);
}

/** After this long, each further try counts towards the queue's retry limit, so that the wait ends. */
const longestStopMs = 60 * 60_000;

interface StopWait {
  readonly seconds: number;
  readonly isOverdue: boolean;
}

/**
 * Attributes the ledger write to the run that started the job, so that plans based on the earlier contents become stale.
 * @returns undefined if the job has ended.
 */
async function stopOne(
  ports: StopJobsPorts,
  scope: string,
  fence: number,
  line: LedgerLine | DamagedLine,
): Promise<StopWait | undefined> {
  const { tools, objects, keys, clock } = ports;
  if (!tools || !objects || !keys) return { seconds: 30, isOverdue: true };
  const record = line.external as ToolRecord;
  const now = clock.now();
  const ended = await stopToolJob({ tools, objects, keys }, record, now, stopGraceFor(ports.timing), stackResult);
  // Back off, because the queue dead-letters a line's message after a limited number of deliveries.
  if ('atWork' in ended)
    return {
      seconds: Math.min(120, Math.max(5, Math.ceil(ended.forMs / 1000))),
      isOverdue: ended.forMs > longestStopMs,
    };
  await storeUnsavedState({ ...ports, objects, keys }, line.line, record, ended);
  // Only `recover` gets further with a damaged line, and replaces it.
  if (!('entries' in line)) return undefined;
  const left = summarizeAbandonedJob(record, ended, now);
  await saveLedgerLine(ports, scope, { fence, deadline: now }, record.run, line, {
    external: { ...record, ended: now },
    ...(left ? { left } : {}),
  });
  return undefined;
}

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
