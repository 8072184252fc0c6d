/** Removes a line's stacks: destroys each one, or drops it from the ledger and says why. */

import { ownAdviceOf, type Problem, withAdvice } from '../../errors/error.ts';
import type { RunnerReport } from '../../iac/jobs/runner-limits.ts';
import { unwrapObjectKey } from '../../iac/jobs/stored-object.ts';
import { unownedAddresses } from '../../iac/values/compare-changes.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { type StateFacts, stateId } from '../../model/iac/state-facts.ts';
import { isJobOpen, type ToolRecord } from '../../model/iac/tool-record.ts';
import type { ToolFailure, ToolOutcome } from '../../model/iac/tool-work.ts';
import { isStackEntry, stackEntriesIn } from '../../model/kinds/stack.ts';
import type { Entry, LedgerLine, UndoOutcome } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import { knownState, type ObservedState, type StackEntry } from '../../model/ledger/stack-entry.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { recordStale } from '../../store/approvals/stale-plans.ts';
import { type Claim, dropClaim, readClaim } from '../../store/lease/claim.ts';
import { noteDeleted, type StateHolder, stateKeys, unlistStack } from '../../store/lease/state-index.ts';
import { readLedgerLine, saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { updateKnownEdits } from '../../store/scans/known-edits.ts';
import { type LedgerContext, moreWarnings, previousUndoOutcome } from '../apply/intents.ts';
import { newestFirst } from '../remove/removal-effects.ts';
import { emptyResult, planStale } from '../values/job-outcomes.ts';
import type { RunSecrets } from '../values/run-secrets.ts';
import { approvedChanges, savedPlanOf } from './changes/effects.ts';
import { recordedRevision, withCurrentCredential } from './job/cluster.ts';
import { keptTexts } from './job/cluster-notes.ts';
import { checkStackRunnable, type ResolvedStack, type StackCommand, stackRequest, stackSpecOf } from './job/job.ts';
import { failureProblem, lostProblem, wroteNothing } from './job/problem.ts';
import { exclusionText, keepJobOutput, progressFields, stackResult, storeToolOutput } from './job/result.ts';
import { judgedRecord, runUnderLease, stateToJudge, type ToolRunStatus } from './job/run.ts';
import { destroyableAddresses, finalizedEntry, stackOfEntry, unsure, withEarlierJob } from './state/entry.ts';
import { withFormerSecrets } from './state/former-secrets.ts';
import { stateSequence } from './state/judge-state.ts';
import {
  deletedWorkspaceText,
  findHeir,
  heirText,
  judgeDestroy,
  lossOf,
  lossText,
  wasThereBefore,
} from './state/keep-state.ts';
import { closedRecord } from './state/record.ts';
import { relyingScopes } from './state/relying-scopes.ts';
import { forgetStep } from './state/state-problem.ts';
import { afterLaterJob, awaitsPush, unsavedText } from './state/unsaved.ts';

export interface StackUndoContext extends LedgerContext {
  readonly line: RunLine;
  readonly secrets: RunSecrets;
}

/** Notes for stacks that a rollback leaves applied. The tools cannot roll back, and a destroy would also delete resources from earlier runs. */
export const keptStacks = (ledger: LedgerLine, only: (entry: Entry) => boolean): string[] =>
  stackEntriesIn(ledger)
    .filter(only)
    .map(({ label, record }) =>
      record.root.name === undefined
        ? `${label} (stacks are not rolled back; applied changes remain)`
        : `${label} (a first revision is not uninstalled; it remains for the next run)`,
    );

/**
 * Destroys a line's stacks in tool jobs, newest first. An adopted stack, or one whose claim belongs elsewhere, is only dropped from the ledger
 * (P4). A stack that was never applied successfully is destroyed only if a fresh plan touches nothing but resources known to be ours.
 * One write removes the entry, stores the outcome and closes the job record. The claim is released last.
 * @returns the ledger line once all selected stacks are gone; otherwise the job's result.
 */
export async function undoStacks(
  base: StackUndoContext,
  only: (entry: Entry) => boolean,
): Promise<{ readonly ledger: LedgerLine } | JobOutcome> {
  let { ledger } = base;
  for (const entry of newestFirst(ledger, only).filter(isStackEntry)) {
    const done = await undoStack({ ...base, ledger }, entry, only);
    if (!('ledger' in done)) return done;
    ledger = done.ledger;
  }
  return { ledger };
}

type Undone = { readonly ledger: LedgerLine } | JobOutcome;

async function undoStack(
  job: StackUndoContext,
  entry: StackEntry,
  isRemoved: (entry: Entry) => boolean,
): Promise<Undone> {
  const claim = await readClaim(job.ports, entry);
  if (claim?.scope !== job.scope || claim.line !== job.ledger.line)
    return { ledger: await removeEntry(job, entry, previousUndoOutcome(job)) };
  const keep = (why: string, record?: ToolRecord, by = job) =>
    release(by, entry, claim, { kept: [`${entry.label} (${why})`] }, record);
  // A running job is followed to its end.
  const isRunning = isJobOpen(job.ledger.external) && job.ledger.external.run === job.run.id;
  const users = isRunning ? undefined : await relyingScopes(job.ports.table, job.run, claim);
  if (users) return keep(`still used by ${users}`);
  const heir = isRunning ? undefined : await findHeir(job, entry, isRemoved);
  if (heir) return keep(heirText(job, heir), undefined, await transferOwnership(job, entry, heir));
  const known = withEarlierJob(job.ports, entry, job.ledger);
  if (known.createdBy === 'adopted') return keep(wasThereBefore);
  const only = destroyableAddresses(known);
  const resolved = resolveFromEntry(job, entry);
  const problem = whyNotRemovable(job, resolved, entry);
  if (problem) return { result: { ...emptyResult, status: 'destroy_failed', problem } };
  // No state has this id, so the job reports the one that it finds.
  const expected = awaitsPush(known)
    ? { expects: 'unsaved' }
    : entry.record.observed && { expects: stateId(entry.record.observed) };
  const ran = await runUnderLease(
    job,
    job,
    stackRequest(job, resolved, {
      ...buildDestroyCommand(job, resolved, only),
      ...expected,
      ...definedFields({ deletesStack: entry.record.created }),
    }),
  );
  if ('later' in ran) return ran;
  const found = stateToJudge(ran);
  if (found && ran.record) {
    const verdict = await judgeDestroy(job, known, found);
    if (verdict === undefined) return destroyAccepted(job, known, found, ran.record, isRemoved);
    if ('kept' in verdict) return keep(verdict.kept, ran.record);
    await endRecord(job, ran.record, undefined);
    return { result: { ...emptyResult, status: 'destroy_failed', problem: verdict } };
  }
  if ('outcome' in ran && ran.outcome.did === 'failed' && ran.outcome.cause === 'excluded')
    return keep(exclusionText(ran.outcome), ran.record);
  if (only && 'outcome' in ran && hasForeignResources(job, only, ran.outcome)) return keep(unknownOrigin, ran.record);
  if (!('outcome' in ran) || ran.outcome.did !== 'applied') return recordFailedDestroy(job, entry, resolved, ran);
  const { ports, run, line } = job;
  const { toolOutput } = ran.outcome;
  if (toolOutput)
    await keepJobOutput(ports, line, await storeToolOutput(ports, { run: run.id, line: line.spec.id }, toolOutput));
  const leftovers = (ran.outcome.warnings ?? [])
    .filter(({ code }) => code === 'WORKSPACE_KEPT')
    .map(({ message }) => job.ports.redactor.mask(message));
  const kept = [...leftovers, ...keptTexts(ran.outcome.kept)];
  const lost = ran.outcome.changes.length === 0 ? entry.record.observed?.lost : undefined;
  const unsaved = unsavedText(known);
  const text = lost ? lossText(entry) : (unsaved ?? entry.label);
  const isLeft = !lost && unsaved !== undefined && ran.outcome.changes.length === 0;
  const outcome = isLeft ? { kept: [...kept, text] } : { kept, destroyed: [text] };
  if (resolved.stack.root.stack !== undefined) await noteDeleted(job.ports, knownState(entry.record), job.scope, entry);
  const noticed = (ran.outcome.warnings ?? []).flatMap(({ code, message }) => (code === 'TOOL_WARNING' ? message : []));
  const gone = lost === 'missing' ? [deletedWorkspaceText(entry)] : [];
  const warnings = [...noticed, ...gone].map((message) => `Line ${line.spec.id}: ${ports.redactor.mask(message)}`);
  return release(job, entry, claim, { ...outcome, warnings }, ran.record);
}

/** Records the state and closes the job that found it in one write, then starts over: another line may declare the state that it led to. */
async function destroyAccepted(
  job: StackUndoContext,
  entry: StackEntry,
  found: StateFacts,
  record: ToolRecord,
  isRemoved: (entry: Entry) => boolean,
): Promise<Undone> {
  const { ports, scope, lease, run, ledger, guard } = job;
  const observed = { ...unreleasedState(job, entry, found), ...lossOf(entry, found) };
  const accepted = { ...entry, record: { ...entry.record, observed } };
  const next = afterLaterJob(accepted, { from: found.serial, createdNothing: true });
  const entries = ledger.entries.map((one) => (identityHash(one) === identityHash(entry) ? next : one));
  guard.beforeWrite(ports.timing.storeTimeout);
  const saved = await saveLedgerLine(ports, scope, lease, run.id, ledger, {
    entries,
    external: judgedRecord(record, ports.clock.now()),
    left: null,
  });
  return undoStack({ ...job, ledger: saved }, next, isRemoved);
}

/** A destroy is no release, so the entry keeps its rank among those with this state. */
const unreleasedState = (
  { run }: StackUndoContext,
  entry: StackEntry,
  { deleted: _deleted, ...found }: StateFacts,
): ObservedState => ({
  ...found,
  sequence: stateSequence(entry),
  scope: entry.record.observed?.scope ?? run.scope,
});

async function release(
  job: StackUndoContext,
  entry: StackEntry,
  claim: Claim,
  more: Partial<UndoOutcome>,
  record?: ToolRecord,
): Promise<Undone> {
  const earlier = previousUndoOutcome(job);
  const outcome = {
    ...earlier,
    kept: [...earlier.kept, ...(more.kept ?? [])],
    destroyed: [...earlier.destroyed, ...(more.destroyed ?? [])],
    ...moreWarnings(earlier, more.warnings),
  };
  await updateKnownEdits(job.ports, { scope: job.scope, stack: entry.key }, () => []);
  const ledger = await removeEntry(job, entry, outcome, record);
  await unlistStack(job.ports, stateKeys(knownState(entry.record), job.scope), entry);
  await dropClaim(job.ports, entry, claim);
  return { ledger };
}

/**
 * Earlier versions recorded a moved root as adopted. Marks it as created by Lockkeeper before the old entry is dropped, so that its resources
 * can still be destroyed.
 */
async function transferOwnership(
  job: StackUndoContext,
  entry: StackEntry,
  heir: StateHolder,
): Promise<StackUndoContext> {
  const { ports, scope, lease, run, ledger, guard } = job;
  const isOurs = entry.createdBy === 'lockkeeper' && destroyableAddresses(entry) === undefined;
  const isMove = heir.entry.record.state?.lineage === entry.record.state?.lineage && !heir.entry.record.succeeds;
  if (!isOurs || !isMove || heir.scope !== scope || heir.entry.createdBy === 'lockkeeper') return job;
  const line = await readLedgerLine(ports.table, scope, heir.line);
  if (!line) return job;
  guard.beforeWrite(ports.timing.storeTimeout);
  const entries = line.entries.map((one) =>
    one.sequence === heir.entry.sequence ? { ...one, createdBy: 'lockkeeper' as const } : one,
  );
  const saved = await saveLedgerLine(ports, scope, lease, run.id, line, { entries });
  return heir.line === ledger.line ? { ...job, ledger: saved } : job;
}

export const unknownOrigin = 'was never fully applied, and has resources that Lockkeeper may not have created';

/** Whether the job refused to destroy because its plan included resources not known to be ours. */
const hasForeignResources = ({ ports }: StackUndoContext, only: readonly string[], outcome: ToolOutcome): boolean =>
  outcome.did === 'failed' &&
  outcome.cause === 'not-approved' &&
  unownedAddresses(only, outcome.planned?.changes ?? [], ports.redactor.mask).length > 0;

/** Uses only the entry and the policy, because the plan file may be gone. */
export function resolveFromEntry(
  { ports, run, line, secrets }: Pick<StackUndoContext, 'ports' | 'run' | 'line' | 'secrets'>,
  entry: StackEntry,
): ResolvedStack {
  const { commit, ...stack } = withCurrentCredential(stackOfEntry(ports, entry), secrets);
  const { adapter, account, key } = entry;
  return withFormerSecrets(
    { ports, run },
    {
      stack,
      identity: { adapter, account, key },
      given: stackSpecOf(line.spec),
      commit,
      masks: [],
      ...recordedRevision(entry),
    },
    [entry],
  );
}

/** Applies the approved destroy plan, if there is one. If the approval has no changes for this stack, nothing is deleted. */
function buildDestroyCommand(
  { ports, line }: StackUndoContext,
  { identity, given: stack }: ResolvedStack,
  only: readonly string[] | undefined,
): StackCommand {
  const { approved } = line.spec;
  const destroy = { lock: true, drift: false, destroys: true } as const;
  const owned = only ? { only } : {};
  if (!approved) return { do: 'plan-and-apply', ...destroy, ...owned };
  const own = approved.filter((effect) => belongsToStack(identity, effect));
  const changes = approvedChanges(identity.key, own);
  const saved = savedPlanOf(own);
  if (!saved || !stack.saved) return { do: 'plan-and-apply', ...destroy, ...owned, approved: { changes } };
  const { sha256, lineage, serial } = saved;
  const state = lineage === undefined || serial === undefined ? {} : { state: { lineage, serial } };
  return {
    do: 'apply',
    ...destroy,
    approved: { plan: { ...unwrapObjectKey(ports.keys, stack.saved), sha256 }, ...state, changes },
  };
}

function belongsToStack({ adapter, account, key }: Identity, { address }: Effect): boolean {
  const [of, at, name] = JSON.parse(address) as [string, unknown, string];
  return (
    of === adapter &&
    JSON.stringify(at) === JSON.stringify(Object.entries(account).sort()) &&
    (name === key || name.startsWith(`${key}/`))
  );
}

async function recordFailedDestroy(
  job: StackUndoContext,
  entry: StackEntry,
  resolved: ResolvedStack,
  ran: Exclude<ToolRunStatus, { later: number }>,
): Promise<JobOutcome> {
  const { ports, run, line } = job;
  if ('lost' in ran) {
    const stack = entry.record;
    await endRecord(
      job,
      ran.record,
      ran.lost === 'not-begun' ? undefined : { ...entry, record: { ...stack, ...unsure(stack, 'deleting') } },
    );
    const skipped = ran.lost === 'not-begun' && run.progress.stopping !== undefined;
    return {
      result: skipped
        ? { ...emptyResult, status: 'skipped' }
        : { ...emptyResult, status: 'destroy_failed', problem: lostProblem(ran) },
    };
  }
  if (ran.outcome.did !== 'failed')
    throw new Error(`The tool job for line ${line.spec.id} returned a plan instead of destroying`);
  const failure = ran.outcome;
  if (line.spec.approved && (failure.cause === 'state-moved' || failure.cause === 'not-approved')) {
    await recordStale(ports, run, line.spec.id, failure.cause === 'state-moved' ? 'state' : 'drift');
    await endRecord(job, ran.record, undefined);
    return planStale(
      `The removal of line ${line.spec.id} no longer matches what was approved, so the stack was not destroyed.`,
    );
  }
  const observed = ran.outcome.observed && unreleasedState(job, entry, ran.outcome.observed);
  const isUntouched = wroteNothing(failure, false) || (!failure.state && !observed);
  await endRecord(
    job,
    ran.record,
    isUntouched
      ? undefined
      : finalizedEntry(ports, entry, { ...(failure.state && { state: failure.state }), observed }),
  );
  const toolResult = await stackResult(ports, { run: run.id, line: line.spec.id }, resolved, ran.outcome);
  const problem = destroyProblem(job, entry, failure, ran);
  return {
    result: {
      ...emptyResult,
      status: 'destroy_failed',
      problem,
      ...progressFields(failure, [], line),
      ...toolResult,
    },
  };
}

export function whyNotRemovable(
  job: Parameters<typeof checkStackRunnable>[0] & Pick<StackUndoContext, 'line'>,
  resolved: ResolvedStack,
  entry: StackEntry,
): Problem | undefined {
  const problem = checkStackRunnable(job, resolved);
  if (problem?.code !== 'SOURCE_UNUSABLE' || traitsOf(job.run).retires) return problem;
  return withAdvice(problem, ...ownAdviceOf(problem), {
    ...forgetStep(job.line.spec.id, job.run, entry),
    to: 'finish without the files',
    first: 'delete the stack’s resources yourself',
  });
}

/** The files of a destroy are those of the last release, so editing them is not enough. */
export function destroyProblem(
  { run, line }: Pick<StackUndoContext, 'run' | 'line'>,
  entry: StackEntry,
  failure: ToolFailure & Pick<ToolOutcome, 'observed'>,
  runner: RunnerReport,
): Problem {
  const problem = failureProblem(failure, runner, line);
  const forget = forgetStep(line.spec.id, run, entry);
  // A line that does not create its stack fails like this once the stack is removed.
  if (!failure.observed && (failure.cause === 'init-failed' || failure.cause === 'plan-failed'))
    return withAdvice(problem, ...ownAdviceOf(problem), {
      ...forget,
      when: 'If the state is gone for good',
      first: 'delete the resources that remain yourself',
    });
  if (failure.cause !== 'source-unusable') return problem;
  return withAdvice(problem, 'A destroy uses the last released commit.', {
    ...forget,
    to: 'leave the stack in place instead',
  });
}

async function removeEntry(
  { ports, scope, lease, run, ledger, guard }: StackUndoContext,
  entry: StackEntry,
  outcome: UndoOutcome,
  record?: ToolRecord,
): Promise<LedgerLine> {
  // A completed destroy is recorded even when the deadline is near.
  if (!record) guard.beforeWrite(ports.timing.storeTimeout);
  const wanted = identityHash(entry);
  const entries = ledger.entries.filter((one) => identityHash(one) !== wanted);
  return saveLedgerLine(ports, scope, lease, run.id, ledger, {
    entries,
    undoOutcome: { ...outcome, run: run.id },
    ...closedRecord(ports, record),
  });
}

async function endRecord(
  { ports, scope, lease, run, ledger }: StackUndoContext,
  record: ToolRecord | undefined,
  entry: StackEntry | undefined,
): Promise<void> {
  const ended = closedRecord(ports, record);
  if (!ended.external && !entry) return;
  const wanted = entry && identityHash(entry);
  const entries = entry ? { entries: ledger.entries.map((one) => (identityHash(one) === wanted ? entry : one)) } : {};
  await saveLedgerLine(ports, scope, lease, run.id, ledger, { ...ended, ...entries });
}
