/** What a person's approval does to the holds that its request showed (P7). */

import type { Decision } from '../../model/approval/decision.ts';
import { type Hold, isActive } from '../../model/approval/hold.ts';
import type { PlanDocument } from '../../model/approval/plan-document.ts';
import type { Policy } from '../../model/config/policy.ts';
import { modeOf } from '../../model/run/mode.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { type RunWithRequest, runScope } from '../../model/run/run.ts';
import { among } from '../../model/run/status/possible-approvers.ts';
import { mainScope } from '../../plan/scope.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import { announceHolds } from '../../reporting/publish/notifications/announce-holds.ts';
import { publishSoakAgain } from '../../reporting/publish/publish-again.ts';
import type { Ports } from '../../runtime/ports.ts';
import { updateHold } from '../../store/holds/holds.ts';
import { liveCommitsOf, readHead } from '../../store/ledger/head.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { isoNow } from '../../time/timestamps.ts';
import { evaluateDecisions } from '../decisions/evaluate-decisions.ts';
import { approversOfRequest } from '../evaluate-request.ts';
import { valuesOfRun } from '../gate/declared-values.ts';
import { holdAddress, holdsOfRun, isShown, releasesCommit } from '../gate/holds-of-run.ts';
import { isReleased } from '../gate/is-released.ts';
import { isOfRollback } from '../gate/rollback-holds.ts';

/**
 * Lifts the holds that this release answers, and stops refusing the values that it writes. Does nothing for a release
 * that is empty or that rules allowed. Safe to repeat.
 */
export async function answerHolds(
  ports: Ports,
  run: RunWithRequest,
  policy: Policy,
  document: PlanDocument,
): Promise<void> {
  const { decisions = [], allowedBy } = run.approval.consumed ?? {};
  if (decisions.length === 0 || allowedBy || traitsOf(run).appliesReleased) return;
  const holds = await holdsOfRun(ports.table, run);
  // During a GitHub outage, the plan file's values stay refused.
  const approved = await valuesOfRun(ports, run, document, ports.codeHost.unverified ? [] : holds);
  const isWhole = releasesCommit(run) && !traitsOf(run).isPartial && !document.lines.some(({ leftOut }) => leftOut);
  const lifted = { at: isoNow(ports.clock), by: decisions.map(({ person }) => person.name), run: run.id };
  for (const hold of holds) {
    if (hold.scope !== run.scope) continue;
    const lifts = isWhole && (await isAnswered(ports, run, policy, hold, decisions));
    // `holds` includes other plans' holds. An active one covers every plan, so this plan's own copy is updated.
    const plan = isActive(hold) ? run.plan.name : hold.plan;
    const after = await updateHold(ports, { ...holdAddress(run, hold.environment), plan }, hold.id, (now) => {
      const refused = now.refused.filter((value) => !approved.has(value));
      if (lifts && isActive(now)) return { refused, state: 'ended', lifted };
      return refused.length < now.refused.length ? { refused } : undefined;
    });
    if (after?.lifted?.run !== run.id || !modeOf(ports).publishes) continue;
    await announceHolds(ports, run.repository, [after]);
    if (after.scope === mainScope) await publishSoakAgain(ports, policy, run);
  }
}

async function isAnswered(
  ports: Ports,
  run: RunWithRequest,
  policy: Policy,
  hold: Hold,
  decisions: readonly Decision[],
): Promise<boolean> {
  const isOwn = hold.environment === run.environment || hold.scope !== mainScope;
  if (!isActive(hold) || !isShown(run, hold) || !isOwn || ports.codeHost.unverified) return false;
  if ((await isStillAhead(ports, run, hold)) || (await onlyRepairs(ports, run, hold))) return false;
  // The approval was counted for each of the commits that it releases, without that commit's authors.
  if (run.approval.unreleased?.commits.some(({ sha }) => sha === hold.commit)) return true;
  const eligible = await approversOfRequest(ports, run, policy, decisions);
  // mutation-point: gate.lift-without-authors
  const others = { ...eligible, own: await barredAuthorsOf(ports, run.repository, policy, hold), earlierAuthors: [] };
  return evaluateDecisions(decisions, others).verdict === 'approve';
}

/** Whether the held commit is on the branch, and the release does not contain it. */
async function isStillAhead(ports: Ports, run: RunWithRequest, { commit }: Hold): Promise<boolean> {
  if (commit === undefined || (await isOnBranch(ports, run, commit, run.commit))) return false;
  const tip = await ports.codeHost.branchTip(run.repository, run.branch);
  return tip !== undefined && isOnBranch(ports, run, commit, tip);
}

/** Until a rollback has written, a repair applies the faulty commit. Approving it does not say that the fault is fixed. */
async function onlyRepairs({ table }: Ports, run: RunWithRequest, hold: Hold): Promise<boolean> {
  if (!isOfRollback(hold)) return false;
  const { reconcile, accept } = run.request.options;
  if (Array.isArray(reconcile) || accept !== undefined) return true;
  return hold.commit === run.commit && !liveCommitsOf(await readHead(table, runScope(run)));
}

/**
 * The hold's authors, who do not count toward lifting it. If the other approvers are too few, they count again once
 * their commit is released: the hold could otherwise never end. The values that it refuses stay refused.
 */
export async function barredAuthorsOf(
  ports: Pick<Ports, 'table' | 'codeHost'>,
  repository: Repository,
  policy: Policy,
  hold: Hold,
): Promise<readonly string[]> {
  const { approvers, teams, required } = environmentPolicy(policy, hold.environment);
  const others = approvers?.filter(({ github }) => !among(hold.authors, github));
  const areTooFew = others !== undefined && !teams?.length && others.length < required;
  return areTooFew && (await isReleased(ports, repository, hold)) ? [] : hold.authors;
}
