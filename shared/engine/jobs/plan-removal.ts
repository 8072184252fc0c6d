import { type Effect, sortEffects } from '../../model/approval/effect.ts';
import { isJobOpen } from '../../model/iac/tool-record.ts';
import { purposeIf } from '../../model/run/purpose.ts';
import type { PlannedStatus } from '../../model/run/report.ts';
import { isRechecking } from '../../model/run/run.ts';
import type { LineResult, RunLine } from '../../model/run/run-line.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { readOnlyGuard } from '../../runtime/deadline.ts';
import { enterLease } from '../../store/lease/lease.ts';
import { maxLineBytes, readLedger, readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { entryCalls } from '../apply/entry-call.ts';
import { whyNotDestroyed } from '../commands/remaining-user.ts';
import { previewRemoval, type Removal } from '../remove/removal.ts';
import { planRestore } from '../restore/evaluate.ts';
import { spareLiveResources } from '../restore/promoted.ts';
import { danglingValues, restoreSteps } from '../restore/report.ts';
import { restoredByUndo } from '../restore/selection.ts';
import { planStackRemoval } from '../stacks/plan-undo.ts';
import { isStackEntry } from '../stacks/undo.ts';
import type { LineJob } from '../values/job-outcomes.ts';
import { blockedBy, emptyResult } from '../values/job-outcomes.ts';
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
  const context = { ports, run, scope, ledger, callOf };
  const stack = await planStackRemoval({ ...context, line, secrets }, shouldRemove);
  if (stack && !('effects' in stack)) return stack;
  const spared = line.spec.passed ?? (await whyNotDestroyed(context, shouldRemove));
  const previewed = await previewRemoval(
    context,
    (entry) => shouldRemove(entry) && !isStackEntry(entry) && !(spared && entry.command),
  );
  const removal = { ...previewed, left: previewed.left.concat(spared ?? []) };
  const restore = await planRestore(context, (entry) => restoredByUndo(run)(entry) && !removalFilter(run)(entry));
  const undo = purposeIf(run, 'undo');
  const dangling =
    !undo || undo.restore ? [] : danglingValues(run, await readLedger(ports.table, scope), [ledger.line]);
  const rest = undo?.restore
    ? precededBy(removal, { ...restore, left: [...restore.left, ...kept] })
    : { ...removal, left: [...removal.left, ...dangling] };
  const next = undo?.restore ? spareSteps : restoreSteps(run, dangling);
  const result = {
    ...resultOf(stack ? precededBy(rest, stack) : rest, stack?.notes),
    ...(next.length > 0 && { next }),
    ...(stack?.stack && { stack: stack.stack }),
  };
  return { result: result.stack ? result : limitSize(line, result) };
};

/** Stacks and restores go before the line's other removals. */
const precededBy = (removal: Removal, first: Pick<Removal, 'effects' | 'changes' | 'left'>): Removal => ({
  ...removal,
  effects: sortEffects([...first.effects, ...removal.effects]),
  changes: [...first.changes, ...removal.changes],
  left: [...first.left, ...removal.left],
});

function resultOf({ effects, changes, left, edited, manual }: Removal, ofStack?: LineResult['notes']): LineResult {
  const notes = {
    ...ofStack,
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
