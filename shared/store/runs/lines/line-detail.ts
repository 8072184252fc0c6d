/**
 * Moves a wide stack's lists between its line item and the bucket. Code that needs only a line's status or outputs
 * reads the item alone; reports and plan documents need {@link withDetails} first.
 */

import { codedError, type Problem } from '../../../errors/error.ts';
import { leadingItems } from '../../../json/leading-items.ts';
import type { Effect } from '../../../model/approval/effect.ts';
import { isPlanning } from '../../../model/phase/phase.ts';
import { type LineResult, wholeKeyOf } from '../../../model/run/lines/line-result.ts';
import { isAppliedWhole, type LineSpec } from '../../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import { storedLineSize } from '../../../model/run/lines/run-line-codec.ts';
import { maxLineBytes } from '../../ledger/ledger-line.ts';
import { type DetailPorts, readDetail, storeDetail } from './detail.ts';

type ResultDetail = Pick<LineResult, 'changes' | 'effects' | 'unchangedEffects' | 'drift' | 'scanned' | 'notes'>;

/** Bytes of the first changes that stay in the item. Deletions and replacements are sorted first. */
const sampleBytes = 8 * 1024;
/** Leaves room in the item for the apply's outputs and errors. */
const maxSpecBytes = 200 * 1024;
/** The JSON of all details that one control step holds. It takes about ten times as much memory. */
const maxRunBytes = 160 * 1024 * 1024;

/** The result as the line's item stores it. @throws LockkeeperError STORE_UNREACHABLE */
export async function detachResult(
  ports: DetailPorts,
  { run, spec }: RunLine,
  result: LineResult,
): Promise<LineResult> {
  if (wholeKeyOf(result) === undefined || result.detail || storedLineSize(spec, result) <= maxLineBytes) return result;
  const { changes, effects, unchangedEffects, drift, scanned, notes, ...rest } = result;
  const detail = await storeDetail(ports, run, { changes, effects, unchangedEffects, drift, scanned, notes });
  const sample = leadingItems(changes, sampleBytes);
  const left = changes.length - sample.length;
  return { ...rest, changes: sample, notes: { ...notes, 'not listed': `${left} more changes` }, detail };
}

/**
 * Restores the whole results. A plan whose detail cannot be read fails, so that no digest covers only part of it. An
 * apply has happened and needs its receipt, so it keeps the shortened list.
 * @throws LockkeeperError STORE_UNREACHABLE
 */
export async function withDetails(ports: Pick<DetailPorts, 'objects'>, lines: readonly RunLine[]): Promise<RunLine[]> {
  let room = maxRunBytes;
  async function restore(line: RunLine, result: LineResult): Promise<LineResult> {
    const { detail, notes: _notes, ...rest } = result;
    if (!detail) return result;
    const fits = detail.bytes <= room;
    const found = fits ? await readDetail<ResultDetail>(ports, detail) : undefined;
    room -= found ? detail.bytes : 0;
    if (found) return { ...rest, ...found };
    // mutation-point: detail.fail-plan
    if (!isPlanning(line)) return result;
    return { ...result, status: 'error', problem: fits ? unreadable(line.spec) : runTooLarge(line.spec) };
  }
  const whole: RunLine[] = [];
  for (const line of lines) {
    const result = line.result && { result: await restore(line, line.result) };
    const applied = line.applied && { applied: await restore(line, line.applied) };
    whole.push({ ...line, ...result, ...applied });
  }
  return whole;
}

const unreadable = ({ id }: LineSpec): Problem => ({
  code: 'PLAN_CORRUPT',
  message: `The stored changes of line ${id} are missing from the bucket or were altered.`,
});

const runTooLarge = ({ id }: LineSpec): Problem => ({
  code: 'LINE_TOO_LARGE',
  message: `With line ${id}, the changes of this run's stacks take more than ${maxRunBytes / 1024 ** 2} MB.`,
  hint: 'Release some of the stacks first with `--only`, or move them to another plan.',
});

/**
 * The spec as the line's item stores it. The effects for whole stacks stay, because they name the saved plan.
 * @throws LockkeeperError STORE_UNREACHABLE
 */
export async function detachApproved(ports: DetailPorts, run: string, spec: LineSpec): Promise<LineSpec> {
  const { approved } = spec;
  if (!approved || !isAppliedWhole(spec) || Buffer.byteLength(JSON.stringify(spec)) <= maxSpecBytes) return spec;
  const approvedDetail = await storeDetail(ports, run, approved);
  return { ...spec, approved: approved.filter(({ action }) => action === 'run'), approvedDetail };
}

/** Restores all approved effects. @throws LockkeeperError PLAN_CORRUPT, STORE_UNREACHABLE */
export async function withApproved(ports: Pick<DetailPorts, 'objects'>, line: RunLine): Promise<RunLine> {
  const { approvedDetail, ...spec } = line.spec;
  if (!approvedDetail) return line;
  const approved = await readDetail<readonly Effect[]>(ports, approvedDetail);
  if (!approved) throw codedError('PLAN_CORRUPT', unreadable(spec).message);
  return { ...line, spec: { ...spec, approved } };
}
