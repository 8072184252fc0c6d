import { savedPlansPrefix, storeEncryptedObject, unwrapObjectKey } from '../../iac/jobs/stored-object.ts';
import { unownedAddresses } from '../../iac/values/compare-changes.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { isJobOpen, type ToolRecord } from '../../model/iac/tool-record.ts';
import type { ToolFailure, ToolOutcome } from '../../model/iac/tool-work.ts';
import type { Entry, LedgerLine, UndoOutcome } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import type { JobOutcome, LineResult, RunLine } from '../../model/run/run-line.ts';
import { recordStale } from '../../store/approvals/stale-plans.ts';
import { dropClaim, readClaim } from '../../store/lease/claim.ts';
import { readLedger, saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { LedgerContext } from '../apply/intents.ts';
import type { Removal } from '../remove/removal.ts';
import { newestFirst } from '../remove/removal-effects.ts';
import { previousUndoOutcome } from '../remove/undo-line.ts';
import { emptyResult, planStale } from '../values/job-outcomes.ts';
import type { RunSecrets } from '../values/run-secrets.ts';
import { secretInIdentity } from '../values/secret-in-identity.ts';
import { approvedChanges, savedPlanOf, stackChanges, stackEffects } from './effects.ts';
import { destroyableAddresses, finalizedEntry, stackOfEntry, withEarlierJob } from './entry.ts';
import { checkStackRunnable, type ResolvedStack, requireToolPorts, type StackCommand, stackRequest, stackSpecOf } from './job.ts';
import { failureProblem, lostProblem, partialApplyNotes } from './problem.ts';
import { stackResult } from './result.ts';
import { runForPlan, runUnderLease, type ToolRunStatus } from './run.ts';

export interface StackUndoContext extends LedgerContext {
  readonly line: RunLine;
  readonly secrets: RunSecrets;
}

export const isStackEntry = ({ stack }: Entry): boolean => stack !== undefined;

/** Notes for stacks that a rollback leaves applied. The tools cannot roll back, and a destroy would also delete resources from earlier runs. */
export const keptStacks = ({ entries }: LedgerLine, only: (entry: Entry) => boolean): string[] =>
  entries.filter((entry) => isStackEntry(entry) && only(entry)).map(({ label }) => `${label} (stacks are not rolled back; applied changes remain)`);

/**
 * Destroys a line's stacks in tool jobs, newest first. An adopted stack, or one whose claim belongs elsewhere, is only dropped from the ledger
 * (P4). A stack that was never applied successfully is destroyed only if a fresh plan touches nothing but resources known to be ours.
 * One write removes the entry, stores the outcome and closes the job record. The claim is released last.
 * @returns the ledger line once all selected stacks are gone; otherwise the job's result.
 */
export async function undoStacks(base: StackUndoContext, only: (entry: Entry) => boolean): Promise<{ readonly ledger: LedgerLine } | JobOutcome> {
  let { ledger } = base;
  for (const entry of newestFirst(ledger, (one) => isStackEntry(one) && only(one))) {
    const done = await undoStack({ ...base, ledger }, entry);
    if (!('ledger' in done)) return done;
    ledger = done.ledger;
  }
  return { ledger };
}

async function undoStack(job: StackUndoContext, entry: Entry): Promise<{ readonly ledger: LedgerLine } | JobOutcome> {
  const claim = await readClaim(job.ports, entry);
  const isOurs = claim?.scope === job.scope && claim.line === job.ledger.line;
  const told = previousUndoOutcome(job);
  if (!isOurs) return { ledger: await removeEntry(job, entry, told) };
  const release = async (why: string, record?: ToolRecord, by = job) => {
    const ledger = await removeEntry(by, entry, { ...told, kept: [...told.kept, `${entry.label} (${why})`] }, record);
    await dropClaim(job.ports, entry, claim);
    return { ledger };
  };
  const successor = await findSuccessor(job, entry);
  if (successor) return release(sameState(successor), undefined, await transferOwnership(job, entry, successor));
  if (entry.createdBy === 'adopted') return release(wasThereBefore);
  const only = destroyableAddresses(withEarlierJob(job.ports, entry, job.ledger.left));
  const resolved = resolveFromEntry(job, entry);
  const problem = checkStackRunnable(job, resolved);
  if (problem) return { result: { ...emptyResult, status: 'destroy_failed', problem } };
  const ran = await runUnderLease(job, job, stackRequest(job, resolved, buildDestroyCommand(job, resolved, only)));
  if ('later' in ran) return ran;
  if (only && 'outcome' in ran && hasForeignResources(job, only, ran.outcome)) return release(unknownOrigin, ran.record);
  if (!('outcome' in ran) || ran.outcome.did !== 'applied') return recordFailedDestroy(job, entry, resolved, ran);
  const leftovers = (ran.outcome.warnings ?? []).filter(({ code }) => code === 'WORKSPACE_KEPT').map(({ message }) => job.ports.redactor.mask(message));
  const ledger = await removeEntry(job, entry, { ...told, kept: [...told.kept, ...leftovers], destroyed: [...told.destroyed, entry.label] }, ran.record);
  await dropClaim(job.ports, entry, claim);
  return { ledger };
}

interface Successor {
  readonly line: LedgerLine;
  readonly entry: Entry;
}

/** Finds a newer stack in the scope with the same state lineage, as after moving a root module. That stack now owns the resources. */
async function findSuccessor({ ports, scope }: Pick<StackUndoContext, 'ports' | 'scope'>, { stack, sequence }: Entry): Promise<Successor | undefined> {
  const lineage = stack?.state?.lineage;
  if (lineage === undefined) return undefined;
  const all = (await readLedger(ports.table, scope)).flatMap((line) => line.entries.map((entry) => ({ line, entry })));
  return all.find((other) => other.entry.stack?.state?.lineage === lineage && other.entry.sequence > sequence);
}

/** Marks the successor as created by Lockkeeper before the old entry is dropped, so that its resources can still be destroyed. */
async function transferOwnership(job: StackUndoContext, entry: Entry, successor: Successor): Promise<StackUndoContext> {
  const { ports, scope, tenure, run, ledger, guard } = job;
  if (entry.createdBy !== 'lockkeeper' || successor.entry.createdBy === 'lockkeeper') return job;
  guard.beforeWrite(ports.timing.storeTimeout);
  const entries = successor.line.entries.map((one) => (one.sequence === successor.entry.sequence ? { ...one, createdBy: 'lockkeeper' as const } : one));
  const saved = await saveLedgerLine(ports, scope, tenure, run.id, successor.line, { entries });
  return successor.line.line === ledger.line ? { ...job, ledger: saved } : job;
}

const sameState = ({ entry }: Successor): string => `${entry.label} has the same state`;
const wasThereBefore = 'had resources before Lockkeeper first applied it';
const unknownOrigin = 'was never fully applied, and has resources that Lockkeeper may not have created';

/** Whether the job refused to destroy because its plan included resources not known to be ours. */
const hasForeignResources = ({ ports }: StackUndoContext, only: readonly string[], outcome: ToolOutcome): boolean =>
  outcome.did === 'failed' && outcome.cause === 'not-approved' && unownedAddresses(only, outcome.planned?.changes ?? [], ports.redactor.mask).length > 0;

/** Uses only the entry and the policy, because the plan file may be gone. */
function resolveFromEntry({ ports, line }: Pick<StackUndoContext, 'ports' | 'line'>, entry: Entry): ResolvedStack {
  const { commit, ...stack } = stackOfEntry(ports, entry);
  const { adapter, account, key } = entry;
  return { stack, identity: { adapter, account, key }, given: stackSpecOf(line.spec), commit, masks: [] };
}

/** Applies the approved destroy plan, if there is one. If the approval has no changes for this stack, nothing is deleted. */
function buildDestroyCommand({ ports, line }: StackUndoContext, { identity }: ResolvedStack, only: readonly string[] | undefined): StackCommand {
  const { approved, stack } = line.spec;
  const destroy = { lock: true, drift: false, destroys: true } as const;
  const owned = only ? { only } : {};
  if (!approved) return { do: 'plan-and-apply', ...destroy, ...owned };
  const own = approved.filter((effect) => belongsToStack(identity, effect));
  const changes = approvedChanges(identity.key, own);
  const saved = savedPlanOf(own);
  if (!saved || !stack?.saved) return { do: 'plan-and-apply', ...destroy, ...owned, approved: { changes } };
  const { sha256, lineage, serial } = saved;
  const state = lineage === undefined || serial === undefined ? {} : { state: { lineage, serial } };
  return { do: 'apply', ...destroy, approved: { plan: { ...unwrapObjectKey(ports.keys, stack.saved), sha256 }, ...state, changes } };
}

function belongsToStack({ adapter, account, key }: Identity, { address }: Effect): boolean {
  const [of, at, name] = JSON.parse(address) as [string, unknown, string];
  return of === adapter && JSON.stringify(at) === JSON.stringify(Object.entries(account).sort()) && (name === key || name.startsWith(`${key}/`));
}

async function recordFailedDestroy(
  job: StackUndoContext,
  entry: Entry,
  resolved: ResolvedStack,
  ran: Exclude<ToolRunStatus, { later: number }>,
): Promise<JobOutcome> {
  const { ports, run, line } = job;
  if ('lost' in ran) {
    await endRecord(job, ran.record, undefined);
    const skipped = ran.lost === 'not-begun' && run.stopping !== undefined;
    return { result: skipped ? { ...emptyResult, status: 'skipped' } : { ...emptyResult, status: 'destroy_failed', problem: lostProblem(ran) } };
  }
  if (ran.outcome.did !== 'failed') throw new Error(`The tool job for line ${line.spec.id} returned a plan instead of destroying`);
  const failure: ToolFailure = ran.outcome;
  if (line.spec.approved && (failure.cause === 'state-moved' || failure.cause === 'not-approved')) {
    await recordStale(ports, run, line.spec.id, failure.cause === 'state-moved' ? 'state' : 'drift');
    await endRecord(job, ran.record, undefined);
    return planStale(`The removal of line ${line.spec.id} no longer matches what was approved, so the stack was not destroyed.`);
  }
  await endRecord(job, ran.record, failure.state ? finalizedEntry(ports, entry, { state: failure.state }) : undefined);
  const told = await stackResult(ports, { run: run.id, line: line.spec.id }, resolved, ran.outcome);
  const notes = partialApplyNotes(failure);
  const problem = failureProblem(failure, ran, line);
  return { result: { ...emptyResult, status: 'destroy_failed', problem, ...(Object.keys(notes).length > 0 ? { notes } : {}), ...told } };
}

async function removeEntry(
  { ports, scope, tenure, run, ledger, guard }: StackUndoContext,
  entry: Entry,
  told: UndoOutcome,
  record?: ToolRecord,
): Promise<LedgerLine> {
  // A completed destroy is recorded even when the deadline is near.
  if (!record) guard.beforeWrite(ports.timing.storeTimeout);
  const wanted = identityHash(entry);
  const entries = ledger.entries.filter((one) => identityHash(one) !== wanted);
  return saveLedgerLine(ports, scope, tenure, run.id, ledger, { entries, told: { ...told, run: run.id }, ...closedRecord(ports, record) });
}

const closedRecord = (ports: StackUndoContext['ports'], record: ToolRecord | undefined): Partial<Pick<LedgerLine, 'external'>> =>
  record && isJobOpen(record) ? { external: { ...record, ended: ports.clock.now() } } : {};

async function endRecord({ ports, scope, tenure, run, ledger }: StackUndoContext, record: ToolRecord | undefined, entry: Entry | undefined): Promise<void> {
  const ended = closedRecord(ports, record);
  if (!ended.external && !entry) return;
  const wanted = entry && identityHash(entry);
  const entries = entry ? { entries: ledger.entries.map((one) => (identityHash(one) === wanted ? entry : one)) } : {};
  await saveLedgerLine(ports, scope, tenure, run.id, ledger, { ...ended, ...entries });
}

/** The stack's part of a line's removal plan. */
export type PlannedRemoval = Pick<Removal, 'effects' | 'changes' | 'left'> & { readonly stack?: NonNullable<LineResult['stack']> };

/**
 * Plans the destruction of a line's newest stack, and saves the plan if the run requires approval. Several stacks in one line are approved one
 * at a time.
 * @returns undefined if there is no stack, or the job's result if planning is unfinished or failed.
 */
export async function planStackRemoval(
  job: Omit<StackUndoContext, 'tenure' | 'guard' | 'attempt'>,
  only: (entry: Entry) => boolean,
): Promise<PlannedRemoval | JobOutcome | undefined> {
  const { ports, run, line } = job;
  const [entry] = newestFirst(job.ledger, (one) => isStackEntry(one) && only(one));
  if (!entry) return undefined;
  const none = { effects: [], changes: [], left: [] };
  const claim = await readClaim(ports, entry);
  if (claim?.scope !== job.scope || claim.line !== job.ledger.line) return none;
  const successor = await findSuccessor(job, entry);
  if (successor) return { ...none, left: [`${entry.label} (${sameState(successor)})`] };
  if (entry.createdBy === 'adopted') return { ...none, left: [`${entry.label} (${wasThereBefore})`] };
  const resolved = resolveFromEntry(job, entry);
  const problem = checkStackRunnable(job, resolved);
  if (problem) return { result: { ...emptyResult, status: 'error', problem } };
  const request = stackRequest(job, resolved, { do: 'plan', destroys: true, lock: true, drift: false });
  const ran = await runForPlan(job, line, request);
  if ('later' in ran) return ran;
  if (request.ends) return { result: { ...emptyResult, status: 'skipped' } };
  if ('lost' in ran) return { result: { ...emptyResult, status: 'error', problem: lostProblem(ran) } };
  const { outcome } = ran;
  const told = await stackResult(ports, { run: run.id, line: line.spec.id }, resolved, outcome);
  if (outcome.did === 'failed') return { result: { ...emptyResult, status: 'error', problem: failureProblem(outcome, ran, line), ...told } };
  if (outcome.did === 'applied') throw new Error(`The tool job for line ${line.spec.id} reported an apply instead of a plan`);
  const { plan } = outcome;
  const ours = destroyableAddresses(withEarlierJob(ports, entry, job.ledger.left));
  if (ours && unownedAddresses(ours, plan.changes, ports.redactor.mask).length > 0) return { ...none, left: [`${entry.label} (${unknownOrigin})`] };
  const { effects } = stackEffects(resolved.identity, plan);
  const inName = secretInIdentity(
    ports,
    'The name of a resource',
    plan.changes.map(({ address }) => address),
  );
  if (inName) return { result: { ...emptyResult, status: 'error', problem: inName } };
  const keeps = effects.length > 0 && plan.saved && run.gated;
  const prefix = `${savedPlansPrefix}${plan.saved?.sha256}/`;
  const saved = keeps && (await storeEncryptedObject(requireToolPorts(ports), prefix, ports.ids.fresh(), Buffer.from(plan.saved?.bytes ?? '', 'base64')));
  const stack = { key: resolved.identity.key, ...told.stack, version: plan.version, ...(saved ? { saved } : {}) };
  return { effects, changes: stackChanges(resolved.identity.key, plan), left: [], stack };
}
