import { together } from '../../../async/together.ts';
import { RetryLater } from '../../../errors/error.ts';
import type { LinePhase } from '../../../model/phase/phase.ts';
import { outputsSoFar } from '../../../model/run/lines/job-outputs.ts';
import type { LineResult } from '../../../model/run/lines/line-result.ts';
import { schemasOf } from '../../../model/run/lines/line-schemas.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import {
  chartFormatOf,
  rehearsalFormatOf,
  runLineCodec,
  wideFormatOf,
} from '../../../model/run/lines/run-line-codec.ts';
import { appliesPlan } from '../../../model/run/purpose/purpose.ts';
import { type Run, runScope } from '../../../model/run/run.ts';
import type { RunUpdate } from '../../../model/run/run-change.ts';
import { absent, all, equal } from '../../../ports/table.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { lineKey, openKey } from '../../../table/keys.ts';
import { bulkWrites, inBatches, write } from '../../../table/write.ts';
import { type PhaseLine, queueStep, swapPhase } from '../phase.ts';
import { runTtl } from '../run-log.ts';
import { claimMargin, freeStep, readRunLines, saveRun } from '../run-store.ts';
import type { DetailPorts } from './detail.ts';
import { detachApproved } from './line-detail.ts';

export interface PhaseEntry {
  readonly phase: LinePhase;
  readonly lines: readonly PhaseLine[];
  /** Other run fields to save with the phase. */
  readonly change: RunUpdate;
  /** The lease's fence, or 0 without a lease. */
  readonly fence: number;
  /** Creates any other items that a line needs before it starts. */
  readonly alsoPut?: (spec: LineSpec) => Promise<void>;
}

/**
 * Writes the phase's line items, swaps the phase, then queues the ready lines, in that order (P2). If time runs short, saves a cursor, queues
 * another step and returns undefined.
 * @throws RetryLater if the run changed meanwhile.
 */
export async function enterPhase(
  ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'timing'> & DetailPorts,
  run: Run,
  entry: PhaseEntry,
): Promise<Run | undefined> {
  const { phase, fence, change } = entry;
  const start =
    run.progress.cursor?.phase === phase && run.progress.cursor.fence === fence ? run.progress.cursor.at : 0;
  // mutation-point: phase.put-items
  const next = await putItems(ports, run, entry, start);
  if (next !== undefined) {
    const saved = await saveRun(ports, run, { progress: { cursor: { at: next, phase, fence } } });
    if (saved) await freeStep(ports, saved);
    await queueStep(ports, run);
    return undefined;
  }
  // mutation-point: phase.swap
  const swapped = await swapPhase(ports, run, phase, change);
  // mutation-point: phase.swap-lost
  if (!swapped) throw new RetryLater('the run was changed by another step', 0);
  // mutation-point: phase.wake-if-empty
  if (entry.lines.length === 0) await queueStep(ports, swapped);
  return swapped;
}

/** Writes line items from index `start`. Returns the index to resume at if half the step's time is used. */
async function putItems(
  ports: Pick<Ports, 'table' | 'clock' | 'timing'> & DetailPorts,
  run: Run,
  { phase, lines, alsoPut }: PhaseEntry,
  start: number,
): Promise<number | undefined> {
  const halfTime = (run.progress.step?.until ?? 0) - claimMargin - ports.timing.functionTimeout / 2;
  const known = new Map((await readRunLines(ports.table, run.id)).map((line) => [line.spec.id, line]));
  const dependants = dependantsOf(lines);
  const ttl = runTtl(ports.clock.now());
  for (let at = start; at < lines.length; at += bulkWrites) {
    if (at > start && ports.clock.now() >= halfTime) return at;
    // mutation-point: phase.items-deadline
    assertClaimCoversWrite(ports, run);
    const batch = lines
      .slice(at, at + bulkWrites)
      .map((line) => ({ ...line, spec: { ...line.spec, dependants: dependants.get(line.spec.id) ?? [] } }));
    // Line items come first, because open work without its line could never finish. The other items only have to precede the swap.
    await together(batch.map((line) => putLine(ports, run, line, phase, known.get(line.spec.id), ttl)));
    const others = [
      ...batch.map((line) => () => putOpen(ports, run, line, phase, ttl)),
      ...batch.map(
        ({ spec }) =>
          async () =>
            alsoPut?.(spec),
      ),
    ];
    await inBatches(others, (put) => put(), bulkWrites);
  }
  return undefined;
}

/** Stops a slow step from overwriting the items of a later phase (P1.2). @throws RetryLater if its claim could expire during the write. */
function assertClaimCoversWrite({ clock, timing }: Pick<Ports, 'clock' | 'timing'>, { id, progress }: Run): void {
  if (progress.step && clock.now() + timing.storeTimeout > progress.step.until)
    throw new RetryLater(`the step claim of run ${id} is about to expire`, 0);
}

function dependantsOf(lines: readonly PhaseLine[]): ReadonlyMap<string, readonly string[]> {
  const dependants = new Map<string, string[]>(lines.map((line) => [line.spec.id, []]));
  for (const line of lines) for (const needed of line.after) dependants.get(needed)?.push(line.spec.id);
  return dependants;
}

async function putLine(
  ports: Pick<Ports, 'table'> & DetailPorts,
  run: Run,
  { spec: whole, result }: PhaseLine,
  phase: LinePhase,
  known: RunLine | undefined,
  ttl: number,
): Promise<void> {
  const key = lineKey(run.id, whole.id);
  const { round } = run;
  // mutation-point: phase.line-exists
  if (known?.round === round && known.phase === phase) return;
  const spec = await detachApproved(ports, run.id, whole);
  const format = { ...wideFormatOf(spec), ...chartFormatOf(spec), ...rehearsalFormatOf(spec) };
  const scope = phase === 'applying' && appliesPlan(run.kind) && !run.settings.gated ? { scope: runScope(run) } : {};
  if (!known) {
    const line = runLineCodec.encode({
      run: run.id,
      spec,
      round,
      phase,
      attempt: 0,
      until: 0,
      ...(result && { result }),
    });
    await write(ports, key, { put: { format: 1, ...format, ...line, ttl, ...scope } }, absent);
    return;
  }
  const applied =
    phase === 'rolling-back' && known.result && known.round === round
      ? { applied: withAccount(known, known.result) }
      : {};
  const jobOutputs = outputsSoFar(known);
  const schemas = schemasOf(known);
  const remove = [
    ...(result ? [] : ['result']),
    'pollingSince',
    'deferredSince',
    'notBefore',
    'poll',
    'tool',
    'again',
    'tries',
    'lockWait',
    'progress',
    ...(phase === 'rolling-back' ? [] : ['applied']),
  ];
  // mutation-point: phase.reset-line
  const change = {
    set: {
      ...runLineCodec.encode({ spec, round, phase, until: 0, ...scope, ...applied, ...(result && { result }) }),
      ...(jobOutputs.length > 0 && runLineCodec.encode({ jobOutputs })),
      ...(schemas.length > 0 && runLineCodec.encode({ schemas })),
      ...format,
    },
    remove,
  };
  await write(ports, key, change, all(equal('round', known.round), equal('phase', known.phase)));
}

/** Copies the resolved account into the result, because the rollback spec is built from the ledger and lacks it. */
function withAccount({ spec }: RunLine, result: LineResult): LineResult {
  const account = result.account ?? spec.account;
  return account ? { ...result, account } : result;
}

async function putOpen(
  ports: Pick<Ports, 'table' | 'ids'>,
  run: Run,
  line: PhaseLine,
  phase: LinePhase,
  ttl: number,
): Promise<void> {
  const after = line.after.length > 0 ? { after: new Set(line.after) } : {};
  await write(
    ports,
    openKey(run.id, run.round, phase, line.spec.id),
    { put: { line: line.spec.id, ttl, ...after } },
    absent,
  );
}
