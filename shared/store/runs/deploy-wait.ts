/** Deployment waits are polled by the sweep and end at a deadline. Events only speed them up. */

import type { Step } from '../../errors/advice.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { isoTime } from '../../time/timestamps.ts';
import { readIntactLinesOfRound, saveRun } from './run-store.ts';

const HOURS = 2;
/** In ms. Long enough for a queued build and a rebuild. */
export const longestDeployWait = HOURS * 3_600_000;
/** In ms. The round has just queried the provider, so the first poll can wait. */
export const firstPollAfter = 60_000;

const awaitedLine = (result: LineResult | undefined): string | undefined =>
  result?.status === 'waiting' && result.waitingFor === 'deploy' ? result.waitingOn : undefined;

/** A new approval starts a new wait: time spent waiting for people does not count. */
const waitKey = (run: Run, line: string): string => `${run.approval.consumed?.q ?? 0}:${line}`;

/** Start times of the round's waits. A wait that an earlier round began keeps its start. */
export function deployWaitsOf(run: Run, lines: readonly RunLine[], now: number): Record<string, number> {
  const earlier = new Map(Object.entries(run.timers.deployWaits ?? {}));
  const awaited = lines.filter(({ round }) => round === run.round).flatMap(({ result }) => awaitedLine(result) ?? []);
  return Object.fromEntries(awaited.map((line) => [waitKey(run, line), earlier.get(waitKey(run, line)) ?? now]));
}

/** Keys of the waits that have lasted at least `ms`. */
export const awaitedFor = (run: Run, ms: number, now: number): string[] =>
  Object.entries(run.timers.deployWaits ?? {}).flatMap(([key, since]) => (now - since >= ms ? [key] : []));

/** Turns a result that would wait past the deadline into a failure that rolls nothing back. */
export function limitDeployWait(run: Run, result: LineResult, now: number): LineResult {
  const line = awaitedLine(result);
  if (line === undefined || !awaitedFor(run, longestDeployWait, now).includes(waitKey(run, line))) return result;
  const message = `No deployment of ${run.commit.slice(0, 7)} gave the outputs of line ${line} within ${HOURS} hours. Nothing was rolled back.`;
  const first = 'check that the provider builds this commit and that the token can read its deployments';
  const next: Step[] = [{ verb: 'retry', run: run.id, first }];
  return { status: 'skipped', changes: [], outputs: {}, problem: { code: 'WAIT_TIMEOUT', message, next } };
}

/** Starts polling and the deadline for a wait that an earlier version stored without them. */
export async function addDeadlineToStoredWait(ports: Pick<Ports, 'table' | 'clock' | 'ids'>, run: Run): Promise<void> {
  if (run.timers.deployWaits !== undefined) return;
  const now = ports.clock.now();
  const deployWaits = deployWaitsOf(run, await readIntactLinesOfRound(ports.table, run), now);
  if (Object.keys(deployWaits).length > 0) await saveRun(ports, run, { timers: { deployWaits }, since: isoTime(now) });
}
