import { StillWorking } from '../../errors/error.ts';
import { usesToolJob } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { damagedRunItem } from '../../model/run/lines/run-line-codec.ts';
import { modeOf } from '../../model/run/mode.ts';
import { hasCrashed, type Run } from '../../model/run/run.ts';
import { present } from '../../ports/table.ts';
import { publishProgress } from '../../reporting/publish/progress-check.ts';
import type { BasePorts, Ports, WorkerPorts } from '../../runtime/ports.ts';
import { completeLine, type OpenWork, queueLines, queueStep } from '../../store/runs/phase.ts';
import { runTtl } from '../../store/runs/run-log.ts';
import { claimMargin, readIntactLinesOfRound } from '../../store/runs/run-store.ts';
import { isToolRunning } from '../../store/tool-jobs/running-tool.ts';
import { lineKey, openKey } from '../../table/keys.ts';
import { inBatches, write } from '../../table/write.ts';

/** A poll's number is the time at which it is due. After this much longer, its message may be lost. */
const latePollMs = 60_000;

/** Recovers from lost messages: repeats the completion step of finished lines and queues ready lines that have no live claim, unless they are polling a tool job (P2). */
export async function requeueOpenWork(ports: Ports, run: Run, stored: readonly OpenWork[]): Promise<void> {
  const lines = (await readIntactLinesOfRound(ports.table, run)).filter((line) => line.phase === run.phase);
  const open = await repairOpenWork(ports, run, stored, lines);
  await publishProgress(ports, run, lines);
  const finished = lines.filter((line) => line.result !== undefined);
  const holding = new Set(open.flatMap((work) => [work.line, ...work.after]));
  const intact = new Set(lines.map((line) => line.spec.id));
  const [damaged, ...more] = [...holding].filter((line) => !intact.has(line));
  if (damaged !== undefined) await closeDamagedWork(ports, run, open, [damaged, ...more]);
  // mutation-point: phase.repeat-tails
  for (const line of finished.filter((one) => holding.has(one.spec.id))) await completeLine(ports, run, line);
  const now = ports.clock.now();
  // A local run's messages may have been lost with its process, and a stop must not wait for the next poll.
  const trustsPolls = modeOf(ports).hasTimers && !run.progress.stopping;
  const hasPoll = ({ poll, spec }: RunLine): boolean =>
    trustsPolls && usesToolJob(spec) && poll !== undefined && now < poll + latePollMs;
  const idle = new Set(
    lines
      .filter((line) => line.result === undefined && line.until + 2 * ports.timing.skew < now && !hasPoll(line))
      .map((line) => line.spec.id),
  );
  await queueLines(
    ports,
    run,
    // mutation-point: phase.requeue-ready
    open.filter((work) => work.after.length === 0 && idle.has(work.line)).map((work) => work.line),
  );
}

const toolPollSeconds = 30;

/** Rewrites damaged work items from the phase's lines, which hold the same order. */
function repairOpenWork(
  ports: BasePorts,
  run: Run,
  open: readonly OpenWork[],
  lines: readonly RunLine[],
): Promise<OpenWork[]> {
  return inBatches(open, async (work) => {
    if (!work.isDamaged) return work;
    const { line } = work;
    const after = lines
      .filter(({ spec, result }) => !result && spec.dependants.includes(line))
      .map(({ spec }) => spec.id);
    const put = { line, ttl: runTtl(ports.clock.now()), ...(after.length > 0 && { after: new Set(after) }) };
    await write(ports, openKey(run.id, run.round, run.phase, line), { put }, present);
    return { line, after };
  });
}

/**
 * Closes the work of lines whose items are damaged or gone, and of the lines that wait for them. The other lines drain
 * as usual. A tool of such a line runs to its end, and the scope's next run finds its result through the ledger (P9).
 * @throws LockkeeperError RECEIPT_CORRUPT until that error has stopped the run.
 */
async function closeDamagedWork(
  ports: WorkerPorts,
  run: Run,
  open: readonly OpenWork[],
  damaged: readonly [string, ...string[]],
): Promise<void> {
  if (!hasCrashed(run)) throw damagedRunItem(lineKey(run.id, damaged[0]));
  const claimedMs = Math.max(...(await inBatches(damaged, (line) => claimLeftMs(ports, run, line))));
  if (claimedMs > 0) return queueStep(ports, run, Math.ceil(claimedMs / 1000));
  const running = await inBatches(damaged, (line) => isToolRunning(ports, run, line));
  if (running.includes(true)) throw new StillWorking('waiting for the tool of a damaged line', toolPollSeconds);
  const closing = new Set(damaged);
  for (const closed of closing) for (const { line, after } of open) if (after.includes(closed)) closing.add(line);
  // The last to wait goes first, so that a repeat after a crash finds the rest.
  for (const line of [...closing].reverse())
    await write(ports, openKey(run.id, run.round, run.phase, line), { delete: true }, present);
  if (open.every(({ line }) => closing.has(line))) await queueStep(ports, run);
}

/** A worker that claimed the line before the damage may still be writing. No real claim lasts longer than a job. */
async function claimLeftMs({ table, clock, timing }: BasePorts, run: Run, line: string): Promise<number> {
  const until = (await table.get(lineKey(run.id, line)))?.['until'];
  const left = typeof until === 'number' ? until + 2 * timing.skew - clock.now() : 0;
  return left > timing.functionTimeout + claimMargin + 4 * timing.skew ? 0 : left;
}
