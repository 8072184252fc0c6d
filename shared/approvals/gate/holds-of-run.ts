/** Which holds concern a run (P7). */

import type { Decision } from '../../model/approval/decision.ts';
import { findingsOf } from '../../model/approval/gate-findings.ts';
import { type Hold, isActive } from '../../model/approval/hold.ts';
import { isRemoval } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { hasRequest, isOwnUndo, kindOf, type Run, requestKeyOf, runScope } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import type { Table } from '../../ports/table.ts';
import { accountOf, readDecisions } from '../../store/approvals/decision.ts';
import { type HoldAddress, holdIdOf, listHolds } from '../../store/holds/holds.ts';
import { liveCommitsOf, readHead } from '../../store/ledger/head.ts';
import { acrossPlans } from './refused-values.ts';

export const holdAddress = (
  { repository, plan }: Pick<Run, 'repository' | 'plan'>,
  environment: string,
): HoldAddress => ({ repository: repository.id, plan: plan.name, environment });

/** A rejection keeps its hold's id wherever it is carried. One that is given again after a withdrawal gets another. */
export const rejectionHoldId = (run: string, { person, at, from }: Decision): string =>
  holdIdOf(`${from?.run ?? run} ${accountOf(person)} ${at}`);

/** A release whose pull request is closed has become a destroy. */
export const releasesCommit = (run: Run): boolean => traitsOf(run).releasesCommit && !isRemoval(kindOf(run));

/**
 * A plan that is newer than a hold on its whole environment has no item of its own, so another plan's stands in. Any
 * other hold of another plan binds nothing here, but still refuses its values.
 */
async function holdsOfPlan(
  table: Pick<Table, 'query'>,
  { repository, plan, environment }: HoldAddress,
): Promise<Hold[]> {
  const all = await listHolds(table, repository, environment);
  const general = all.filter((one) => isActive(one) && one.cause.is === 'person' && one.cause.everyPlan);
  const own = all.filter((one) => one.plan === plan);
  const foreign = all
    .filter((one) => one.plan !== plan)
    .map(({ lifted: _lifted, ...one }): Hold => ({ ...one, state: 'ended', refused: acrossPlans(one.refused) }))
    .filter(({ refused }) => refused.length > 0);
  return [...new Map([...foreign, ...general, ...own].map((one) => [one.id, one])).values()];
}

/**
 * The holds, in every state, of the environments that the run writes to. Makes no request for a preview that writes
 * to no protected environment.
 */
export async function holdsOfRun(
  table: Pick<Table, 'query'>,
  run: Run,
  protects: readonly string[] = run.settings.protects ?? [],
): Promise<Hold[]> {
  if (run.scope !== mainScope && protects.length === 0) return [];
  const environments = [...new Set([run.environment, ...protects])];
  const holds = await Promise.all(environments.map((one) => holdsOfPlan(table, holdAddress(run, one))));
  return holds
    .flat()
    .filter(({ scope, environment }) => scope === run.scope || (scope === mainScope && protects.includes(environment)));
}

/** A preview's removal is never held, and neither is one that needs no approval. */
const canBeHeld = (run: Run): boolean =>
  releasesCommit(run) ||
  traitsOf(run).appliesReleased ||
  (isRemoval(kindOf(run)) && run.scope === mainScope && (run.settings.protects ?? []).length > 0);

/**
 * The holds that stop this run. A `plan` run gets those that would stop its apply. An undo ignores the hold that was
 * set by undoing the same release, and a rollback or its repair those of rollbacks.
 */
export function bindingHolds(run: Run, holds: readonly Hold[]): Hold[] {
  if (!canBeHeld(run) && kindOf(run) !== 'plan') return [];
  const { review } = run.approval;
  const isDue = ({ state, cause }: Hold): boolean =>
    state === 'dormant' && cause.is === 'pull-request' && cause.pullRequest === review?.pullRequest;
  return holds.filter((one) => (isActive(one) && !isOwnUndo(run, one.cause)) || isDue(one));
}

/** Whether a hold was set, or a rollback written, after the run's request was made. Nothing that was decided on that request then counts. */
export async function isHeldSinceRequest(table: Table, run: Run): Promise<boolean> {
  return canBeHeld(run) && isHeldBy(table, run, await holdsOfRun(table, run));
}

/** {@link isHeldSinceRequest} for a caller that has already read the run's holds. */
export async function isHeldBy(table: Table, run: Run, holds: readonly Hold[]): Promise<boolean> {
  if (!canBeHeld(run)) return false;
  const findings = findingsOf(run.approval);
  const at = findings && (await rolledBackAt(table, run, holds));
  if (at && at !== findings.rolledBackAt) return true;
  return bindingHolds(run, holds).some((one) => !isShown(run, one)) || isApprovedBeforeLift(table, run, holds);
}

/** When a rollback last wrote to the release's scope. Every rollback leaves a hold, so without one this makes no request. */
export async function rolledBackAt(table: Table, run: Run, holds: readonly Hold[]): Promise<string | undefined> {
  if (!releasesCommit(run) || !holds.some(({ cause }) => cause.is === 'rollback')) return undefined;
  return liveCommitsOf(await readHead(table, runScope(run)))?.at;
}

/** In CI, a hold can be set and lifted without a step of this run in between. */
async function isApprovedBeforeLift(table: Table, run: Run, holds: readonly Hold[]): Promise<boolean> {
  const findings = findingsOf(run.approval);
  if (!findings || !hasRequest(run)) return false;
  const lifts = holds
    .filter(({ at, votes, cause }) => at > (findings.lastHoldAt ?? '') && votes.length > 0 && !isOwnUndo(run, cause))
    .flatMap(({ lifted }) => lifted?.at ?? []);
  const decisions = lifts.length === 0 ? [] : await readDecisions(table, requestKeyOf(run));
  return decisions.some(({ verdict, at }) => verdict === 'approve' && lifts.some((lift) => at <= lift));
}

export const isShown = ({ approval }: Run, hold: Hold): boolean =>
  findingsOf(approval)?.holds.some((one) => isSameHold(one, hold)) ?? false;

export const isSameHold = (one: Pick<Hold, 'id' | 'environment'>, other: Pick<Hold, 'id' | 'environment'>): boolean =>
  one.id === other.id && one.environment === other.environment;

export interface Guard {
  readonly protects: readonly string[];
  readonly heldOnly: boolean;
}

/**
 * The environments whose approvers decide on an apply: the protected ones that it writes to, and its own while that is
 * held. A run that once required approval still does, even if the policy has been relaxed.
 */
export async function guardOf(table: Pick<Table, 'query'>, run: Run, written: readonly string[]): Promise<Guard> {
  const before = run.settings.heldOnly ? [] : (run.settings.protects ?? []);
  const protects = [...new Set([...before, ...written])].sort();
  // A run that needed no approval and has started writing finishes.
  if (protects.length > 0 || (run.round > 1 && !run.settings.gated)) return { protects, heldOnly: false };
  const heldOnly = bindingHolds(run, await holdsOfRun(table, run, [])).length > 0;
  return { protects: heldOnly ? [run.environment] : [], heldOnly };
}
