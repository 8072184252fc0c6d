import { isWrite } from '../approvals/effect.ts';
import type { Problem } from '../errors/error.ts';
import type { Entry } from '../ledger/entry.ts';
import { largestLine } from '../ledger/ledger-line.ts';
import { type JobAnswer, type KeptObject, type LineResult, namesEffects, type RunLine, type StackResult } from '../run/items.ts';
import type { PlannedStatus } from '../run/report.ts';
import { keepObject, savedPlansPrefix } from '../stacks/kept-object.ts';
import { isOpen } from '../stacks/tool-record.ts';
import type { StackPlan } from '../stacks/tool-work.ts';
import { entryOf, standing } from './evidence.ts';
import type { Inspecting } from './inspecting.ts';
import type { StackOp } from './op.ts';
import type { RunSecrets } from './run-secrets.ts';
import { secretInIdentity } from './secret-in-identity.ts';
import { withPolicyBackend } from './stack-backend.ts';
import { inStack, stackChanges, stackEffects, waitingHead } from './stack-effects.ts';
import { givenTo, lookOf, type StackInHand, stackIdentity, stackOfOther, stackRequest, unready, whereToolsRun } from './stack-job.ts';
import { missingOutputs, storeStackOutputs, wantedOutputs } from './stack-outputs.ts';
import { failureProblem, lostProblem } from './stack-problem.ts';
import { stackDrift, stackNames, stackResult } from './stack-result.ts';
import { runForPlan } from './stack-run.ts';
import { scannedStack, toldOf } from './stack-scanned.ts';
import { isAppliedUpstream, pendingUpstream } from './stack-upstream.ts';

/** Whether the line's tool job may still be running. A stopping run must end such a job. */
export const isAtWork = ({ tool }: Pick<RunLine, 'tool'>): boolean => isOpen(tool);

const nothing = { changes: [], outputs: {} } as const;

export interface StackPlanning extends Inspecting {
  readonly line: RunLine;
  readonly secrets: RunSecrets;
}

export function inHand(job: Pick<StackPlanning, 'world' | 'op' | 'call' | 'params' | 'run' | 'line'>, stackOp: StackOp): Promise<StackInHand> {
  const stack = stackOp.of(job.params);
  const identity = stackIdentity(job.op.adapter, job.call.identity, stack);
  return withPolicyBackend(job, { stack, identity, given: givenTo(job.line.spec), commit: job.run.commit, masks: [] });
}

/**
 * Plans a stack in a read-only tool job, and saves the plan if the run requires approval. The plan from a passing recheck is never applied;
 * the approved one is. A scan takes no state lock and also checks for drift, keeping partial findings if that check fails.
 * @param isReadValid passed by scans only.
 */
export async function planStack(job: StackPlanning, stackOp: StackOp, counts?: () => Promise<boolean>): Promise<JobAnswer> {
  const { world, run, line } = job;
  const hand = await inHand(job, stackOp);
  const problem = secretInIdentity(world, 'The name of a stack', [hand.identity.key]) ?? unready(job, hand);
  if (problem) return { result: { ...nothing, status: 'blocked', problem } };
  const upstream = await pendingUpstream(job);
  const waitingOn = upstream.at(-1);
  if (waitingOn !== undefined) return { result: { ...(await waitingStack(job, stackOp, upstream)), waitingOn } };
  const isScan = run.kind === 'drift';
  // A preview of unmerged code must not lock others out of the stack.
  const lock = !isScan && run.options.afterMerge !== true;
  const request = stackRequest(job, hand, { do: 'plan', lock, ...wantedOutputs(job.op, line.spec), ...lookOf(isScan || run.options.ticked !== undefined) });
  const ran = await runForPlan(job, line, request);
  if ('later' in ran) return ran;
  if (request.ends) return { result: { ...nothing, status: 'skipped' } };
  if ('lost' in ran) return { result: { ...nothing, status: 'error', problem: lostProblem(ran) } };
  const at = { run: run.id, line: line.spec.id };
  const { outcome } = ran;
  const told = await stackResult(world, at, hand, outcome);
  if (outcome.did === 'failed') {
    // In a scan, `blocked` means that the plan failed and `error` that the drift check after it failed.
    const status = outcome.cause === 'output-missing' || (isScan && outcome.planned === undefined) ? 'blocked' : 'error';
    const scanned = isScan ? { scanned: { looked: 'busy', resources: [], stack: toldOf(outcome.drift ?? []) } as const } : {};
    return { result: withRoom(job, { ...nothing, status, problem: failureProblem(outcome, ran, line), ...told, ...scanned }) };
  }
  if (outcome.did === 'applied') return { result: { ...nothing, status: 'error', problem: applied, ...told } };
  if (canBeLeft(job, hand, outcome.plan)) return leftAnswer(job, hand, outcome.plan, told);
  const answer = await plannedAnswer(job, hand, outcome.plan, told);
  if (!isScan || !('result' in answer) || answer.result.problem) return answer;
  const seen = (await (counts?.() ?? true)) ? scannedStack(hand.identity, outcome.plan, line.spec.ignores ?? []) : notSeen;
  return { ...answer, result: fitting(job, { ...answer.result, scanned: seen }) };
}

/** Whether the run has applied this upstream stack, and no line uses an output that its further changes would alter. */
function canBeLeft(job: StackPlanning, { identity }: StackInHand, plan: StackPlan): boolean {
  const entry = entryOf(job.ledger, identity);
  if (!isAppliedUpstream(job, entry) || statusOf(plan, entry) === 'unchanged') return false;
  const isStable = (name: string): boolean => Object.hasOwn(plan.outputs, name) && !plan.changes.some(({ address }) => address === `output.${name}`);
  return (job.line.spec.links?.usedOutputs ?? []).every(isStable);
}

function leftAnswer(job: StackPlanning, hand: StackInHand, plan: StackPlan, told: Pick<LineResult, 'stack'>): Promise<JobAnswer> {
  const { diff: _diff, warnings = [], ...stack }: StackResult = told.stack ?? { key: hand.identity.key };
  const left = { code: 'TOOL_WARNING', message: 'This run applied the stack, and its plan shows changes again. They are left for the next run.' } as const;
  const outputs = Object.fromEntries(Object.entries(plan.outputs).filter(([name]) => !plan.changes.some(({ address }) => address === `output.${name}`)));
  return plannedAnswer(job, hand, { ...plan, changes: [], outputs }, { stack: { ...stack, warnings: [...warnings, left] } });
}

const notSeen = { looked: 'busy', resources: [] } as const;

const applied = { code: 'INTERNAL', message: 'A tool job reported an apply, but only a plan was requested.' } as const;

async function plannedAnswer(job: StackPlanning, hand: StackInHand, plan: StackPlan, told: Pick<LineResult, 'stack'>): Promise<JobAnswer> {
  const { world, run, line, op } = job;
  const { identity } = hand;
  const { effects, seen } = stackEffects(identity, plan);
  const writes = effects.some(isWrite);
  const stored = storeStackOutputs(world, op, line.spec, plan.outputs);
  const addresses = plan.changes.map(({ address, previousAddress = '' }) => `${inStack(identity.key, address)} ${previousAddress}`);
  const refused = secretInIdentity(world, 'The name of a resource', addresses) ?? (await (writes ? othersStack(job, hand) : missingOutputs(stored)));
  const stack = { ...told.stack, key: identity.key, version: plan.version };
  if (refused) return { result: { ...nothing, status: 'blocked', problem: refused, stack } };
  const entry = entryOf(job.ledger, identity);
  const saved = writes && run.gated ? await keepPlan(job, plan) : undefined;
  const result: LineResult = {
    ...nothing,
    status: statusOf(plan, entry),
    changes: stackChanges(identity.key, plan),
    ...stored.result,
    ...(namesEffects(run) ? { effects, ...(seen.length > 0 ? { seen } : {}) } : {}),
    names: stackNames(hand, writes, entry !== undefined),
    drift: stackDrift(line.spec, identity.key, plan.drift),
    stack: { ...stack, ...(saved ? { saved } : {}) },
  };
  return { result: fitting(job, result), secret: stored.secret };
}

/** Refuses changes to a stack with another owner before approval is requested. Reading such a stack unchanged is allowed. */
async function othersStack({ world, run, scope, line, op, ledger }: StackPlanning, { identity, stack }: StackInHand): Promise<Problem | undefined> {
  if (run.kind === 'drift') return undefined;
  const own = { scope, line: line.spec.id };
  const { owner } = await standing(world, { ...own, run: run.id, ledger, predecessor: run.predecessor }, identity);
  return owner.by === 'other' ? stackOfOther(op, stack, identity, owner, own) : undefined;
}

async function keepPlan({ world }: StackPlanning, { saved }: StackPlan): Promise<KeptObject | undefined> {
  if (!saved) return undefined;
  return keepObject(whereToolsRun(world), `${savedPlansPrefix}${saved.sha256}/`, world.ids.fresh(), Buffer.from(saved.bytes, 'base64'));
}

/** The status describes the stack as a whole: `create` for a first apply, otherwise `update`, even if resources are deleted. */
function statusOf({ changes }: Pick<StackPlan, 'changes'>, entry: Entry | undefined): PlannedStatus {
  const done = new Set(changes.flatMap(({ actions, previousAddress }) => [...actions, ...(previousAddress === undefined ? [] : ['move'])]));
  for (const idle of ['none', 'read']) done.delete(idle);
  if (done.size === 0) return 'unchanged';
  return done.size === 1 && done.has('create') && entry?.stack?.state === undefined ? 'create' : 'update';
}

/** Result for a stack that cannot be planned until other lines are applied. It needs a new approval then. */
export async function waitingStack(
  job: Pick<StackPlanning, 'world' | 'op' | 'call' | 'params' | 'run' | 'line'>,
  stackOp: StackOp,
  waitsFor: readonly string[],
): Promise<LineResult> {
  const hand = await inHand(job, stackOp);
  const shown = namesEffects(job.run) ? { effects: [waitingHead(hand.identity, waitsFor)] } : {};
  return { ...nothing, status: 'pending', ...shown, names: stackNames(hand, true, false) };
}

/** Drops partial scan findings if necessary, so that the failure itself always fits in the item. */
function withRoom({ line: { spec } }: StackPlanning, result: LineResult): LineResult {
  const { scanned: _scanned, ...rest } = result;
  return Buffer.byteLength(JSON.stringify([spec, result])) <= largestLine ? result : { ...rest, ...(result.scanned ? { scanned: notSeen } : {}) };
}

/** Blocks a result too large for the line's item, which keeps the approved effects throughout the apply. */
function fitting({ line: { spec } }: StackPlanning, result: LineResult): LineResult {
  const size = Buffer.byteLength(JSON.stringify([spec.params, result.changes, result.effects, result.seen, result.scanned, result.drift]));
  if (size <= largestLine) return result;
  const message = `The stack plan for line ${spec.id} takes ${Math.ceil(size / 1024)} KB. The limit is ${largestLine / 1024} KB per line.`;
  return { ...nothing, status: 'blocked', problem: { code: 'LINE_TOO_LARGE', message }, ...(result.stack ? { stack: result.stack } : {}) };
}
