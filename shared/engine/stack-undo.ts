import type { Effect } from '../approvals/effect.ts';
import { recordStale } from '../guard/stale.ts';
import { dropClaim, readClaim } from '../ledger/claim.ts';
import type { Entry, LedgerLine, Told } from '../ledger/entry.ts';
import { type Identity, identityHash } from '../ledger/identity.ts';
import { readLedger, saveLedgerLine } from '../ledger/ledger-line.ts';
import type { JobAnswer, LineResult, RunLine } from '../run/items.ts';
import { besideOwn } from '../stacks/compare-changes.ts';
import { keepObject, openerOf, savedPlansPrefix } from '../stacks/kept-object.ts';
import { isOpen, type ToolRecord } from '../stacks/tool-record.ts';
import type { ToolFailure, ToolOutcome } from '../stacks/tool-work.ts';
import type { Holding } from './intents.ts';
import type { Removal } from './removal.ts';
import { newestFirst } from './removal-effects.ts';
import type { RunSecrets } from './run-secrets.ts';
import { secretInIdentity } from './secret-in-identity.ts';
import { approvedChanges, savedIn, stackChanges, stackEffects } from './stack-effects.ts';
import { onlyOurs, settledEntry, stackOfEntry, withLeft } from './stack-entry.ts';
import { type Asked, givenTo, type StackInHand, stackRequest, unready, whereToolsRun } from './stack-job.ts';
import { brokenOffNotes, failureProblem, lostProblem } from './stack-problem.ts';
import { stackResult } from './stack-result.ts';
import { type Ran, runForPlan, runUnderLease } from './stack-run.ts';

const nothing = { changes: [], outputs: {} } as const;

export interface UndoingStack extends Holding {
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
export async function undoStacks(base: UndoingStack, only: (entry: Entry) => boolean): Promise<{ readonly ledger: LedgerLine } | JobAnswer> {
  let { ledger } = base;
  for (const entry of newestFirst(ledger, (one) => isStackEntry(one) && only(one))) {
    const done = await undoStack({ ...base, ledger }, entry);
    if (!('ledger' in done)) return done;
    ledger = done.ledger;
  }
  return { ledger };
}

async function undoStack(job: UndoingStack, entry: Entry): Promise<{ readonly ledger: LedgerLine } | JobAnswer> {
  const claim = await readClaim(job.world, entry);
  const isOurs = claim?.scope === job.scope && claim.line === job.ledger.line;
  const told = toldBy(job);
  if (!isOurs) return { ledger: await takeOut(job, entry, told) };
  const letGo = async (why: string, record?: ToolRecord, by = job) => {
    const ledger = await takeOut(by, entry, { ...told, kept: [...told.kept, `${entry.label} (${why})`] }, record);
    await dropClaim(job.world, entry, claim);
    return { ledger };
  };
  const heir = await heirOf(job, entry);
  if (heir) return letGo(sameState(heir), undefined, await passOn(job, entry, heir));
  if (entry.createdBy === 'adopted') return letGo(wasThereBefore);
  const only = onlyOurs(withLeft(job.world, entry, job.ledger.left));
  const hand = handOf(job, entry);
  const problem = unready(job, hand);
  if (problem) return { result: { ...nothing, status: 'destroy_failed', problem } };
  const ran = await runUnderLease(job, job, stackRequest(job, hand, askedOf(job, hand, only)));
  if ('later' in ran) return ran;
  if (only && 'outcome' in ran && holdsMore(job, only, ran.outcome)) return letGo(mayHaveBeen, ran.record);
  if (!('outcome' in ran) || ran.outcome.did !== 'applied') return notGone(job, entry, hand, ran);
  const leftovers = (ran.outcome.warnings ?? []).filter(({ code }) => code === 'WORKSPACE_KEPT').map(({ message }) => job.world.redactor.mask(message));
  const ledger = await takeOut(job, entry, { ...told, kept: [...told.kept, ...leftovers], destroyed: [...told.destroyed, entry.label] }, ran.record);
  await dropClaim(job.world, entry, claim);
  return { ledger };
}

interface Heir {
  readonly line: LedgerLine;
  readonly entry: Entry;
}

/** Finds a newer stack in the scope with the same state lineage, as after moving a root module. That stack now owns the resources. */
async function heirOf({ world, scope }: Pick<UndoingStack, 'world' | 'scope'>, { stack, sequence }: Entry): Promise<Heir | undefined> {
  const lineage = stack?.state?.lineage;
  if (lineage === undefined) return undefined;
  const all = (await readLedger(world.table, scope)).flatMap((line) => line.entries.map((entry) => ({ line, entry })));
  return all.find((other) => other.entry.stack?.state?.lineage === lineage && other.entry.sequence > sequence);
}

/** Marks the successor as created by Lockkeeper before the old entry is dropped, so that its resources can still be destroyed. */
async function passOn(job: UndoingStack, entry: Entry, heir: Heir): Promise<UndoingStack> {
  const { world, scope, tenure, run, ledger, guard } = job;
  if (entry.createdBy !== 'lockkeeper' || heir.entry.createdBy === 'lockkeeper') return job;
  guard.beforeWrite(world.timing.storeTimeout);
  const entries = heir.line.entries.map((one) => (one.sequence === heir.entry.sequence ? { ...one, createdBy: 'lockkeeper' as const } : one));
  const saved = await saveLedgerLine(world, scope, tenure, run.id, heir.line, { entries });
  return heir.line.line === ledger.line ? { ...job, ledger: saved } : job;
}

const sameState = ({ entry }: Heir): string => `${entry.label} has the same state`;
const wasThereBefore = 'had resources before Lockkeeper first applied it';
const mayHaveBeen = 'was never fully applied, and has resources that Lockkeeper may not have created';

/** Whether the job refused to destroy because its plan included resources not known to be ours. */
const holdsMore = ({ world }: UndoingStack, only: readonly string[], outcome: ToolOutcome): boolean =>
  outcome.did === 'failed' && outcome.cause === 'not-approved' && besideOwn(only, outcome.planned?.changes ?? [], world.redactor.mask).length > 0;

/** The outcome stored by earlier attempts in this run. */
function toldBy({ run, ledger: { told } }: UndoingStack): Told {
  if (told?.run !== run.id) return { destroyed: [], kept: [], changedOutside: [] };
  const { run: _run, ...lists } = told;
  return lists;
}

/** Uses only the entry and the policy, because the plan file may be gone. */
function handOf({ world, line }: Pick<UndoingStack, 'world' | 'line'>, entry: Entry): StackInHand {
  const { commit, ...stack } = stackOfEntry(world, entry);
  const { adapter, account, key } = entry;
  return { stack, identity: { adapter, account, key }, given: givenTo(line.spec), commit, masks: [] };
}

/** Applies the approved destroy plan, if there is one. If the approval has no changes for this stack, nothing is deleted. */
function askedOf({ world, line }: UndoingStack, { identity }: StackInHand, only: readonly string[] | undefined): Asked {
  const { approved, stack } = line.spec;
  const destroy = { lock: true, drift: false, destroys: true } as const;
  const owned = only ? { only } : {};
  if (!approved) return { do: 'plan-and-apply', ...destroy, ...owned };
  const own = approved.filter((effect) => isOf(identity, effect));
  const changes = approvedChanges(identity.key, own);
  const saved = savedIn(own);
  if (!saved || !stack?.saved) return { do: 'plan-and-apply', ...destroy, ...owned, approved: { changes } };
  const { sha256, lineage, serial } = saved;
  const state = lineage === undefined || serial === undefined ? {} : { state: { lineage, serial } };
  return { do: 'apply', ...destroy, approved: { plan: { ...openerOf(world.keys, stack.saved), sha256 }, ...state, changes } };
}

function isOf({ adapter, account, key }: Identity, { address }: Effect): boolean {
  const [of, at, name] = JSON.parse(address) as [string, unknown, string];
  return of === adapter && JSON.stringify(at) === JSON.stringify(Object.entries(account).sort()) && (name === key || name.startsWith(`${key}/`));
}

async function notGone(job: UndoingStack, entry: Entry, hand: StackInHand, ran: Exclude<Ran, { later: number }>): Promise<JobAnswer> {
  const { world, run, line } = job;
  if ('lost' in ran) {
    await endRecord(job, ran.record, undefined);
    const skipped = ran.lost === 'not-begun' && run.stopping !== undefined;
    return { result: skipped ? { ...nothing, status: 'skipped' } : { ...nothing, status: 'destroy_failed', problem: lostProblem(ran) } };
  }
  if (ran.outcome.did !== 'failed') throw new Error(`The tool job for line ${line.spec.id} returned a plan instead of destroying`);
  const failure: ToolFailure = ran.outcome;
  if (line.spec.approved && (failure.cause === 'state-moved' || failure.cause === 'not-approved')) {
    await recordStale(world, run, line.spec.id, failure.cause === 'state-moved' ? 'state' : 'drift');
    await endRecord(job, ran.record, undefined);
    const message = `The removal of line ${line.spec.id} no longer matches what was approved, so the stack was not destroyed.`;
    return { result: { ...nothing, status: 'skipped', moved: true, problem: { code: 'PLAN_STALE', message } } };
  }
  await endRecord(job, ran.record, failure.state ? settledEntry(world, entry, { state: failure.state }) : undefined);
  const told = await stackResult(world, { run: run.id, line: line.spec.id }, hand, ran.outcome);
  const notes = brokenOffNotes(failure);
  const problem = failureProblem(failure, ran, line);
  return { result: { ...nothing, status: 'destroy_failed', problem, ...(Object.keys(notes).length > 0 ? { notes } : {}), ...told } };
}

async function takeOut({ world, scope, tenure, run, ledger, guard }: UndoingStack, entry: Entry, told: Told, record?: ToolRecord): Promise<LedgerLine> {
  // A completed destroy is recorded even when the deadline is near.
  if (!record) guard.beforeWrite(world.timing.storeTimeout);
  const wanted = identityHash(entry);
  const entries = ledger.entries.filter((one) => identityHash(one) !== wanted);
  return saveLedgerLine(world, scope, tenure, run.id, ledger, { entries, told: { ...told, run: run.id }, ...over(world, record) });
}

const over = (world: UndoingStack['world'], record: ToolRecord | undefined): Partial<Pick<LedgerLine, 'external'>> =>
  record && isOpen(record) ? { external: { ...record, ended: world.clock.now() } } : {};

async function endRecord({ world, scope, tenure, run, ledger }: UndoingStack, record: ToolRecord | undefined, entry: Entry | undefined): Promise<void> {
  const ended = over(world, record);
  if (!ended.external && !entry) return;
  const wanted = entry && identityHash(entry);
  const entries = entry ? { entries: ledger.entries.map((one) => (identityHash(one) === wanted ? entry : one)) } : {};
  await saveLedgerLine(world, scope, tenure, run.id, ledger, { ...ended, ...entries });
}

/** The stack's part of a line's removal plan. */
export type PlannedRemoval = Pick<Removal, 'effects' | 'changes' | 'left'> & { readonly stack?: NonNullable<LineResult['stack']> };

/**
 * Plans the destruction of a line's newest stack, and saves the plan if the run requires approval. Several stacks in one line are approved one
 * at a time.
 * @returns undefined if there is no stack, or the job's result if planning is unfinished or failed.
 */
export async function planStackRemoval(
  job: Omit<UndoingStack, 'tenure' | 'guard' | 'attempt'>,
  only: (entry: Entry) => boolean,
): Promise<PlannedRemoval | JobAnswer | undefined> {
  const { world, run, line } = job;
  const [entry] = newestFirst(job.ledger, (one) => isStackEntry(one) && only(one));
  if (!entry) return undefined;
  const none = { effects: [], changes: [], left: [] };
  const claim = await readClaim(world, entry);
  if (claim?.scope !== job.scope || claim.line !== job.ledger.line) return none;
  const heir = await heirOf(job, entry);
  if (heir) return { ...none, left: [`${entry.label} (${sameState(heir)})`] };
  if (entry.createdBy === 'adopted') return { ...none, left: [`${entry.label} (${wasThereBefore})`] };
  const hand = handOf(job, entry);
  const problem = unready(job, hand);
  if (problem) return { result: { ...nothing, status: 'error', problem } };
  const request = stackRequest(job, hand, { do: 'plan', destroys: true, lock: true, drift: false });
  const ran = await runForPlan(job, line, request);
  if ('later' in ran) return ran;
  if (request.ends) return { result: { ...nothing, status: 'skipped' } };
  if ('lost' in ran) return { result: { ...nothing, status: 'error', problem: lostProblem(ran) } };
  const { outcome } = ran;
  const told = await stackResult(world, { run: run.id, line: line.spec.id }, hand, outcome);
  if (outcome.did === 'failed') return { result: { ...nothing, status: 'error', problem: failureProblem(outcome, ran, line), ...told } };
  if (outcome.did === 'applied') throw new Error(`The tool job for line ${line.spec.id} reported an apply instead of a plan`);
  const { plan } = outcome;
  const ours = onlyOurs(withLeft(world, entry, job.ledger.left));
  if (ours && besideOwn(ours, plan.changes, world.redactor.mask).length > 0) return { ...none, left: [`${entry.label} (${mayHaveBeen})`] };
  const { effects } = stackEffects(hand.identity, plan);
  const inName = secretInIdentity(
    world,
    'The name of a resource',
    plan.changes.map(({ address }) => address),
  );
  if (inName) return { result: { ...nothing, status: 'error', problem: inName } };
  const keeps = effects.length > 0 && plan.saved && run.gated;
  const below = `${savedPlansPrefix}${plan.saved?.sha256}/`;
  const saved = keeps && (await keepObject(whereToolsRun(world), below, world.ids.fresh(), Buffer.from(plan.saved?.bytes ?? '', 'base64')));
  const stack = { key: hand.identity.key, ...told.stack, version: plan.version, ...(saved ? { saved } : {}) };
  return { effects, changes: stackChanges(hand.identity.key, plan), left: [], stack };
}
