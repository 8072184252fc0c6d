import { readStateReport, sendAnswer } from '../../iac/jobs/state-report.ts';
import { stackTool } from '../../iac/stack-tools.ts';
import type { StateFacts } from '../../model/iac/state-facts.ts';
import { isJobOpen, type ToolRecord } from '../../model/iac/tool-record.ts';
import { isStackEntry, stackEntryOf } from '../../model/kinds/stack.ts';
import type { StackBaseline, StackEntry, StackRecord } from '../../model/ledger/stack-entry.ts';
import type { StackOp } from '../../model/op/kinds.ts';
import { asKind } from '../../model/op/line-kind.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { isTargeted } from '../../model/run/purpose/selection.ts';
import { notSavedNote } from '../../model/run/report.ts';
import { encryptionKeyIdOf } from '../../secrets/encryption.ts';
import { recordWaitEnded } from '../../store/approvals/stale-plans.ts';
import { takeClaim } from '../../store/lease/claim.ts';
import { saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { inheritEntry } from '../apply/inherit.ts';
import { markStale } from '../apply/mark-stale.ts';
import { idleLines } from '../apply/record-uses.ts';
import { blockedBy, emptyResult, planStale } from '../values/job-outcomes.ts';
import { secretInIdentity } from '../values/secret-in-identity.ts';
import { buildApplyCommand, isApplied, isApproved, isSavedPlanAvailable } from './approval.ts';
import { savedPlanOf } from './changes/effects.ts';
import { finishApply, identityFields, staleMessage, stateLimits } from './finish-apply.ts';
import {
  checkStackRunnable,
  lastSeenOf,
  requireToolPorts,
  stackLabel,
  stackOwnedByOther,
  stackRequest,
} from './job/job.ts';
import { waitBeforeApply } from './job/memory-wait.ts';
import { wantedOutputs } from './job/outputs.ts';
import { judgedRecord, runUnderLease, stateToJudge, withholdInput } from './job/run.ts';
import { keepsDriftOf } from './other-lines-drift.ts';
import { planStack, readStackOwnership, resolveStack } from './plan.ts';
import { acceptState, assumeRecordedState, relistState } from './state/accept-state.ts';
import { begunEntry, observedState, withEarlierJob } from './state/entry.ts';
import { encryptFormerSecrets } from './state/former-secrets.ts';
import { encryptInputs, hasInputs } from './state/inputs.ts';
import { isRecordedState, isSettled } from './state/judge-state.ts';
import { withEditsLeft } from './state/known-edits.ts';
import { lastApplyOf, recordNoWrites, type StackApplyContext, saveEntry } from './state/record.ts';
import { relyingScopes, stackInUse } from './state/relying-scopes.ts';
import { isAppliedUpstream, isPlannedBeforeUpstream } from './upstream.ts';
import { isWatched, skipIfUnchanged, withKeylessPart } from './when-changed.ts';

/**
 * Applies one stack line. The tool job outlives this function, so each invocation resumes from stored state (P9): claim the stack, mark its
 * entry as begun, record and start the job, poll it, then update the entry and close the job record in one write.
 */
export async function applyStack(
  base: Omit<StackApplyContext, 'resolved'>,
  stackOp: StackOp,
  begun: boolean,
): Promise<JobOutcome> {
  const job: StackApplyContext = { ...base, resolved: await resolveStack(base, stackOp) };
  return withEditsLeft(job, job.resolved, await (begun ? pollApply(job) : startApply(job)));
}

/** Checks the approval and claims the stack before the tool may write. */
async function startApply(job: StackApplyContext): Promise<JobOutcome> {
  const { ports, run, line, scope, op, resolved, guard } = job;
  const { identity } = resolved;
  const problem = secretInIdentity(ports, 'The name of a stack', [identity.key]) ?? checkStackRunnable(job, resolved);
  if (problem) return blockedBy(problem);
  const { approved } = line.spec;
  if (approved && approved.length > 0 && !isApproved(resolved, approved)) return waitEnded(job);
  if (approved && !isApplied(job, approved) && (await isPlannedBeforeUpstream(job)))
    return markStale(job, 'drift', staleMessage(line.spec.id));
  if (approved?.length === 0 && isAppliedUpstream(job, stackEntryOf(job.ledger, identity))) return outputsOnly(job);
  const isDone = approved !== undefined && (approved.length === 0 || isApplied(job, approved));
  const skipped = approved && !isDone ? undefined : await skipIfUnchanged(job, resolved);
  if (skipped) return recordRelease(job, (baseline) => withKeylessPart(job, resolved, baseline)).then(() => skipped);
  const hasDependents = line.spec.dependants.length > 0;
  if (isDone && !hasDependents && isRecorded(job)) {
    await recordRelease(job);
    const { notSaved } = resolved.given;
    const noted = notSaved === undefined ? {} : { notes: { [notSavedNote]: notSaved } };
    return { result: { ...emptyResult, status: 'unchanged', ...noted, ...identityFields(job, false) } };
  }
  if (approved && !isDone && savedPlanOf(approved) && !(await isSavedPlanAvailable(job)))
    return markStale(job, 'state', `The saved plan for line ${line.spec.id} is no longer available.`);

  const wait = await waitBeforeApply(job, line);
  if (wait) return wait;

  const known = await readStackOwnership(job, identity);
  const owned = known.inherited ? { ...job, ledger: await inheritEntry(job, identity, known.inherited) } : job;
  guard.beforeWrite(ports.timing.storeTimeout);
  const claim = await takeClaim(ports, identity, scope, line.spec.id, idleLines(job));
  if (!claim.ours) {
    const owner = known.owner.by === 'other' ? known.owner : claim.owner;
    const problem = stackOwnedByOther(op, resolved.stack, identity, owner, { scope, line: line.spec.id });
    return blockedBy(problem);
  }
  const users = run.settings.gated ? undefined : await relyingScopes(ports.table, run, claim);
  if (users) return blockedBy(stackInUse(stackLabel(resolved.stack), users));
  const before =
    known.entry && isStackEntry(known.entry) ? withEarlierJob(ports, known.entry, owned.ledger) : undefined;
  const entry = begunEntry(owned, resolved, before, isSettled(owned.ledger, before));
  guard.beforeWrite(ports.timing.storeTimeout);
  const begun = { ...owned, ledger: await saveEntry(owned, entry) };
  const found = resolved.given.observed;
  return found ? applyIfAccepted(begun, found, undefined) : pollApply(await assumeRecordedState(begun));
}

/** @param record of the job that found the state and stopped. Undefined if the plan job found it. */
async function applyIfAccepted(
  base: StackApplyContext,
  found: StateFacts,
  record: ToolRecord | undefined,
): Promise<JobOutcome> {
  const { job, problem } = await acceptState(base, found);
  const { ports, scope, lease, run, ledger, guard } = job;
  if (problem || run.progress.stopping) {
    await recordNoWrites(job, record);
    return {
      result: {
        ...emptyResult,
        ...(problem ? { status: 'blocked', problem } : { status: 'skipped' }),
        ...identityFields(job, false),
      },
    };
  }
  if (!record) return pollApply(job);
  guard.beforeWrite(ports.timing.storeTimeout);
  return pollApply({
    ...job,
    ledger: await saveLedgerLine(ports, scope, lease, run.id, ledger, {
      external: judgedRecord(record, ports.clock.now()),
    }),
  });
}

/**
 * An unchanged stack still gets a job if its entry is missing, is an orphan, has another state, or lacks a current baseline for `when_changed`.
 * That job plans again and only reads: a plan without changes is not applied, and one with changes was not approved.
 */
function isRecorded({ ledger, resolved, run }: StackApplyContext): boolean {
  const entry = stackEntryOf(ledger, resolved.identity);
  const found = resolved.given.observed;
  // The plan of an excluded stack reads no state. Its job runs again, so that the release reports the exclusion too.
  if (!found && stackTool(resolved.stack.tool).canExclude) return false;
  if (found && !(isSettled(ledger, entry) && isRecordedState(entry, found))) return false;
  return entry !== undefined && !entry.orphan && (!isWatched(resolved) || ledger.external?.run === run.id);
}

/** The stack was approved as pending. The next round plans it. */
async function waitEnded({ ports, run, line: { spec } }: StackApplyContext): Promise<JobOutcome> {
  await recordWaitEnded(ports, run, spec.id);
  return planStale(`Line ${spec.id} can be planned now that its dependencies are applied.`);
}

/** Reads the outputs of a stack that an earlier round applied. */
async function outputsOnly(job: StackApplyContext): Promise<JobOutcome> {
  const response = await planStack(job, asKind('stack', job.op).stack);
  if ('later' in response) return response;
  const { status, problem } = response.result;
  if (problem) return { result: { ...response.result, status: 'failed' } };
  return status === 'unchanged' || status === 'skipped'
    ? response
    : markStale(job, 'drift', staleMessage(job.line.spec.id));
}

/** Starts or polls the tool job, and records its outcome once it ends. */
async function pollApply(job: StackApplyContext): Promise<JobOutcome> {
  const { line, resolved } = job;
  const limits = stateLimits(job);
  const asks = limits.expects === undefined && ({ asks: true } as const);
  try {
    const ran = await runUnderLease(
      job,
      job,
      stackRequest(job, resolved, {
        ...buildApplyCommand(job),
        ...wantedOutputs(job.op, line.spec),
        ...limits,
        ...keepsDriftOf(job),
        ...lastSeenOf(job.ledger, resolved.identity),
        ...lastApplyOf(job, resolved),
        ...asks,
      }),
    );
    if ('later' in ran) {
      if (asks) await answerJob(job);
      return ran;
    }
    const found = stateToJudge(ran);
    if (!found) return await finishApply(job, ran, line);
    // An attempt that refused the state and then crashed has already reverted the entry.
    return await (stackEntryOf(job.ledger, resolved.identity)?.record.begun
      ? applyIfAccepted(job, found, ran.record)
      : startApply(job));
  } catch (error) {
    const { problem } = await withholdInput(job.ports, job.ledger.external, error);
    await recordNoWrites(job, job.ledger.external);
    return { result: { ...emptyResult, status: 'failed', problem, ...identityFields(job, true) } };
  }
}

/**
 * Judges the state that the line's running job has asked about, and lets the job go on if it is accepted. The ledger is written first. If the
 * state is refused or the answer is lost, the job ends without writing, and its outcome is judged in the same way.
 */
async function answerJob(job: StackApplyContext): Promise<void> {
  const { ports, run, line, ledger } = job;
  const record = ledger.external;
  // An earlier run's job, which this line is waiting to stop, gets no answer.
  if (!isJobOpen(record) || record.run !== run.id || record.round !== line.round) return;
  const { objects } = requireToolPorts(ports);
  const found = await readStateReport(objects, record);
  if (!found) return;
  const judged = run.progress.stopping ? undefined : await acceptState(job, found);
  // mutation-point: stack.answer-only-accepted
  await sendAnswer(objects, record, judged && !judged.problem ? stateLimits(judged.job) : {});
}

/**
 * Records a release that runs no tool, because a destroy has to see its commit and variables: `prevent_destroy` plans no change. Repeating a
 * release writes nothing, so that it does not make other approvals stale.
 */
async function recordRelease(
  job: StackApplyContext,
  renew = async (baseline: StackBaseline) => baseline,
): Promise<void> {
  const { ports, resolved, guard } = job;
  const entry = stackEntryOf(job.ledger, resolved.identity) as StackEntry;
  if (isTargeted(job.run, job.line.spec.id) || isReleased(job, entry)) return;
  const { version: _version, before: _before, secrets: _secrets, baseline, ...stack } = entry.record;
  const found = resolved.given.observed;
  const next: StackRecord = {
    ...stack,
    ...encryptInputs(ports, resolved),
    ...encryptFormerSecrets(job, resolved),
    ...(found && { observed: observedState(job, found) }),
    ...(found?.values && { values: found.values }),
    ...(baseline && { baseline: { commit: stack.commit, ...(await renew(baseline)) } }),
  };
  await relistState(job, found);
  guard.beforeWrite(ports.timing.storeTimeout);
  await saveEntry(job, { ...entry, record: next });
}

const isReleased = ({ ports, resolved }: StackApplyContext, entry: StackEntry): boolean =>
  encryptionKeyIdOf(entry.record.sealed) === ports.keys.sealing.id && hasInputs(ports, entry, resolved);
