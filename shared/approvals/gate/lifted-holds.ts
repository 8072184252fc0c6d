/** Which holds the approval of a release lifts (P7). */

import type { ShownHold } from '../../model/approval/gate-findings.ts';
import { type Hold, isActive } from '../../model/approval/hold.ts';
import type { PlanDocument } from '../../model/approval/plan-document.ts';
import type { Policy } from '../../model/config/policy.ts';
import { modeOf } from '../../model/run/mode.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { among } from '../../model/run/status/possible-approvers.ts';
import { mainScope } from '../../plan/scope.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { liveCommitsOf, readHead } from '../../store/ledger/head.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { releasesCommit } from './holds-of-run.ts';
import { isReleased } from './is-released.ts';
import { isOfRollback } from './rollback-holds.ts';

/** What approving the run's plan would do to a hold, for its request to say. Undefined if the hold would stay. */
export async function liftByApproval(
  ports: Ports,
  run: Run,
  document: PlanDocument,
  hold: Hold,
): Promise<ShownHold['lift']> {
  if (!(await canLift(ports, run, document, hold))) return undefined;
  if (isReleasedBy(run, hold) || run.settings.allowSelf || !modeOf(ports).countsApprovals) return { without: [] };
  return { without: await barredAuthorsOf(ports, run.repository, await loadPolicy(ports, run.repository), hold) };
}

/** Whether this is a release that answers the hold, whoever approves it. */
export async function canLift(ports: Ports, run: Run, { lines }: PlanDocument, hold: Hold): Promise<boolean> {
  const isWhole = releasesCommit(run) && !traitsOf(run).isPartial && !lines.some(({ leftOut }) => leftOut);
  const isOwn = hold.scope === run.scope && (hold.environment === run.environment || hold.scope !== mainScope);
  if (!isWhole || !isOwn || !isActive(hold) || ports.codeHost.unverified) return false;
  return !(await isStillAhead(ports, run, hold)) && !(await onlyRepairs(ports, run, hold));
}

/** The approval is then counted without the held commit's authors, as for each commit that the run releases. */
export const isReleasedBy = ({ approval }: Run, hold: Hold): boolean =>
  approval.unreleased?.commits.some(({ sha }) => sha === hold.commit) ?? false;

/** Whether the held commit is on the branch, and the release does not contain it. */
async function isStillAhead(ports: Ports, run: Run, { commit }: Hold): Promise<boolean> {
  if (commit === undefined || (await isOnBranch(ports, run, commit, run.commit))) return false;
  const tip = await ports.codeHost.branchTip(run.repository, run.branch);
  return tip !== undefined && isOnBranch(ports, run, commit, tip);
}

/** Until a rollback has written, a repair applies the faulty commit. Approving it does not say that the fault is fixed. */
async function onlyRepairs({ table }: Ports, run: Run, hold: Hold): Promise<boolean> {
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
