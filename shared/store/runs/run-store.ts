import { hasCode, RetryLater } from '../../errors/error.ts';
import type { LineState } from '../../model/approval/plan-document.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { chartFormatOf, parseRunLine, runLineCodec, wideLineFormat } from '../../model/run/lines/run-line-codec.ts';
import type { RunKind } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { type Changed, changedRun, encodeChange, type Removable, type RunChange } from '../../model/run/run-change.ts';
import { parseRun, runAttribute } from '../../model/run/run-codec.ts';
import type { StepClaim } from '../../model/run/run-progress.ts';
import { all, any, below, equal, lacks, present, type Table } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { unlessDamaged } from '../../table/damaged.ts';
import { lineKey, linePrefix, runKey, runPartition } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';

// mutation-point: run.read
export async function readRun(table: Table, id: string): Promise<Run | undefined> {
  const item = await table.get(runKey(id));
  return item?.['item'] === 'run' ? parseRun(item) : undefined;
}

/**
 * Like {@link readRun}, for listings and for a run's neighbours. A damaged run can take no further step, so it counts
 * as gone. Its lease and its ledger entries are separate items, and still hold.
 */
export async function readIntactRun(table: Table, id: string): Promise<Run | undefined> {
  return readRun(table, id).catch((error: unknown) => {
    if (!hasCode(error, 'RECEIPT_CORRUPT')) throw error;
    return undefined;
  });
}

export async function readRunLine(table: Table, run: string, line: string): Promise<RunLine | undefined> {
  const item = await table.get(lineKey(run, line));
  return item && parseRunLine(item);
}

export async function readRunLines(table: Table, run: string): Promise<RunLine[]> {
  return (await table.query(runPartition(run), linePrefix)).map(parseRunLine);
}

/** The lines of the current round, in plan order. */
export async function readLinesOfRound(table: Table, run: Run): Promise<RunLine[]> {
  return ofRound(run, await readRunLines(table, run.id));
}

const ofRound = (run: Run, lines: readonly RunLine[]): RunLine[] =>
  lines.filter((line) => line.round === run.round).sort((a, b) => a.spec.order - b.spec.order);

/** Leaves out damaged lines. For ending a run, and for readers that only report on it. */
export async function readIntactLines(table: Table, run: string): Promise<RunLine[]> {
  const items = await table.query(runPartition(run), linePrefix);
  return items.flatMap((item) => unlessDamaged(() => parseRunLine(item)) ?? []);
}

export async function readIntactLinesOfRound(table: Table, run: Run): Promise<RunLine[]> {
  return ofRound(run, await readIntactLines(table, run.id));
}

/** For another run's line. That run takes no further step for a damaged one. */
export async function readIntactLine(table: Table, run: string, line: string): Promise<RunLine | undefined> {
  const item = await table.get(lineKey(run, line));
  return item && unlessDamaged(() => parseRunLine(item));
}

/** Updates a run by compare-and-swap. Returns undefined if another writer changed it first (P2). */
export async function saveRun<R extends Run>(
  writer: Writer,
  run: R,
  change: RunChange<NoInfer<R>>,
  remove: readonly Removable[] = [],
): Promise<Changed<R> | undefined> {
  const result = await write(
    writer,
    runKey(run.id),
    (writeId) => ({ set: { ...encodeChange(change), version: writeId }, remove: remove.map(runAttribute) }),
    all(present, equal('version', run.version)),
  );
  return result.won ? changedRun<R>({ ...run, version: result.writeId }, change, remove) : undefined;
}

/** Like {@link saveRun}, but throws RetryLater on conflict. */
export async function saveRunOrRetry<R extends Run>(
  writer: Writer,
  run: R,
  change: RunChange<NoInfer<R>>,
  remove: readonly Removable[] = [],
): Promise<Changed<R>> {
  const saved = await saveRun(writer, run, change, remove);
  if (!saved) throw new RetryLater(`run ${run.id} was changed by another step`, 0);
  return saved;
}

/** A released step claim, keeping the attempt count. */
export const freedStep = (run: Run): StepClaim => ({ attempt: run.progress.step?.attempt ?? 0, until: 0 });

/**
 * Claims the run's next control step by compare-and-swap (P1.1).
 * @param remove fields to delete in the same write.
 * @throws RetryLater while another claim is live.
 */
export async function claimStep(
  ports: Pick<Ports, 'table' | 'clock' | 'ids' | 'timing'>,
  run: Run,
  remove: readonly Removable[] = [],
): Promise<Run> {
  const now = ports.clock.now();
  const free = (run.progress.step?.until ?? 0) + 2 * ports.timing.skew;
  // mutation-point: step.claim
  if (run.progress.step && now <= free)
    throw new RetryLater(`another step of run ${run.id} is running`, (free - now) / 1000, 'claimed');
  const step = {
    attempt: (run.progress.step?.attempt ?? 0) + 1,
    until: now + ports.timing.functionTimeout + claimMargin,
  };
  return saveRunOrRetry(ports, run, { progress: { step } }, remove);
}

/** How long a claim outlives the function that made it, ms (P1.1). */
export const claimMargin = 5_000;

/** Releases the step claim. Does nothing if the run has changed since. */
// mutation-point: step.release
export async function freeStep(writer: Writer, run: Run): Promise<void> {
  await saveRun(writer, run, { progress: { step: freedStep(run) } });
}

/** Claims a line job. Returns `live` with the expiry of another worker's claim, or `moved` if the line is finished or in another round or phase. */
export async function claimLine(
  ports: Pick<Ports, 'table' | 'clock' | 'ids' | 'timing'>,
  line: RunLine,
): Promise<{ claimed: RunLine } | { live: number } | 'moved'> {
  const now = ports.clock.now();
  const attempt = line.attempt + 1;
  const until = now + ports.timing.functionTimeout + claimMargin;
  const sameWork = all(
    equal('round', line.round),
    equal('phase', line.phase),
    lacks('result'),
    equal('attempt', line.attempt),
  );
  // mutation-point: line.claim-condition
  const unclaimed = any(lacks('until'), below('until', now - 2 * ports.timing.skew));
  const result = await write(
    ports,
    lineKey(line.run, line.spec.id),
    { set: { attempt, until } },
    all(sameWork, unclaimed),
  );
  if (result.won) return { claimed: { ...line, attempt, until } };
  const found = result.found && parseRunLine(result.found);
  if (!found || found.result || found.round !== line.round || found.phase !== line.phase) return 'moved';
  return { live: found.until + 2 * ports.timing.skew };
}

/** Updates a claimed line (P1.4). Returns false if a later attempt has claimed it. */
export async function saveLine(
  writer: Writer,
  line: RunLine,
  change: Partial<
    Pick<
      RunLine,
      | 'result'
      | 'applied'
      | 'jobOutputs'
      | 'sealed'
      | 'pollingSince'
      | 'deferredSince'
      | 'notBefore'
      | 'poll'
      | 'until'
      | 'rehearsal'
    >
  >,
): Promise<boolean> {
  // mutation-point: line.result-condition
  const mine = all(equal('attempt', line.attempt), equal('round', line.round), equal('phase', line.phase));
  return (await write(writer, lineKey(line.run, line.spec.id), { set: runLineCodec.encode(change) }, mine)).won;
}

/** Planning makes no external writes and needs no claim, so the first result wins (P1). */
export async function savePlannedLine(
  writer: Writer,
  line: RunLine,
  change: Pick<RunLine, 'result' | 'deferredSince' | 'notBefore' | 'poll'> & { sealed?: string },
): Promise<boolean> {
  const first = all(equal('round', line.round), equal('phase', line.phase), lacks('result'));
  const format = change.result?.detail && { format: wideLineFormat, ...chartFormatOf(line.spec) };
  return (
    await write(writer, lineKey(line.run, line.spec.id), { set: { ...runLineCodec.encode(change), ...format } }, first)
  ).won;
}

/**
 * Saves the run's kind before its line items are written. If the kind changed (the pull request was closed or reopened), starts a new round,
 * because items of both kinds would block each other.
 * @throws RetryLater if the run changed meanwhile.
 */
export async function setRunKind(
  ports: Pick<Ports, 'table' | 'ids'>,
  run: Run,
  kind: RunKind,
  tookOver: string | undefined,
): Promise<Run> {
  const taken = tookOver === undefined ? {} : { progress: { tookOver } };
  if (run.kind === kind && tookOver === undefined) return run;
  const kindChanged = run.kind !== undefined && run.kind !== kind;
  return saveRunOrRetry(
    ports,
    run,
    { kind, ...taken, ...(kindChanged ? { round: run.round + 1 } : {}) },
    kindChanged ? ['progress.cursor'] : [],
  );
}

/** Key of the ledger snapshot taken before a round starts planning. Written once; a repeated step reuses it. */
export const planStateKey = (run: Pick<Run, 'id' | 'round'>): string => `runs/${run.id}/state-${run.round}.json`;

export async function readPlanState(ports: Pick<Ports, 'objects'>, run: Run): Promise<LineState[]> {
  const stored = await ports.objects.get(planStateKey(run));
  if (!stored) throw new RetryLater('the ledger snapshot for this plan is missing', 5);
  // mutation-point: plan.stored-state
  return JSON.parse(stored.body) as LineState[];
}
