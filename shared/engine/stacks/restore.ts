/** `rollback: restore` for a release in a cluster: a job returns it to the revision that it had before the run. */

import { ownAdviceOf, type Problem, withAdvice } from '../../errors/error.ts';
import type { StackPlan, StateVersion } from '../../model/iac/tool-work.ts';
import { stackEntriesIn } from '../../model/kinds/stack.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { StackEntry, StackRecord } from '../../model/ledger/stack-entry.ts';
import type { Requeue, StackPart } from '../../model/run/lines/line-result.ts';
import { saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { savedPlanOf } from './changes/effects.ts';
import { keptTexts } from './job/cluster-notes.ts';
import { checkStackRunnable, stackRequest } from './job/job.ts';
import { failureProblem, lostProblem } from './job/problem.ts';
import { keepJobOutput, stackResult } from './job/result.ts';
import { runUnderLease } from './job/run.ts';
import { observedState, unknownEntry, unsure } from './state/entry.ts';
import { closedRecord, type StackApplyContext } from './state/record.ts';
import { resolveFromEntry, type StackUndoContext } from './undo.ts';

/** Remembers the revision that the run's first write replaced. @param plan absent if the job applied a saved one. */
export function withPreviousRevision(
  { run, lease, line }: StackApplyContext,
  entry: StackEntry,
  plan?: Pick<StackPlan, 'state'>,
): StackEntry {
  const stack = entry.record;
  const { lineage, serial } = plan?.state ?? savedPlanOf(line.spec.approved ?? []) ?? {};
  if (run.settings.rollback !== 'restore' || stack.root.name === undefined || stack.previous) return entry;
  const isFirst = entry.run === run.id && entry.createdBy !== 'adopted' && !stack.succeeds;
  if (isFirst || lineage === undefined || serial === undefined || knownRevision(stack)?.serial === serial) return entry;
  return { ...entry, record: { ...stack, previous: { run: run.id, fence: lease.fence, state: { lineage, serial } } } };
}

/** The entry after a job that ended without a result. Unless a plan was approved, it replaced the recorded revision. */
export function interruptedEntry(job: StackApplyContext, entry: StackEntry): StackEntry {
  const state = savedPlanOf(job.line.spec.approved ?? []) ? undefined : knownRevision(entry.record);
  return withPreviousRevision(job, unknownEntry(entry, job.run.id), state && { state });
}

export interface RestoredRelease {
  readonly part?: StackPart;
  readonly ledger: LedgerLine;
  readonly restored?: string;
  /** The release with the reason why it stays as it is. */
  readonly left?: string;
  readonly problem?: Problem;
}

/** One write records the result and closes the job, so a repeated message only reports it. */
export async function restoreRelease(
  job: StackUndoContext,
  restores: (entry: Entry) => boolean,
): Promise<RestoredRelease | Requeue> {
  const { ports, run, line, ledger } = job;
  const entry = stackEntriesIn(ledger).find((held) => held.record.previous && restores(held));
  const previous = entry?.record.previous;
  if (!entry || !previous || line.spec.kind !== 'stack') return { ledger };
  const restored = `${entry.label} (revision ${previous.state.serial})`;
  if (previous.isBack) return { ledger, restored };
  const recorded = knownRevision(entry.record);
  // A job that ended without a result can only have made the next revision.
  const from = recorded ?? { ...previous.state, serial: previous.state.serial + 1 };
  const resolved = { ...resolveFromEntry(job, entry), commit: run.commit };
  const refused = checkStackRunnable(job, resolved);
  if (refused) return { ledger, problem: withWayBack(refused) };
  const command = { do: 'plan-and-apply', lock: true, drift: false, restores: { from, to: previous.state } } as const;
  // `approved` keeps a release that somebody else has changed from being tried again.
  const ran = await runUnderLease(job, job, { ...stackRequest(job, resolved, command), approved: true });
  if ('later' in ran) return ran;
  const outcome = 'outcome' in ran ? ran.outcome : undefined;
  const isMoved = outcome?.did === 'failed' && outcome.cause === 'state-moved';
  const { applied: _applied, baseline: _baseline, ...known } = entry.record;
  const stack: StackRecord = {
    ...known,
    ...(outcome?.observed ? { observed: observedState(job, outcome.observed) } : isMoved ? {} : unsure(known)),
    ...(outcome?.did === 'applied' && {
      previous: { ...previous, isBack: true },
      ...(outcome.state && { state: outcome.state }),
    }),
  };
  const { updatedBy: _updatedBy, ...unwritten } = entry;
  const output = await stackResult(ports, { run: run.id, line: line.spec.id }, resolved, outcome);
  await keepJobOutput(ports, line, output.record.toolOutput);
  const saved = await saveLedgerLine(ports, job.scope, job.lease, run.id, ledger, {
    entries: ledger.entries.map((one) =>
      one === entry ? { ...(outcome?.did === 'applied' ? unwritten : entry), record: stack } : one,
    ),
    ...closedRecord(ports, ran.record),
  });
  const why = recorded ? 'changed since the run wrote it' : 'its last revision is not from the interrupted job';
  if (isMoved) return { ledger: saved, left: `${entry.label} (${why})` };
  if ('lost' in ran) return { ledger: saved, problem: withWayBack(lostProblem(ran)) };
  if (ran.outcome.did === 'failed')
    return { ledger: saved, problem: withWayBack(failureProblem(ran.outcome, ran, line)), part: output };
  const kept = keptTexts(ran.outcome.did === 'applied' ? ran.outcome.kept : []);
  return { ledger: saved, restored: kept.length === 0 ? restored : `${restored}, except ${kept.join(', ')}` };
}

/** Replaces the usual advice after a failed rollback: `undo` does not restore a release. */
function withWayBack(problem: Problem): Problem {
  const wayBack = 'The run’s changes may still be live. To go back, revert the commit and apply.';
  return withAdvice(problem, ...ownAdviceOf(problem), wayBack);
}

function knownRevision({ observed }: StackRecord): StateVersion | undefined {
  const { lineage, serial, unsure: isUnsure } = observed ?? {};
  return lineage === undefined || serial === undefined || isUnsure ? undefined : { lineage, serial };
}
