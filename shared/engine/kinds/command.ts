import { commandEntryIn } from '../../model/kinds/command.ts';
import type { CommandEntry } from '../../model/ledger/command-entry.ts';
import { isRollingBack } from '../../model/phase/phase.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { hasApprovedWrites } from '../../model/run/lines/run-line.ts';
import { previousUndoOutcome } from '../apply/intents.ts';
import { withRenewal } from '../apply/renew-entries.ts';
import { applyCommand } from '../commands/apply.ts';
import { destroyCommand } from '../commands/destroy.ts';
import { planCommand } from '../commands/plan.ts';
import { planAndRehearse } from '../commands/rehearsal/rehearse.ts';
import { previewDestroyCommand } from '../commands/teardown/preview-destroy.ts';
import { whyNotDestroyed } from '../commands/teardown/remaining-user.ts';
import { unselectedResult } from '../inspect/dashboard-selection.ts';
import type { LineKind, PlanJob } from './line-kind.ts';
import { limitSize, planWithLedger, unscannable, waitOf } from './plan-result.ts';
import { type OneTimeRemoval, removeEntries } from './remove-entries.ts';

/** Drops an entry that has no `destroy` left to run. */
const forgetting: OneTimeRemoval<'command'> = {
  kind: 'command',
  preview: previewDestroyCommand,
  undo: async () => ({}),
};

/** A program from the commit, which runs in a tool job when its inputs change. */
export const commandKind: LineKind<CommandEntry> = {
  async planUnselected(job) {
    const planned = job.pending.length === 0 ? await planWithLedger(job, planCommand) : undefined;
    if (!planned || !('result' in planned)) return { result: unselectedResult };
    return { ...planned, result: { ...unselectedResult, outputs: planned.result.outputs } };
  },
  applyUnselected: async () => undefined,
  plan: async (job) => limitSize(job, await evaluate(job, planAndRehearse)),
  scan: async (job) => limitSize(job, unscannable(await evaluate(job, planCommand), job.pending[0])),
  apply: (job) => withRenewal(job, (noting) => applyCommand(noting, job.begun)),
  // A command can be planned only because of a change to a dependency, which that line then finds already made.
  isSatisfied: ({ run, needs }, ledger) =>
    commandEntryIn(ledger)?.record.last?.run === run.id || needs.some(({ spec }) => hasApprovedWrites(spec)),

  async previewRemoval(job, entry) {
    const left = job.line.spec.passed ?? (await whyNotDestroyed(job, entry));
    return left === undefined ? previewDestroyCommand(job, entry) : { left };
  },
  async undo(job, undone) {
    // A rollback does not run `destroy`.
    if (isRollingBack(job.run) || job.blocked) return removeEntries(job, undone, forgetting);
    const done = await destroyCommand(job);
    if (done === 'stale') return { ...undone, planStale: true };
    if (!('ledger' in done)) return done;
    const rest = { ...job, ledger: done.ledger };
    return removeEntries(rest, { ...undone, ...previousUndoOutcome(rest), ledger: done.ledger }, forgetting);
  },
};

/** A command that is due waits for its pending inputs. */
async function evaluate(job: PlanJob, plan: (job: PlanJob) => Promise<JobOutcome>): Promise<JobOutcome> {
  const planned = await planWithLedger(job, plan);
  const [ref] = job.pending;
  if (ref === undefined || !('result' in planned) || planned.result.status !== 'run') return planned;
  return { ...planned, result: { ...planned.result, status: 'pending', ...waitOf(ref) } };
}
