import { usesToolJob } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Run } from '../../model/run/run.ts';
import { publishProgress } from '../../reporting/publish/progress-check.ts';
import type { Ports } from '../../runtime/ports.ts';
import { completeLine, type OpenWork, queueLines } from '../../store/runs/phase.ts';
import { readIntactLinesOfRound } from '../../store/runs/run-store.ts';
import { closeDamagedWork, repairOpenWork } from './damaged-work.ts';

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
