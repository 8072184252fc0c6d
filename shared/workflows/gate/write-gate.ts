/** The gate that every apply and removal passes under its lease, just before its first write (P7). */

import { denialOf } from '../../approvals/decisions/apply-ruling.ts';
import { evaluateApprovalRequest } from '../../approvals/evaluate-request.ts';
import { bindingHolds, holdsOfRun } from '../../approvals/gate/holds-of-run.ts';
import { isOpposedSinceRequest } from '../../approvals/gate/opposed-since-request.ts';
import { overtakenBy } from '../../approvals/gate/overtaken.ts';
import { holdIfRejected } from '../../approvals/holds/unread-rejection.ts';
import { judgePlan } from '../../approvals/judge-plan.ts';
import { together } from '../../async/together.ts';
import { closeEarly, endAwaitingRun, findBlockingFreeze, hasWritten } from '../../lifecycle/finish/close-early.ts';
import { currentWindows } from '../../lifecycle/plan/current-windows.ts';
import type { LoadedPlan } from '../../lifecycle/plan/load-plan.ts';
import {
  type CommitVerdict,
  checkBranchState,
  checkScopeHistory,
  checkStillCurrent,
} from '../../lifecycle/start/check-commit.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { HeldLease } from '../../model/ledger/entry.ts';
import { followsBranch, hasRequest, type Run, type RunWithRequest, runAddress } from '../../model/run/run.ts';
import { type ConsumedApproval, hasBegun, wasApproved } from '../../model/run/run-approval.ts';
import { changedRun } from '../../model/run/run-change.ts';
import type { Ports } from '../../runtime/ports.ts';
import { findActiveFreeze } from '../../store/freezes/active-freeze.ts';
import { ensureHead, type Head } from '../../store/ledger/head.ts';
import { otherOpenRuns } from '../../store/runs/open-runs.ts';
import { freezeKey } from '../../table/keys.ts';
import { readAhead } from '../../table/read-ahead.ts';
import { passChecksGate } from '../checks/gate.ts';
import { passPromotionGate } from '../promotion/gate.ts';
import { consumeApproval } from './consume-approval.ts';
import { replan } from './replan.ts';

/** What a run is about to write. A removal has no plan, and one that needs no approval has not kept the policy. */
export interface GatedWork {
  readonly loaded?: LoadedPlan;
  readonly policy?: Policy;
  /** The protected environments that it writes to. */
  readonly protects?: readonly string[];
}

export type GateVerdict<R extends Run, W extends GatedWork> =
  /** `consumed` is set if the run has made an approval request. */
  | {
      readonly is: 'open';
      readonly run: R;
      readonly work: W;
      readonly head: Head;
      readonly consumed?: ConsumedApproval;
    }
  /** The gate has ended the run, parked it or sent it back to planning. */
  | { readonly is: 'stopped' }
  /** Only for an apply without a request: its pull request is closed, or a hold makes it ask for approval. */
  | { readonly is: 'destroy' | 'held' };

export interface AtGate<W extends GatedWork> {
  readonly lease: HeldLease;
  /** Not always the run's `kind`, which is still `destroy` if a pull request was reopened just now. */
  readonly removes: boolean;
  /** The caller has read the branch or pull request under this lease. */
  readonly isCommitChecked?: boolean;
  /** Called once the commit is known to be current. Returns undefined if it has ended the run. */
  loadWork(): Promise<W | undefined> | W;
}

const stopped = { is: 'stopped' } as const;

/**
 * Decides from the environment, the commit and the effects, whoever started the run and however little it covers. In
 * order: the commit is current and on its branch, it has passed the environments before and its checks, no hold is
 * unanswered, rules or approvers agree, and no freeze or closed window applies.
 */
export async function passWriteGate<R extends Run, W extends GatedWork>(
  ports: Ports,
  initial: R,
  { lease, removes, isCommitChecked = false, loadWork }: AtGate<W>,
): Promise<GateVerdict<R, W>> {
  // A run with a request waits out a freeze instead, and a closed preview is removed anyway.
  const endsIfFrozen = !hasRequest(initial) && !(removes && followsBranch(initial));
  // The head is created before GitHub is asked, so that a later close of the pull request finds the scope and destroys it.
  const [head, table] = await together([
    ensureHead(ports, runAddress(initial), lease),
    readAhead(ports, endsIfFrozen ? [freezeKey(initial.repository.id, initial.environment)] : []),
  ]);
  // Planning and approval take time, and the default branch may have moved since the CI job fetched it.
  if (hasRequest(initial)) await ports.codeHost.refresh?.(initial.repository);
  const commit = await checkCommit(ports, initial, head, { removes, isCommitChecked });
  if (commit.is === 'destroy') return { is: 'destroy' };
  if (commit.is === 'superseded' || commit.is === 'stale') {
    await closeEarly(ports, initial, commit.is, commit.problem ?? commit.why);
    return stopped;
  }
  const work = await loadWork();
  if (!work) return stopped;
  // mutation-point: approval.promotion
  const promoted = work.loaded ? await passPromotionGate(ports, initial, work.loaded) : initial;
  // mutation-point: gate.checks
  const run = promoted && work.loaded ? await passChecksGate(ports, promoted, work.loaded) : promoted;
  if (!run) return stopped;
  const open = { is: 'open', run, work, head } as const;
  if (hasRequest(run) && work.policy) {
    const consumed = await passApproval(ports, run, lease, head, {
      policy: work.policy,
      protects: work.protects ?? [],
    });
    return consumed ? { ...open, consumed } : stopped;
  }
  // Later rounds continue, so that a release is not left half applied.
  // mutation-point: gate.unprotected-hold
  if (work.loaded && run.round === 1 && bindingHolds(run, await holdsOfRun(ports.table, run)).length > 0)
    return { is: 'held' };
  const freeze = endsIfFrozen ? await findBlockingFreeze({ ...ports, table }, run) : undefined;
  if (!freeze) return open;
  await closeEarly(ports, run, 'failed', freeze);
  return stopped;
}

/** Only an apply without a request can still become a destroy. */
async function checkCommit(
  ports: Ports,
  run: Run,
  head: Head,
  { removes, isCommitChecked }: Pick<AtGate<GatedWork>, 'removes' | 'isCommitChecked'>,
): Promise<CommitVerdict> {
  const current = { is: 'apply' } as const;
  if (removes && isCommitChecked) return current;
  if (removes || hasRequest(run)) return (await checkStillCurrent(ports, run, head)) ?? current;
  const verdict = isCommitChecked ? current : await checkBranchState(ports, run);
  return verdict.is === 'apply' ? ((await checkScopeHistory(ports, run, head)) ?? verdict) : verdict;
}

/** A hold voids whatever was decided before it, so the run plans again, and its new request shows the hold. That also stops a run that resumes after a wait. */
async function passApproval(
  ports: Ports,
  run: RunWithRequest,
  lease: HeldLease,
  head: Head,
  work: Required<Pick<GatedWork, 'policy' | 'protects'>>,
): Promise<ConsumedApproval | undefined> {
  if (!hasBegun(run) && run.approval.gate?.q === run.approval.request.q) {
    for (const other of await otherOpenRuns(ports, run, head.openRuns)) await holdIfRejected(ports, other);
  }
  // mutation-point: gate.held-since-request
  if (await mustAskAgain(ports, run)) return void (await replan(ports, run));
  const isHalfDone = hasBegun(run) && (await hasWritten(ports, run));
  const newer = await overtakenBy(ports, run, isHalfDone);
  if (newer) return void (await (newer.asksAgain ? replan(ports, run) : endOvertaken(ports, run, newer.tip)));
  if (await isStoppedSinceWait(ports, run, work, isHalfDone)) return void (await replan(ports, run));
  return consumeApproval(ports, run, lease, work);
}

function endOvertaken(ports: Ports, run: RunWithRequest, newer: string): Promise<void> {
  const message = `Commit ${newer.slice(0, 7)} is now the tip of ${run.branch}, and may change the same lines.`;
  const hint = `Apply ${newer.slice(0, 7)} instead.`;
  const problem = { code: 'SUPERSEDED', message, hint, details: { tip: newer } } as const;
  return endAwaitingRun(ports, run, 'superseded', { problem });
}

/**
 * Whether a run that resumes, such as after a manual step, has to plan again. One that has written finishes unless a
 * rule now denies its plan, so that no half release is left.
 */
async function isStoppedSinceWait(
  ports: Ports,
  run: RunWithRequest,
  { policy, protects }: Required<Pick<GatedWork, 'policy' | 'protects'>>,
  isHalfDone: boolean,
): Promise<boolean> {
  const { consumed } = run.approval;
  if (!consumed || !hasBegun(run)) return false;
  if (isHalfDone)
    return !ports.codeHost.unverified && denialOf(await judgePlan(ports, run, policy, consumed.digest)) !== undefined;
  const current = changedRun(run, { settings: await currentWindows(ports, run, policy, protects) });
  if (await findActiveFreeze(ports, current)) return true;
  return wasApproved(consumed) && (await evaluateApprovalRequest(ports, current, policy)).verdict !== 'approve';
}

/** A plan without changes has consumed its request at once, and releases nothing. */
async function mustAskAgain(ports: Ports, run: RunWithRequest): Promise<boolean> {
  const { consumed, request, gate } = run.approval;
  const isEmpty =
    consumed?.q === request.q && gate?.q !== request.q && consumed.decisions.length === 0 && !consumed.allowedBy;
  return !isEmpty && isOpposedSinceRequest(ports, run);
}
