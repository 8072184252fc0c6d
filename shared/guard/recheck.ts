import { movedValues } from '../approvals/differences.ts';
import { findPlanDocument, type PlanDocument, stateOf } from '../approvals/plan-document.ts';
import { closeQuestion } from '../approvals/question.ts';
import { isStack } from '../engine/line-call.ts';
import type { Problem } from '../errors/error.ts';
import type { Tenure } from '../lease/lease.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import { recheckIn } from '../policy/policy.ts';
import type { Run } from '../run/items.ts';
import { queueStep } from '../run/phase.ts';
import { planStateKey } from '../run/plan-state.ts';
import { releaseAndWake } from '../run/release.ts';
import { logEvent } from '../run/run-log.ts';
import { runScope } from '../run/run-scope.ts';
import { freedStep, saveOrAgain } from '../run/run-store.ts';
import { takeLease } from '../run/take-lease.ts';
import type { ControlWorld } from '../run/world.ts';
import { type Going, goingOf } from './going.ts';
import { type Honoured, isRejectedMeanwhile, tellBrokenGlass } from './honour.ts';
import { recordStale, replannedAs } from './stale.ts';

/**
 * A recheck plans every line again under the lease, in its own round, before anything is applied. If the changes match, the run returns to the
 * approval check. Otherwise it records `plan.stale` and requests approval for the new plan.
 * A passed recheck is not repeated under the same lease grant, or when the run resumes after a wait (P2).
 */
export function needsRecheck(run: Run, { policy }: Pick<Going, 'policy'>, { decisions, q }: Honoured, tenure: Tenure): boolean {
  const { recheck } = run;
  const done = recheck?.q === q && recheck.holds === true && (recheck.round < run.round || recheck.fence === tenure.fence);
  // mutation-point: approval.recheck
  return decisions.length > 0 && !done && recheckIn(policy, run.protects ?? [run.environment]);
}

/** Consumes the approval whatever the recheck finds. From here on, only `cancel` stops the run. */
export async function beginRecheck(world: ControlWorld, run: Run, honoured: Honoured, tenure: Tenure, going: Going): Promise<void> {
  await closeQuestion(world, { ...honoured, run: run.id });
  const round = run.round + 1;
  const recheck = { q: honoured.q, round, fence: tenure.fence };
  await tellBrokenGlass(world, run, honoured);
  const begun = await saveOrAgain(world, run, { phase: 'preparing', round, recheck, honoured: { ...honoured, round } }, ['cursor']);
  if (await isRejectedMeanwhile(world, begun, run.honoured, going.policy)) return;
  await logEvent(world, begun, 'rechecking', { detail: honoured.digest });
  await inspectAgain(world, begun, going);
}

/** Resumes an interrupted recheck. If the lease was lost meanwhile, the approval check starts over. */
export async function resumeRecheck(world: ControlWorld, run: Run): Promise<void> {
  const held = await takeLease(world, run);
  if (!held) return;
  if (held.tenure.fence !== run.recheck?.fence) return backToGuard(world, run, {});
  const going = await goingOf(world, run);
  if (going) await inspectAgain(world, run, going);
}

async function inspectAgain(world: ControlWorld, run: Run, going: Going): Promise<void> {
  const state = stateOf(await readLedger(world.table, runScope(run)));
  await world.objects.put(planStateKey(run), JSON.stringify(state), { ifAbsent: true });
  await going.plan(run, run.protects ?? [run.environment]);
}

async function backToGuard(world: ControlWorld, run: Run, change: Pick<Run, 'recheck'> | object): Promise<void> {
  const since = new Date(world.clock.now()).toISOString();
  await saveOrAgain(world, run, { ...change, phase: 'guarding', status: 'open', since, step: freedStep(run) });
  await queueStep(world, run);
}

/** Undefined if the recheck passed; otherwise the run that needs a new approval, or an error. */
export type Rechecked = { readonly run: Run } | { readonly problem: Problem } | undefined;

/** Stacks apply a saved plan and, unlike other lines, do not compare values just before writing. The recheck compares their values instead. */
function valuesOfStacksMoved(world: ControlWorld, approved: PlanDocument, fresh: PlanDocument): boolean {
  const stacks = new Set(fresh.lines.filter((line) => isStack(world, line)).flatMap(({ effects }) => effects.map(({ address }) => address)));
  return stacks.size > 0 && movedValues(approved, fresh).some(({ address }) => stacks.has(address));
}

/**
 * Compares the fresh plan with the approved plan by address and action; each line compares values before it writes. If they match, the
 * approved plan runs. Otherwise records `plan.stale`, discards the approval and releases the lease.
 */
export async function judgeRecheck(world: ControlWorld, run: Run, document: PlanDocument, digest: string): Promise<Rechecked> {
  const { honoured, recheck } = run as Run & { honoured: Honoured; recheck: NonNullable<Run['recheck']> };
  const approved = await findPlanDocument(world.objects, honoured.digest);
  if (!approved.document) return { problem: approved.problem };
  const found = replannedAs(approved.document, document, digest);
  if (!found.differs && !valuesOfStacksMoved(world, approved.document, document)) {
    await backToGuard(world, run, { recheck: { ...recheck, holds: true } });
    return undefined;
  }
  // The stale record belongs to the approved round, not the recheck round.
  await recordStale(world, { ...run, round: run.round - 1 }, 'guard', 'drift', found);
  const asks = await saveOrAgain(world, run, {}, ['honoured', 'recheck', 'cursor']);
  await logEvent(world, asks, 'plan.stale', { detail: honoured.digest });
  await releaseAndWake(world, asks);
  return { run: asks };
}
