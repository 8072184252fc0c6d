/** Brings what scans have found into the plan of a tool that does not read live resources when it plans. */
import { resourceOf } from '../model/approval/differences.ts';
import type { DriftItem } from '../model/ledger/drift.ts';
import { stackOpOf } from '../model/op/line-kind.ts';
import type { LineSpec } from '../model/run/lines/line-spec.ts';
import type { RunLine } from '../model/run/lines/run-line.ts';
import { isDashboardRun, isRechecking, type Run, reconciles, runScope } from '../model/run/run.ts';
import type { KnownScans } from '../model/run/run-approval.ts';
import { overwrittenByPlan, type ScannedEdits } from '../model/scan/scanned-edits.ts';
import type { Ports } from '../runtime/ports.ts';
import { readScannedEdits } from '../store/scans/drift-state.ts';
import { isoNow } from '../time/timestamps.ts';

/** A tool that plans from its state file reads the live resources only for a repair. */
export const plansFromState = (
  { registry }: Pick<Ports, 'registry'>,
  run: Run,
  { id, adapter, op }: Pick<LineSpec, 'id' | 'adapter' | 'op'>,
): boolean =>
  stackOpOf(registry.find(adapter, op))?.readsLive === false && !isDashboardRun(run) && !reconciles(run, id);

/** Adds the known edits that such lines would overwrite to their drift, so that approvers and rules see them. A recheck has read its own. */
export async function withScannedDrift(
  ports: Pick<Ports, 'registry' | 'table' | 'objects'>,
  run: Run,
  lines: readonly RunLine[],
): Promise<readonly RunLine[]> {
  const isBlind = ({ spec, result }: RunLine): boolean =>
    plansFromState(ports, run, spec) && (result?.effects ?? []).length > 0;
  if (!lines.some(isBlind)) return lines;
  if (isRechecking(run)) return lines.map((line) => (isBlind(line) ? withRecheckedDrift(line) : line));
  const known = await readScannedEdits(ports, runScope(run));
  return lines.map((line) => {
    const scan = known.get(line.spec.id);
    if (!scan || !line.result || !isBlind(line)) return line;
    return { ...line, result: { ...line.result, drift: [...(line.result.drift ?? []), ...driftOf(run, line, scan)] } };
  });
}

function withRecheckedDrift(line: RunLine): RunLine {
  const drift = line.result?.drift?.map((item): DriftItem => ({ ...item, rechecked: true }));
  return line.result && drift ? { ...line, result: { ...line.result, drift } } : line;
}

function driftOf(run: Run, { spec: { id, adapter, op, commit }, result }: RunLine, scan: ScannedEdits): DriftItem[] {
  const effects = new Map(result?.effects?.map((effect) => [effect.address, effect]));
  return scan.edits.flatMap((edit) => {
    const effect = effects.get(edit.address);
    const edited = effect && overwrittenByPlan(edit, effect, scan.commit === (commit ?? run.commit));
    if (!edited) return [];
    const kind = edit.drifted === 'missing' ? 'missing' : 'changed';
    const resource = { key: resourceOf(edit), label: edit.label };
    const message = `${edit.label} was ${kind === 'missing' ? 'deleted' : 'changed'} outside Lockkeeper.`;
    return [{ kind, adapter, op, line: id, resource, edited, scannedAt: scan.at, message }];
  });
}

/** Call it before a round plans. Whatever the clocks say, a scan that is known by then cannot stop that plan, so no scan stops a run twice. */
export async function knownScansNow(ports: Pick<Ports, 'table' | 'objects' | 'clock'>, run: Run): Promise<KnownScans> {
  const at = isoNow(ports.clock);
  const known = [...(await readScannedEdits(ports, runScope(run))).values()];
  return { at, runs: [...new Set(known.flatMap((scan) => (scan.at >= at ? scan.run : [])))] };
}
