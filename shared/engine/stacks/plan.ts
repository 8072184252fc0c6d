import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { isWrite } from '../../model/approval/effect.ts';
import type { StackPlan, ToolWork } from '../../model/iac/tool-work.ts';
import { asStackSpec, stackEntriesIn, stackEntryOf, stackPart } from '../../model/kinds/stack.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import type { StackEntry } from '../../model/ledger/stack-entry.ts';
import type { StackOp } from '../../model/op/kinds.ts';
import { pendingIn } from '../../model/op/value.ts';
import {
  type CommonResult,
  type JobOutcome,
  type KindPart,
  kindPartOf,
  type LineResult,
  type StackPart,
} from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { appliesPlan, isScan } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { clusterNotes, isSkippedStack, type PlannedStatus, setupNote } from '../../model/run/report.ts';
import { needsEffects } from '../../model/run/run.ts';
import { splitReference } from '../../plan/references.ts';
import { leaves } from '../../plan/resolve.ts';
import { storeAttributeDigests } from '../../store/approvals/attribute-records.ts';
import { isAcceptRun } from '../../store/overrides/acceptance.ts';
import { shownCommand } from '../../text/shell-quote.ts';
import type { InspectContext } from '../inspect/ownership/context.ts';
import { declaredBy } from '../inspect/ownership/declaration.ts';
import { type OwnershipState, readOwnership } from '../inspect/ownership/ownership.ts';
import { blockedBy, emptyResult, plannedAfterMerge } from '../values/job-outcomes.ts';
import type { RunSecrets } from '../values/run-secrets.ts';
import { secretInIdentity } from '../values/secret-in-identity.ts';
import { judgeAcceptance } from './accepted-edits.ts';
import { describesState, isCertainFailure, readAssumptions, storeNextState, upstreamReport } from './assumptions.ts';
import { inStack, stackChanges, stackEffects, waitingHead, withUnknowns } from './changes/effects.ts';
import { partlyScannedStack, scannedStack } from './changes/scan-result.ts';
import { withPolicyBackend } from './job/backend.ts';
import { recordedRevision, withRoleAccount } from './job/cluster.ts';
import { planNotes } from './job/cluster-notes.ts';
import { permissionsOf } from './job/cluster-refusal.ts';
import {
  checkStackRunnable,
  driftOptions,
  lastSeenOf,
  type ResolvedStack,
  requireToolPorts,
  stackIdentity,
  stackLabel,
  stackOwnedByOther,
  stackRequest,
  stackSpecOf,
} from './job/job.ts';
import { missingOutputs, storeStackOutputs, wantedOutputs } from './job/outputs.ts';
import { failureProblem, lostProblem } from './job/problem.ts';
import { blockedChanges, excludedResult, isOverridable, stackDrift, stackNames, stackResult } from './job/result.ts';
import { runForPlan, type ToolRunStatus } from './job/run.ts';
import { whyLacksStandIn } from './job/stand-ins.ts';
import { checkPlan, findOwnStack } from './state/check-plan.ts';
import { planAppliedBy } from './state/entry.ts';
import { withFormerSecrets } from './state/former-secrets.ts';
import { rememberEdits, withPartsOfLedger } from './state/known-edits.ts';
import { lastApplyOf } from './state/record.ts';
import { storeSavedPlan } from './state/saved-plan.ts';
import { isAppliedUpstream, isUnapplied, upstreamOf } from './upstream.ts';
import { skipIfUnchanged } from './when-changed.ts';

export interface StackPlanContext extends InspectContext {
  readonly line: RunLine;
  readonly secrets: RunSecrets;
}

export async function resolveStack(
  job: Pick<StackPlanContext, 'ports' | 'op' | 'call' | 'params' | 'run' | 'line'> &
    Partial<Pick<StackPlanContext, 'ledger'>>,
  stackOp: StackOp,
): Promise<ResolvedStack> {
  const { ports, run, ledger } = job;
  const given = stackSpecOf(job.line.spec);
  const stack = withRoleAccount(stackOp.of(job.params), given);
  const identity = stackIdentity(job.op.adapter, job.call.identity, stack);
  const resolved = await withPolicyBackend(job, {
    stack,
    identity,
    given,
    commit: run.commit,
    masks: [],
  });
  const renamed = stackEntryOf(ledger, resolved.identity)
    ? undefined
    : await findOwnStack(ports, run, resolved.identity);
  const { saved } = resolved.given;
  const isSavedApplied =
    saved !== undefined && planAppliedBy(run.id, ledger, stackEntryOf(ledger, resolved.identity)) === saved.sha256;
  const may = stack.cluster && { may: permissionsOf({ ...job, ledger }, resolved) };
  const entry = stackEntryOf(ledger, resolved.identity) ?? renamed;
  const recorded = { ...recordedRevision(entry), isAdopted: entry?.createdBy === 'adopted' };
  return withFormerSecrets(job, { ...resolved, isSavedApplied, ...may, ...recorded }, [
    ...stackEntriesIn(ledger),
    ...(renamed ? [renamed] : []),
  ]);
}

/**
 * Plans a stack in a read-only tool job, and saves the plan if the run requires approval. The plan from a passing recheck is never applied;
 * the approved one is. A scan takes no state lock and also checks for drift, keeping partial findings if that check fails.
 * @param isReadValid passed by scans only.
 */
export async function planStack(
  job: StackPlanContext,
  stackOp: StackOp,
  isReadValid?: () => Promise<boolean>,
): Promise<JobOutcome> {
  const { ports, run, line } = job;
  const resolved = await resolveStack(job, stackOp);
  const problem =
    secretInIdentity(ports, 'The name of a stack', [resolved.identity.key]) ?? checkStackRunnable(job, resolved);
  if (problem) return blockedBy(problem);
  // A scan reports on what exists now, so it waits for no other stack.
  const upstream = isScan(run.kind) ? [] : await upstreamOf(job);
  const pending = leaves(job.params).flatMap(({ value }) => pendingIn(value));
  if (pending.length > 0 || upstream.some(isUnapplied))
    return planBeforeUpstream(job, stackOp, resolved, upstream, pending);
  const skipped = line.tool || isAcceptRun(run, line.spec.id) ? undefined : await skipIfUnchanged(job, resolved);
  if (skipped) return skipped;
  const ran = await runPlan(job, resolved);
  return 'later' in ran ? ran : resultOfPlan(job, resolved, ran, isReadValid);
}

/**
 * A release waits for the upstream stacks. A preview plans with their planned outputs, and says what it could not know.
 * @param pending the unknown outputs in the line's variables.
 */
async function planBeforeUpstream(
  job: StackPlanContext,
  stackOp: StackOp,
  resolved: ResolvedStack,
  upstream: readonly RunLine[],
  pending: readonly string[],
): Promise<JobOutcome> {
  const unapplied = upstream.filter(isUnapplied);
  const ids = unapplied.map(({ spec }) => spec.id);
  const changed = [...new Set([...ids, ...pending.map((reference) => splitReference(reference).line)])];
  const waiting = async (more: Pick<LineResult, 'upstream'> & KindPart = {}): Promise<JobOutcome> => ({
    result: {
      ...(await waitingStack(job, stackOp, pending.length > 0 ? pending : ids)),
      ...definedFields({ waitingOn: changed.at(-1), waitingFor: pending.at(-1) }),
      ...more,
    },
  });
  // mutation-point: upstream.release-waits
  if (!traitsOf(job.run).assumesOutputs) return waiting();
  // A stack that is planned only after the merge may not change at all, so its dependants see it as it is today.
  if (unapplied.some(({ result }) => result?.status === 'pending' && result.waitingFor !== 'the merge'))
    return waiting({ upstream: upstreamReport(changed, { unknown: pending }) });
  const assumed = await readAssumptions(job, resolved, unapplied, upstream);
  // Nobody applies this plan, so a lock could only make it wait.
  const ran = await runPlan(job, resolved, { lock: false, ...assumed });
  if ('later' in ran) return ran;
  const response = await resultOfPlan(job, resolved, ran);
  if ('later' in response || 'lost' in ran || ran.outcome.did === 'applied') return response;
  const { result } = response;
  if (result.status === 'skipped' || result.waitingFor === 'the merge' || isSkippedStack(result)) return response;
  const gaps = ran.outcome.did === 'planned' ? (ran.outcome.plan.gaps ?? { today: ids }) : ran.outcome.gaps;
  const report = upstreamReport(changed, gaps ?? { unknown: pending });
  if (!result.problem) return { ...response, result: { ...result, upstream: report } };
  // After the merge, a script may plan and then apply. That apply still releases the upstream stacks, so the plan must not stop it.
  if (traitsOf(job.run).isUnmerged && isCertainFailure(ran.outcome)) return response;
  // Everyone reads it, and only this message of a job quotes the tool: it names the lock's holder.
  const error = result.problem.code === 'TOOL_LOCKED' ? 'The state is locked.' : result.problem.message;
  return waiting({ upstream: { ...report, error }, ...kindPartOf(result) });
}

function runPlan(
  job: StackPlanContext,
  resolved: ResolvedStack,
  early: Partial<Pick<ToolWork, 'assumes' | 'lock'>> = {},
): Promise<ToolRunStatus> {
  const { run, line } = job;
  // A preview of unmerged code must not lock others out of the stack.
  const lock = !isScan(run.kind) && !traitsOf(run).isUnmerged;
  const request = stackRequest(job, resolved, {
    do: 'plan',
    lock,
    ...lastSeenOf(job.ledger, resolved.identity),
    ...lastApplyOf(job, resolved),
    ...wantedOutputs(job.op, line.spec),
    ...driftOptions(job),
    ...describesState(job),
    ...early,
  });
  return runForPlan(job, line, request);
}

async function resultOfPlan(
  job: StackPlanContext,
  resolved: ResolvedStack,
  ran: Exclude<ToolRunStatus, { later: number }>,
  isReadValid?: () => Promise<boolean>,
): Promise<JobOutcome> {
  const { ports, run, line } = job;
  if (run.progress.stopping) return { result: { ...emptyResult, status: 'skipped' } };
  if ('lost' in ran) return { result: { ...emptyResult, status: 'error', problem: lostProblem(ran) } };
  const at = { run: run.id, line: line.spec.id };
  const { outcome } = ran;
  const toolResult = await stackResult(ports, at, resolved, outcome);
  if (outcome.did === 'failed') {
    if (outcome.cause === 'excluded') return excludedResult(job, resolved, outcome, toolResult);
    const lacking = whyLacksStandIn(resolved.given, outcome);
    if (lacking) return plannedAfterMerge(lacking);
    // In a scan, `blocked` means that the plan failed and `error` that the drift check after it failed.
    const status =
      outcome.cause === 'output-missing' || (isScan(run.kind) && outcome.planned === undefined) ? 'blocked' : 'error';
    const scanned = isScan(run.kind)
      ? { scanned: partlyScannedStack(resolved.identity, outcome.drift ?? [], line.spec.ignores ?? []) }
      : {};
    return {
      result: {
        ...emptyResult,
        status,
        problem: failureProblem(outcome, ran, line),
        ...toolResult,
        ...scanned,
      },
    };
  }
  if (outcome.did === 'applied')
    return { result: { ...emptyResult, status: 'error', problem: unexpectedApply, ...toolResult } };
  const { problem: refused, takesOver } = await checkPlan(job, resolved, outcome.observed, outcome.plan);
  // Another run may have changed the state or the ledger between the two reads.
  if (refused && isReadValid && !(await isReadValid()))
    return { result: { ...emptyResult, status: 'unchanged', ...toolResult, scanned: discardedScan } };
  const isJudged = resolved.stack.cluster && !takesOver && (!refused || isOverridable(refused));
  const judged =
    isJudged && (await (isReadValid?.() ?? true)) && (await judgeAcceptance(job, resolved, outcome.plan, toolResult));
  if (judged) return judged;
  if (refused) {
    const shown = blockedChanges(line.spec, resolved, outcome.plan, refused);
    return { result: { ...emptyResult, status: 'blocked', problem: refused, ...shown, ...toolResult } };
  }
  const found = {
    ...(takesOver && { notes: { [clusterNotes.adopts]: `${stackLabel(resolved.stack)}, which exists already` } }),
    ...stackPart({
      ...toolResult.record,
      ...(await storeNextState(job, resolved, outcome.plan)),
      ...(outcome.observed &&
        !isScan(run.kind) && { observed: { ...outcome.observed, ...definedFields({ values: outcome.plan.values }) } }),
    }),
  };
  const plan = await withPartsOfLedger(job, outcome.plan);
  if (appliesPlan(run.kind)) await rememberEdits(job, resolved, plan);
  if (canDeferChanges(job, resolved, plan)) return deferredResult(job, resolved, plan, found);
  const response = await plannedResult(job, resolved, plan, found);
  if (!isScan(run.kind) || !('result' in response) || response.result.problem) return response;
  const isValid = await (isReadValid?.() ?? true);
  if (isValid && stackEntryOf(job.ledger, resolved.identity)) await rememberEdits(job, resolved, plan);
  const scanned = isValid ? scannedStack(resolved.identity, plan, line.spec.ignores ?? []) : discardedScan;
  return { ...response, result: { ...response.result, scanned } };
}

/** Whether the run has applied this upstream stack, and no line uses an output that its further changes would alter. */
function canDeferChanges(job: StackPlanContext, { identity }: ResolvedStack, plan: StackPlan): boolean {
  const entry = stackEntryOf(job.ledger, identity);
  if (!isAppliedUpstream(job, entry) || statusOf(plan, entry) === 'unchanged') return false;
  const isStable = (name: string): boolean =>
    Object.hasOwn(plan.outputs, name) && !plan.changes.some(({ address }) => address === `output.${name}`);
  return (asStackSpec(job.line.spec)?.links?.usedOutputs ?? []).every(isStable);
}

function deferredResult(
  job: StackPlanContext,
  resolved: ResolvedStack,
  plan: StackPlan,
  toolResult: StackPart,
): Promise<JobOutcome> {
  const { diff: _diff, warnings = [], ...stack } = toolResult.record;
  const left = {
    code: 'TOOL_WARNING',
    message: 'This run applied the stack, and its plan shows changes again. They are left for the next run.',
  } as const;
  const outputs = Object.fromEntries(
    Object.entries(plan.outputs).filter(([name]) => !plan.changes.some(({ address }) => address === `output.${name}`)),
  );
  return plannedResult(
    job,
    resolved,
    { ...plan, changes: [], outputs },
    stackPart({ ...stack, warnings: [...warnings, left] }),
  );
}

const discardedScan = { looked: 'busy', resources: [] } as const;

const unexpectedApply = {
  code: 'INTERNAL',
  message: 'A tool job reported an apply, but only a plan was requested.',
} as const;

async function plannedResult(
  job: StackPlanContext,
  resolved: ResolvedStack,
  plan: StackPlan,
  toolResult: StackPart & Pick<CommonResult, 'notes'>,
): Promise<JobOutcome> {
  const { ports, run, line, op } = job;
  const { identity } = resolved;
  const { setup } = resolved.stack;
  const { effects, unchangedEffects } = stackEffects(identity, plan);
  const writes = effects.some(isWrite);
  const stored = storeStackOutputs(ports, op, line.spec, plan.outputs);
  const addresses = plan.changes.map(
    ({ address, previousAddress = '' }) => `${inStack(identity.key, address)} ${previousAddress}`,
  );
  const owned = writes || run.settings.gated ? await checkOwnership(job, resolved) : undefined;
  const refused =
    secretInIdentity(ports, 'The name of a resource', addresses) ??
    owned ??
    (writes ? undefined : missingOutputs(stored));
  const stack = { ...toolResult.record, version: plan.version };
  if (refused) return { result: { ...emptyResult, status: 'blocked', problem: refused, ...stackPart(stack) } };
  const entry = stackEntryOf(job.ledger, identity);
  const saved = writes && run.settings.gated ? await storeSavedPlan(job, resolved, plan) : undefined;
  if (writes && plan.attributes && needsEffects(run) && !isScan(run.kind))
    await storeAttributeDigests(requireToolPorts(ports), effects, plan.attributes);
  const changes = stackChanges(identity.key, plan);
  const notes = {
    ...toolResult.notes,
    ...planNotes(plan),
    ...(writes && setup && { [setupNote]: shownCommand(setup.text) }),
  };
  const result: LineResult = {
    ...emptyResult,
    status: statusOf(plan, entry),
    changes: run.settings.ruled ? withUnknowns(identity.key, plan, changes) : changes,
    ...(run.settings.ruled && definedFields({ hookChanges: plan.hookChanges })),
    ...stored.result,
    ...(needsEffects(run) ? { effects, ...(unchangedEffects.length > 0 ? { unchangedEffects } : {}) } : {}),
    ...(Object.keys(notes).length > 0 && { notes }),
    names: stackNames(resolved, writes, entry !== undefined, toolResult.record.observed),
    // A scan overwrites nothing.
    drift: stackDrift(line.spec, identity.key, isScan(run.kind) ? { ...plan, changes: [] } : plan),
    ...stackPart({ ...stack, ...(saved ? { saved } : {}) }),
  };
  return { result, secret: stored.secret };
}

/** Refuses a stack with another owner before approval is requested. A release may not even rely on it unchanged: its owner can destroy it. */
async function checkOwnership(job: StackPlanContext, { identity, stack }: ResolvedStack): Promise<Problem | undefined> {
  const { run, scope, line, op } = job;
  if (isScan(run.kind)) return undefined;
  const own = { scope, line: line.spec.id };
  const { owner } = await readStackOwnership(job, identity);
  return owner.by === 'other' ? stackOwnedByOther(op, stack, identity, owner, own) : undefined;
}

/** The status describes the stack as a whole: `create` for a first apply, otherwise `update`, even if resources are deleted. */
function statusOf({ changes }: Pick<StackPlan, 'changes'>, entry: StackEntry | undefined): PlannedStatus {
  const done = new Set(
    changes.flatMap(({ actions, previousAddress }) => [...actions, ...(previousAddress === undefined ? [] : ['move'])]),
  );
  for (const idle of ['none', 'read']) done.delete(idle);
  if (done.size === 0) return 'unchanged';
  return done.size === 1 && done.has('create') && entry?.record.state === undefined ? 'create' : 'update';
}

/** Result for a stack that cannot be planned until other lines are applied. It needs a new approval then. */
export async function waitingStack(
  job: Pick<StackPlanContext, 'ports' | 'op' | 'call' | 'params' | 'run' | 'line'>,
  stackOp: StackOp,
  waitsFor: readonly string[],
): Promise<LineResult> {
  const resolved = await resolveStack(job, stackOp);
  const shown = needsEffects(job.run) ? { effects: [waitingHead(resolved.identity, waitsFor)] } : {};
  return { ...emptyResult, status: 'pending', ...shown, names: stackNames(resolved, true, false) };
}

export function readStackOwnership(job: InspectContext, identity: Identity): Promise<OwnershipState> {
  const { ports, run, scope, line, ledger } = job;
  const { predecessor, coverage } = run.settings;
  const query = { scope, run: run.id, line: line.spec.id, ledger, predecessor, coverage };
  return readOwnership(ports, { ...query, declares: declaredBy(job, identity) }, identity);
}
