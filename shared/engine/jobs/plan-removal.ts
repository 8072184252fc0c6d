import { type Effect, sortEffects } from '../../model/approval/effect.ts';
import { isJobOpen } from '../../model/iac/tool-record.ts';
import type { CommonResult, JobOutcome, LineResult } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { purposeIf } from '../../model/run/purpose/purpose.ts';
import type { PlannedStatus } from '../../model/run/report.ts';
import { isRechecking, runScope } from '../../model/run/run.ts';
import { readOnlyGuard } from '../../runtime/deadline.ts';
import { enterLease } from '../../store/lease/lease.ts';
import { maxLineBytes, readLedger, readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { entryCalls } from '../apply/entry-call.ts';
import type { RemovalPlanJob } from '../kinds/line-kind.ts';
import { lineKindOfEntry, lineKinds } from '../kinds/line-kinds.ts';
import { type PlannedRemoval, previewRemoval, type Removal } from '../remove/removal.ts';
import { planRestore, spareLiveResources } from '../restore/evaluate.ts';
import { danglingValues, restoreSteps } from '../restore/report.ts';
import { type EntryFilter, restoredByUndo } from '../restore/selection.ts';
import { blockedBy, emptyResult, type LineJob } from '../values/job-outcomes.ts';
import { removalFilter } from './undo-job.ts';

/** Plans the removal of one line for approval, from the ledger and live state. Writes to neither, and needs no claim because it is safe to run twice (P1). */
export const planRemovalLine: LineJob = async (ports, run, line, secrets) => {
  if (run.progress.stopping && !isJobOpen(line.tool)) return { result: { ...emptyResult, status: 'skipped' } };
  if (line.spec.refusal) return blockedBy(line.spec.refusal);
  const scope = runScope(run);
  // Keep the lease alive while an approved plan is rechecked. If another run took it, the approval check finds out before anything is removed.
  if (isRechecking(run)) await enterLease(ports, scope, run.id);
  const ledger = await readLedgerLine(ports.table, scope, line.spec.id);
  if (!ledger) return { result: { ...emptyResult, status: 'unchanged', effects: [] } };
  const callOf = entryCalls(ports, run, line.spec.id, secrets, readOnlyGuard);
  const {
    removes: shouldRemove,
    kept,
    next: spareSteps = [],
  } = await spareLiveResources(ports, run, ledger, removalFilter(run));
  const context = { ports, run, scope, ledger, callOf, line, secrets };
  const byTool = await planByTool(context, shouldRemove);
  if (byTool && !('effects' in byTool)) return byTool;
  const removal = await previewRemoval(context, shouldRemove, (entry) =>
    lineKindOfEntry(entry).previewRemoval(context, entry),
  );
  const restore = await planRestore(context, (entry) => restoredByUndo(run)(entry) && !removalFilter(run)(entry));
  const undo = purposeIf(run, 'undo');
  const dangling =
    !undo || undo.restore ? [] : danglingValues(run, await readLedger(ports.table, scope), [ledger.line]);
  const rest = undo?.restore
    ? precededBy(removal, { ...restore, left: [...restore.left, ...kept] })
    : { ...removal, left: [...removal.left, ...dangling] };
  const next = undo?.restore ? spareSteps : restoreSteps(run, dangling);
  const result: LineResult = {
    ...resultOf(byTool ? precededBy(rest, byTool) : rest, byTool?.notes),
    ...(next.length > 0 && { next }),
    ...byTool?.part,
  };
  return { result: byTool?.part ? result : limitSize(line, result) };
};

async function planByTool(job: RemovalPlanJob, removes: EntryFilter): Promise<PlannedRemoval | JobOutcome | undefined> {
  for (const kind of Object.values(lineKinds)) {
    const planned = await kind.planRemoval?.(job, removes);
    if (planned) return planned;
  }
  return undefined;
}

/** Stacks and restores go before the line's other removals. */
const precededBy = (removal: Removal, first: Pick<Removal, 'effects' | 'changes' | 'left'>): Removal => ({
  ...removal,
  effects: sortEffects([...first.effects, ...removal.effects]),
  changes: [...first.changes, ...removal.changes],
  left: [...first.left, ...removal.left],
});

function resultOf({ effects, changes, left, edited, manual }: Removal, ofTool?: LineResult['notes']): CommonResult {
  const notes = {
    ...ofTool,
    ...(left.length > 0 ? { leaves: left.join(', ') } : {}),
    ...(edited.length > 0 && {
      edited: `${edited.join(', ')}: changed outside Lockkeeper, but would still be deleted`,
    }),
  };
  return {
    ...emptyResult,
    changes,
    effects,
    status: statusOf(effects),
    ...(Object.keys(notes).length > 0 ? { notes } : {}),
    ...(manual ? { manual, waitingFor: 'confirmation' } : {}),
  };
}

/** The status reflects the most destructive effect. */
function statusOf(effects: readonly Effect[]): PlannedStatus {
  const byHarm = ['delete', 'update', 'run', 'todo'] as const;
  return byHarm.find((status) => effects.some(({ action }) => action === status)) ?? 'unchanged';
}

/** Blocks a result too large for the line's item, which keeps the approved effects throughout the removal. */
function limitSize({ spec }: RunLine, result: LineResult): LineResult {
  const size = Buffer.byteLength(JSON.stringify([result.changes, result.effects]));
  if (size <= maxLineBytes) return result;
  const message = `The removal plan for line ${spec.id} takes ${Math.ceil(size / 1024)} KB. The limit is ${maxLineBytes / 1024} KB per line.`;
  return { ...emptyResult, status: 'blocked', problem: { code: 'LINE_TOO_LARGE', message } };
}
