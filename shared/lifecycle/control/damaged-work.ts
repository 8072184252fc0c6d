import { StillWorking } from '../../errors/retry-later.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { damagedRunItem } from '../../model/run/lines/run-line-codec.ts';
import { hasCrashed, type Run } from '../../model/run/run.ts';
import { present } from '../../ports/condition.ts';
import type { BasePorts, WorkerPorts } from '../../runtime/ports.ts';
import { type OpenWork, queueStep } from '../../store/runs/phase.ts';
import { runTtl } from '../../store/runs/run-log.ts';
import { claimMargin } from '../../store/runs/run-store.ts';
import { isToolRunning } from '../../store/tool-jobs/running-tool.ts';
import { inBatches } from '../../table/in-batches.ts';
import { lineKey, openKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';

const toolPollSeconds = 30;

/** Rewrites damaged work items from the phase's lines, which hold the same order. */
export function repairOpenWork(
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
export async function closeDamagedWork(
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
