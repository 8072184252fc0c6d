import { controlFormat } from '../../../events/control/control-format.ts';
import type { LineMessage } from '../../../events/line-message.ts';
import { together } from '../../async/together.ts';
import type { LinePhase } from '../../model/phase/phase.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import type { RunUpdate } from '../../model/run/run-change.ts';
import { type Item, present } from '../../ports/table.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { lineOfKey, openKey, openPrefix, runPartition } from '../../table/keys.ts';
import { inBatches, write } from '../../table/write.ts';
import { isoNow } from '../../time/timestamps.ts';
import { freedStep, saveRun } from './run-store.ts';

export interface PhaseLine {
  readonly spec: LineSpec;
  /** Lines of this phase that must be done first. */
  readonly after: readonly string[];
  /** Known in advance, so the line's job only completes it. */
  readonly result?: LineResult;
}

/** Swaps the phase and queues the ready lines. Returns undefined if another step changed the run first. */
export async function swapPhase(
  ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'ids'>,
  run: Run,
  phase: LinePhase,
  change: RunUpdate,
): Promise<Run | undefined> {
  const now = isoNow(ports.clock);
  // The work items are complete before the swap, and no job changes them until it has won, so they can be read meanwhile.
  const [swapped, open] = await together([
    saveRun(ports, run, { ...change, phase, progress: { ...change.progress, step: freedStep(run) }, since: now }, [
      'progress.cursor',
    ]),
    readOpenWork(ports, { id: run.id, round: change.round ?? run.round, phase }),
  ]);
  const ready = open.filter(({ after, isDamaged }) => after.length === 0 && !isDamaged).map(({ line }) => line);
  if (swapped) await queueLines(ports, swapped, ready);
  return swapped;
}

/** An unfinished line and the lines it still waits for. */
export interface OpenWork {
  readonly line: string;
  readonly after: readonly string[];
  /** `after` is unknown. */
  readonly isDamaged?: true;
}

export async function readOpenWork(
  ports: Pick<Ports, 'table'>,
  run: Pick<Run, 'id' | 'round' | 'phase'>,
): Promise<OpenWork[]> {
  const prefix = openPrefix(run.round, run.phase);
  return (await ports.table.query(runPartition(run.id), prefix)).map((item) => {
    const line = lineOfKey(item, prefix);
    return isWorkOf(item, line)
      ? { line, after: [...((item['after'] as Set<string> | undefined) ?? [])] }
      : { line, after: [], isDamaged: true };
  });
}

const isWorkOf = ({ line, after }: Item, id: string): boolean =>
  line === id && (after === undefined || after instanceof Set);

export async function queueLines(
  ports: Pick<Ports, 'queues'>,
  run: Run,
  lines: readonly string[],
  delaySeconds = 0,
): Promise<void> {
  // mutation-point: line.queue
  if (lines.length > 0)
    await ports.queues.lines(
      lines.map((line) => lineMessageOf(run, line)),
      delaySeconds,
    );
}

/**
 * Queues a waiting line's next poll, and returns its number. Saving that number afterwards ends every earlier chain of
 * polls (P9). It is the time at which the poll is due, so that jobs that overlap rarely choose the same one.
 */
export async function queuePoll(
  ports: Pick<Ports, 'queues' | 'clock'>,
  run: Run,
  line: RunLine,
  delaySeconds: number,
): Promise<number> {
  const poll = Math.max(Math.ceil(ports.clock.now() + delaySeconds * 1000), (line.poll ?? 0) + 1);
  await ports.queues.lines([{ ...lineMessageOf(run, line.spec.id), format: 2, poll }], delaySeconds);
  return poll;
}

/** Whether a later poll of the unfinished line is already queued. */
export const isReplacedPoll = (line: RunLine, { poll }: LineMessage): boolean =>
  poll !== undefined && !line.result && poll < (line.poll ?? 0);

export function lineMessageOf(run: Run, line: string): LineMessage {
  return { format: 1, run: run.id, round: run.round, phase: run.phase as LinePhase, line, group: run.repository.id };
}

export async function queueStep(
  ports: Pick<BasePorts, 'queues'>,
  run: Pick<Run, 'id' | 'repository'>,
  delaySeconds = 0,
): Promise<void> {
  // mutation-point: step.queue
  await ports.queues.control({ format: controlFormat.wake, run: run.id, group: run.repository.id }, delaySeconds);
}

/**
 * Unblocks and queues a finished line's dependants, deletes its open-work item, and wakes the controller if it was the last. Idempotent: a
 * redelivered job repeats it (P1.5).
 */
export async function completeLine(
  ports: Pick<Ports, 'table' | 'queues' | 'ids'>,
  run: Run,
  line: RunLine,
): Promise<void> {
  const freed = await inBatches(line.spec.dependants, (dependant) =>
    freeDependant(ports, run, line.spec.id, dependant),
  );
  await queueLines(
    ports,
    run,
    freed.filter((id) => id !== undefined),
  );
  // mutation-point: line.close-work
  await write(ports, openKey(run.id, line.round, line.phase, line.spec.id), { delete: true }, present);
  const left = await ports.table.query(runPartition(run.id), openPrefix(line.round, line.phase), 1);
  if (left.length === 0) await queueStep(ports, run);
}

/** Returns the dependant's id if it is now ready. A missing item means it has finished and must not be recreated. */
async function freeDependant(
  ports: Pick<Ports, 'table' | 'queues' | 'ids'>,
  run: Run,
  line: string,
  dependant: string,
): Promise<string | undefined> {
  const key = openKey(run.id, run.round, run.phase, dependant);
  // mutation-point: line.unblock-dependent
  const result = await write(ports, key, { drop: { after: [line] } }, present).catch(async (error: unknown) => {
    // The table refuses to change an attribute that is no set.
    const found = await ports.table.get(key);
    if (!found || isWorkOf(found, dependant)) throw error;
    return { won: true, before: found };
  });
  if (!result.won) return undefined;
  const item = result.before ?? (await ports.table.get(key));
  if (!item) return undefined;
  // The controller writes a damaged item again.
  if (!isWorkOf(item, dependant)) return void (await queueStep(ports, run));
  const after = new Set(item['after'] as Set<string> | undefined);
  // mutation-point: line.remove-dependency
  after.delete(line);
  return after.size === 0 ? dependant : undefined;
}
