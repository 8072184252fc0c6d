import type { RunnerReport } from '../../iac/jobs/runner-limits.ts';
import { stackTool } from '../../iac/stack-tools.ts';
import { createdAddresses, hasImports, hasWrites, unownedDeletions } from '../../iac/values/compare-changes.ts';
import { stateId } from '../../model/iac/state-facts.ts';
import type { ToolRecord } from '../../model/iac/tool-record.ts';
import {
  hasUnsavedWrites,
  type StackPlan,
  type StateLimits,
  type ToolFailure,
  type ToolOutcome,
} from '../../model/iac/tool-work.ts';
import { stackEntryOf, stackPart } from '../../model/kinds/stack.ts';
import type { CommonResult, JobOutcome, LineResult, StackPart } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { isTargeted } from '../../model/run/purpose/selection.ts';
import { markStale } from '../apply/mark-stale.ts';
import { emptyResult } from '../values/job-outcomes.ts';
import { appliedNotes, earlierJobSteps } from './applied-notes.ts';
import { buildApplyCommand } from './approval.ts';
import { approvedChanges, savedPlanOf, stackChanges } from './changes/effects.ts';
import { refusalFor } from './job/cluster-refusal.ts';
import { stackLabel } from './job/job.ts';
import { missingOutputs, storeStackOutputs } from './job/outputs.ts';
import { failureProblem, listAddresses, lostProblem, wroteNothing } from './job/problem.ts';
import { blockedChanges, excludedResult, progressFields, stackDrift, stackNames, stackResult } from './job/result.ts';
import type { ToolRunStatus } from './job/run.ts';
import { keptDriftResult } from './other-lines-drift.ts';
import { interruptedEntry, withPreviousRevision } from './restore.ts';
import { recordCreation, relistState } from './state/accept-state.ts';
import {
  deletableAddresses,
  finalizedEntry,
  hadExistingResources,
  observedState,
  withReleasedInputs,
} from './state/entry.ts';
import { encryptInputs } from './state/inputs.ts';
import { rememberEdits, settleEdits, withPartsOfLedger } from './state/known-edits.ts';
import { recordJobEnd, recordNoWrites, type StackApplyContext } from './state/record.ts';
import { deletesExisting } from './state/state-problem.ts';
import { targetedEntry } from './state/targeting.ts';
import { afterLaterJob, hasCreates, withUnsaved } from './state/unsaved.ts';
import { createBaseline } from './when-changed.ts';

export async function finishApply(
  job: StackApplyContext,
  ran: Exclude<ToolRunStatus, { later: number }>,
  line: RunLine,
): Promise<JobOutcome> {
  const { ports, run, resolved } = job;
  const { record } = ran;
  if ('lost' in ran) {
    await (ran.lost === 'not-begun'
      ? recordNoWrites(job, record)
      : recordJobEnd(job, record, (entry) => interruptedEntry(job, entry)));
    const skipped = ran.lost === 'not-begun' && run.progress.stopping !== undefined;
    return {
      result: {
        ...emptyResult,
        status: skipped ? 'skipped' : 'failed',
        ...(skipped ? {} : { problem: lostProblem(ran) }),
        ...identityFields(job, true),
      },
    };
  }
  const { outcome } = ran;
  if (outcome.did === 'planned')
    throw new Error(`The tool job for line ${line.spec.id} returned a plan instead of applying`);
  const toolResult = await stackResult(ports, { run: run.id, line: line.spec.id }, resolved, outcome);
  return outcome.did === 'failed'
    ? recordFailure(await recordCreation(job, outcome), record, outcome, toolResult, ran)
    : recordSuccess(job, record, outcome, toolResult);
}

type Applied = Extract<ToolOutcome, { did: 'applied' }>;

async function recordSuccess(
  job: StackApplyContext,
  record: ToolRecord | undefined,
  outcome: Applied,
  toolResult: StackPart,
): Promise<JobOutcome> {
  const { ports, line, op, resolved, ledger } = job;
  const { key } = resolved.identity;
  const stored = storeStackOutputs(ports, op, line.spec, outcome.outputs);
  const made = createdAddresses(outcome.changes);
  const entry = stackEntryOf(ledger, resolved.identity);
  const found = entry !== undefined && hadExistingResources(ports, entry, outcome.resources, made);
  const plan = planOf(job);
  const missing = missingOutputs(stored);
  const baseline =
    record && !missing && outcome.differs.length === 0
      ? await createBaseline(job, resolved, record, outcome.outputs, stored)
      : undefined;
  const known = {
    ...(outcome.state ? { state: outcome.state } : {}),
    applied: { found, baseline, ...(plan === undefined ? {} : { plan }) },
  };
  const writes = hasWrites(outcome.changes);
  const after = {
    ...known,
    observed: outcome.observed && observedState(job, outcome.observed),
    values: outcome.observed?.values,
    imported: hasImports(outcome.changes),
  };
  const drift = outcome.plan ? stackDrift(line.spec, key, await withPartsOfLedger(job, outcome.plan)) : [];
  await relistState(job, outcome.observed);
  const facts = writes ? { ...after, by: job.run.id } : after;
  // mutation-point: selection.targeted-entry
  const isWhole = !isTargeted(job.run, line.spec.id);
  if (outcome.plan) await rememberEdits(job, resolved, outcome.plan);
  await settleEdits(job, resolved, outcome.changes);
  const later = {
    from: serialBefore(job, outcome.plan),
    createdNothing: !hasCreates(outcome.changes),
    completed: isWhole ? resolved.commit : undefined,
  };
  await recordJobEnd(job, record, (one) =>
    afterLaterJob(
      isWhole
        ? withPreviousRevision(job, finalizedEntry(ports, one, facts), outcome.plan)
        : targetedEntry(ports, one, { ...facts, made }),
      later,
    ),
  );
  const notes = appliedNotes(job, outcome, writes ? drift.filter(({ parts }) => !parts) : []);
  if (outcome.differs.length > 0)
    ports.log.error('the applied stack changes differ from the approved ones', {
      run: job.run.id,
      line: line.spec.id,
      differs: outcome.differs.length,
    });
  const result: LineResult = {
    status: missing ? 'failed' : writes ? 'applied' : 'unchanged',
    changes: stackChanges(key, outcome),
    ...stored.result,
    drift,
    ...(missing ? { problem: missing } : {}),
    ...(Object.keys(notes).length > 0 ? { notes } : {}),
    ...earlierJobSteps(job),
    names: stackNames(resolved, writes, true),
    ...stackPart({ ...toolResult.record, ...(outcome.plan ? { version: outcome.plan.version } : {}) }),
  };
  return { result, secret: stored.secret };
}

/** SHA-256 of the saved plan that the job applied, if any. */
const planOf = ({ line }: StackApplyContext): string | undefined =>
  line.spec.approved && savedPlanOf(line.spec.approved)?.sha256;

const serialBefore = ({ line, resolved }: StackApplyContext, plan: StackPlan | undefined): number | undefined =>
  (plan?.state ?? savedPlanOf(line.spec.approved ?? []) ?? resolved.given.observed)?.serial;

async function recordFailure(
  job: StackApplyContext,
  record: ToolRecord | undefined,
  failure: ToolFailure & Pick<ToolOutcome, 'observed'>,
  toolResult: StackPart,
  runner: RunnerReport,
): Promise<JobOutcome> {
  const { line, run, ports } = job;
  const { approved } = line.spec;
  if (approved && (failure.cause === 'state-moved' || failure.cause === 'not-approved')) {
    // Mark the run stale first, so that a retry after a crash sees that the round has ended.
    const response = await markStale(
      job,
      failure.cause === 'state-moved' ? 'state' : 'drift',
      staleMessage(line.spec.id),
    );
    await recordNoWrites(job, record);
    return response;
  }
  if (failure.cause === 'excluded') {
    // A destroy uses the recorded commit, and has to see the exclusion.
    await recordNoWrites(job, record, encryptInputs(ports, job.resolved));
    return excludedResult(job, job.resolved, failure, toolResult);
  }
  if (failure.cause === 'drift-kept') {
    if (failure.planned) await rememberEdits(job, job.resolved, failure.planned);
    await recordNoWrites(job, record);
    return keptDriftResult(job, failure, toolResult);
  }
  if (failure.cause === 'deletes-existing') {
    const addresses = unownedDeletions(
      stateLimits(job).deletable ?? [],
      failure.planned?.changes ?? [],
      ports.redactor.mask,
    );
    await recordNoWrites(job, record);
    const problem = deletesExisting(stackLabel(job.resolved.stack), listAddresses(addresses));
    return { result: { ...emptyResult, status: 'blocked', problem, ...identityFields(job, false), ...toolResult } };
  }
  const problem = failure.planned && refusalFor(job, job.resolved, failure.planned, failure.cause);
  if (problem && failure.planned) {
    await recordNoWrites(job, record);
    const shown = {
      ...blockedChanges(line.spec, job.resolved, failure.planned, problem),
      ...identityFields(job, false),
    };
    return { result: { ...emptyResult, status: 'blocked', problem, ...shown, ...toolResult } };
  }
  // Every planned create counts as ours, finished or not, because the resource did not exist before.
  const planned = failure.planned?.changes ?? approvedChanges(job.resolved.identity.key, approved ?? []);
  const imported = hasImports(planned.filter(({ address }) => !failure.notDone?.includes(address)));
  const known = {
    ...(failure.state ? { state: failure.state } : {}),
    values: failure.observed?.values,
    made: createdAddresses(planned),
    imported,
    fresh: wasEmpty(job, failure),
    by: run.id,
  };
  if (wroteNothing(failure, buildApplyCommand(job).do === 'plan-and-apply')) await recordNoWrites(job, record);
  else {
    const observed = failure.observed && observedState(job, failure.observed);
    await relistState(job, observed);
    if (failure.planned) await rememberEdits(job, job.resolved, failure.planned);
    const done = new Set(failure.done);
    await settleEdits(
      job,
      job.resolved,
      planned.filter(({ address }) => done.has(address)),
    );
    const later = { from: serialBefore(job, failure.planned), createdNothing: !hasCreates(planned) };
    const isUnsaved = hasUnsavedWrites(failure) && !later.createdNothing;
    const copy = failure.unsavedState === undefined ? undefined : line.spec.id;
    await recordJobEnd(job, record, (entry) => {
      const ended = finalizedEntry(ports, withReleasedInputs(entry, observed), { ...known, observed });
      const next = afterLaterJob(withPreviousRevision(job, ended, failure.planned), later);
      return isUnsaved ? withUnsaved(next, run.id, job.resolved.commit, copy) : next;
    });
  }
  const stopped =
    failure.cause === 'stopped' &&
    run.progress.stopping !== undefined &&
    // A change that is not done may have begun.
    [...(failure.done ?? []), ...(failure.notDone ?? [])].length === 0 &&
    failure.unsavedState === undefined;
  if (stopped) return { result: { ...emptyResult, status: 'skipped', ...identityFields(job, true), ...toolResult } };
  ports.log.warn('stack apply failed', { run: run.id, line: line.spec.id, cause: failure.cause });
  return {
    result: {
      ...emptyResult,
      status: 'failed',
      problem: failureProblem(failure, runner, line),
      ...progressFields(failure, planned, line),
      ...identityFields(job, true),
      ...toolResult,
    },
  };
}

/** Whether an interrupted apply started with no state. Only a plan that names its state reveals this. */
function wasEmpty(
  { resolved, line: { spec } }: StackApplyContext,
  { cause, planned, done = [] }: ToolFailure,
): boolean {
  if (!stackTool(resolved.stack.tool).plansNameState || (cause !== 'apply-failed' && done.length === 0)) return false;
  if (planned) return planned.state === undefined;
  const saved = spec.approved && savedPlanOf(spec.approved);
  return saved !== undefined && saved.lineage === undefined;
}

export const staleMessage = (line: string): string =>
  `The changes to line ${line} no longer match what was approved, so they were not applied.`;

/** Names the stack in every result, for conflict detection and so that its entry is kept whatever the outcome. */
export const identityFields = (
  { resolved }: StackApplyContext,
  writes: boolean,
): Pick<CommonResult, 'names'> & StackPart => ({
  names: stackNames(resolved, writes, true),
  ...stackPart({ key: resolved.identity.key }),
});

export function stateLimits({ ledger, resolved }: StackApplyContext): StateLimits {
  const entry = stackEntryOf(ledger, resolved.identity);
  const { observed, unverified, takesOver } = entry?.record ?? {};
  const deletable = deletableAddresses(entry);
  return {
    ...(observed && !unverified && { expects: stateId(observed) }),
    ...(deletable && { deletable }),
    ...(takesOver && { takesOver }),
  };
}
