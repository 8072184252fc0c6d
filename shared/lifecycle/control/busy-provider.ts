import { hashedJitter } from '../../json/sha256.ts';
import { isPlanning, isRollingBack } from '../../model/phase/phase.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { usesToolJob } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { isCancelled, type Run, runScope } from '../../model/run/run.ts';
import { isStack } from '../../runtime/line-call.ts';
import type { Ports, WorkerPorts } from '../../runtime/ports.ts';
import { enterLease } from '../../store/lease/lease.ts';

/** Seconds until a line tries a busy provider again: a quarter of its wait so far, from 6 to 60, less up to half. */
export function busySeconds(run: string, line: string, waitedMs: number): number {
  const jitter = hashedJitter(`${run} ${line} ${waitedMs}`);
  return Math.round(Math.min(60, Math.max(6, waitedMs / 4000)) * (1 - jitter));
}

/** Skips or defers a requeued line if its plan was cancelled or its provider's rate limit has not ended. Renews the lease meanwhile. */
export async function deferIfPaused(ports: WorkerPorts, run: Run, line: RunLine): Promise<JobOutcome | undefined> {
  const cancelled = isCancelled(run) && !isRollingBack(run);
  if (cancelled && isPlanning(run) && line.deferredSince !== undefined && !runsTool(ports, line))
    return { result: { changes: [], outputs: {}, status: 'skipped' } };
  const left = (line.notBefore ?? 0) - ports.clock.now();
  if (cancelled || left <= 0) return undefined;
  if (!isPlanning(run)) await enterLease(ports, runScope(run), run.id);
  return { later: Math.ceil(left / 1000) };
}

/** A removal runs a tool if the ledger holds a stack, even if the line now uses another op. */
export const runsTool = (ports: Pick<Ports, 'registry'>, { spec }: RunLine): boolean =>
  usesToolJob(spec) || isStack(ports, spec);
