import { advised } from '../../errors/advice.ts';
import { codedError, type Problem } from '../../errors/error.ts';
import type { GateFindings } from '../../model/approval/gate-findings.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import { rollbackStep } from '../../model/run/advice/run-steps.ts';
import { hasPurpose, isRemoval } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isPartialRun } from '../../model/run/purpose/selection.ts';
import { followsBranch, type Run, runScope } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import type { Repository, TipQuery } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type Head, liveCommitsOf } from '../../store/ledger/head.ts';
import { isOnBranch, mayTrailTip } from '../../store/repositories/branch-order.ts';
import { latestRuns, recentRuns } from '../../store/runs/latest-runs.ts';
import { isNewer, otherOpenRuns } from '../../store/runs/open-runs.ts';

/** What a run should do, given the current state of its branch or pull request (P6). */
export type CommitVerdict = { readonly is: 'apply' | 'destroy' } | OutdatedVerdict;

/** Why a run can no longer be applied. */
export interface OutdatedVerdict {
  readonly is: 'superseded' | 'stale';
  readonly why: string;
  /** Set if the reason has details. */
  readonly problem?: Problem;
  /** A newer commit exists. From {@link checkStillCurrent}: and its run may still take over. */
  readonly newer?: true;
}

/** Decides from the current branch or pull request, because events arrive late, twice and out of order. The verdict is authoritative only under the lease. */
export async function checkBranchState(ports: Pick<Ports, 'codeHost' | 'table'>, run: Run): Promise<CommitVerdict> {
  if (run.request.intent === 'destroy') return { is: 'destroy' };
  const former = await checkDefaultBranch(ports, run);
  if (former) return former;
  // What has been live here may come back, even after a force push.
  if (traitsOf(run).appliesReleased) return { is: 'apply' };
  if (!followsBranch(run)) return run.request.intent === 'apply' ? checkOnBranch(ports, run) : { is: 'apply' };
  if (hasPurpose(run, 'clean-up')) return checkAbandoned(ports, run);
  if (run.pullRequest === undefined) return checkTip(ports, run);
  // mutation-point: pull-request.read-live-state
  const pullRequest = await ports.codeHost.pullRequest(run.repository, run.pullRequest);
  // A runner without a token cannot ask, which does not mean that the pull request is closed.
  if (!pullRequest && run.request.options.localUser !== undefined && !ports.codeHost.deliveries) return { is: 'apply' };
  if (!pullRequest) await currentRepository(ports, run);
  if (!pullRequest?.open)
    return isPartialRun(run) ? { is: 'superseded', why: 'The pull request is closed.' } : { is: 'destroy' };
  // Check again here, because anyone with the webhook secret can forge the payload.
  if (pullRequest.head.fork)
    return {
      is: 'superseded',
      why: `Pull request #${run.pullRequest} comes from a fork, so it gets no secrets and is not applied.`,
    };
  // mutation-point: pull-request.check-head
  if (pullRequest.head.sha === run.commit) return { is: 'apply' };
  return {
    is: 'superseded',
    newer: true,
    why: `Commit ${pullRequest.head.sha.slice(0, 7)} is the head of pull request #${run.pullRequest} now.`,
  };
}

/**
 * The repository as an installation's code host has it now. GitHub answers 404 both for what is gone and for what the App may not read, so
 * this must succeed before a missing branch or pull request counts.
 * @throws LockkeeperError CODE_HOST if the App has no access. The step is then retried.
 */
async function currentRepository(
  { codeHost }: Pick<Ports, 'codeHost'>,
  { repository }: Run,
): Promise<Repository | undefined> {
  if (!codeHost.deliveries) return undefined;
  const found = await codeHost.repository(repository);
  if (found) return found;
  throw codedError('CODE_HOST', `The GitHub App cannot read ${repository.owner}/${repository.name}.`);
}

/** Only the current default branch may change its scope, whoever started the run. */
async function checkDefaultBranch(ports: Pick<Ports, 'codeHost'>, run: Run): Promise<OutdatedVerdict | undefined> {
  const found =
    run.scope === mainScope && run.pullRequest === undefined ? await currentRepository(ports, run) : undefined;
  if (!found) return undefined;
  const { id, owner, name, defaultBranch } = run.repository;
  if (found.id !== id) return { is: 'superseded', why: `${owner}/${name} is the name of another repository now.` };
  const branch = followsBranch(run) ? run.branch : defaultBranch;
  return found.defaultBranch === branch
    ? undefined
    : { is: 'superseded', why: `The default branch is ${found.defaultBranch} now, not ${branch}.` };
}

/** A commit that a user chose need not be the tip, but a force push withdraws it like any other. */
async function checkOnBranch(ports: Pick<Ports, 'codeHost' | 'table'>, run: Run): Promise<CommitVerdict> {
  const { codeHost } = ports;
  const removed = { is: 'superseded', why: `Commit ${run.commit.slice(0, 7)} is no longer on ${run.branch}.` } as const;
  if (codeHost.isRemoved) {
    const wasPushed = (): Promise<boolean> => hasSeen(ports, run, (gate) => gate.atTip ?? gate.trailsTip);
    return run.scope === mainScope && (await codeHost.isRemoved(run, wasPushed)) ? removed : { is: 'apply' };
  }
  // A local run may apply a commit under the name of a branch that never had it.
  const { options, retryOf } = run.request;
  const isKnown = options.wasOnBranch ?? run.approval.gate?.wasOnBranch;
  if (!isKnown && !(retryOf && (await hasSeen(ports, run, (gate) => gate.wasOnBranch)))) return { is: 'apply' };
  const tip = await codeHost.branchTip(run.repository, run.branch);
  // mutation-point: gate.on-branch
  return tip !== undefined && (await isOnBranch(ports, run, run.commit, tip)) ? { is: 'apply' } : removed;
}

/** Whether this run or an earlier one of its commit and branch has made the finding. */
async function hasSeen(
  { table }: Pick<Ports, 'table'>,
  run: Run,
  finding: (gate: GateFindings) => true | undefined,
): Promise<boolean> {
  return [run, ...(await recentRuns(table, run.repository.id))].some(
    ({ commit, branch, approval: { gate } }) => commit === run.commit && branch === run.branch && gate && finding(gate),
  );
}

/** The clean-up destroys only if the code host confirms that the pull request is closed or the branch deleted. */
async function checkAbandoned(ports: Pick<Ports, 'codeHost'>, run: Run): Promise<CommitVerdict> {
  const { repository, pullRequest, branch } = run;
  if (pullRequest === undefined) {
    if (branch === repository.defaultBranch) return { is: 'superseded', why: `${branch} is the default branch.` };
    if ((await ports.codeHost.branchTip(repository, branch)) !== undefined)
      return { is: 'superseded', why: `Branch ${branch} exists again.` };
    await currentRepository(ports, run);
    return { is: 'destroy' };
  }
  const pull = await ports.codeHost.pullRequest(repository, pullRequest);
  // mutation-point: clean-up.still-closed
  if (pull && !pull.open) return { is: 'destroy' };
  return {
    is: 'superseded',
    why: pull ? `Pull request #${pullRequest} is open.` : `Pull request #${pullRequest} was not found.`,
  };
}

/** A push is applied only while its commit is the branch tip, or in a chain of environments, on the branch. */
async function checkTip(ports: Pick<Ports, 'codeHost'>, run: Run): Promise<CommitVerdict> {
  const tip = await ports.codeHost.branchTip(run.repository, run.branch);
  if (tip === run.commit) return { is: 'apply' };
  if (tip === undefined) return { is: 'superseded', why: `Branch ${run.branch} was deleted.` };
  // The promotion gate decides whether it is still this commit's turn.
  // mutation-point: promotion.on-branch
  if (mayTrailTip(run) && (await isOnBranch(ports, run, run.commit, tip))) return { is: 'apply' };
  return { is: 'superseded', newer: true, why: `Commit ${tip.slice(0, 7)} is the tip of ${run.branch} now.` };
}

/** Returns why a run that requires approval is outdated, if it is. Such a run never changes kind; another run takes over. */
export async function checkStillCurrent(
  ports: Ports,
  run: Run,
  head: Head | undefined,
): Promise<OutdatedVerdict | undefined> {
  const verdict =
    (run.request.intent === 'destroy' ? await checkDefaultBranch(ports, run) : undefined) ??
    (await checkBranchState(ports, run));
  if (verdict.is === 'superseded' && verdict.newer && !(await isSuccessorUnderWay(ports, run)))
    return { is: verdict.is, why: verdict.why };
  if (verdict.is === 'superseded' || verdict.is === 'stale') return verdict;
  // Commit age does not matter for a removal. The approval check detects ledger changes.
  if (isRemoval(run.kind))
    return verdict.is === 'apply' && followsBranch(run)
      ? { is: 'superseded', why: 'The pull request was reopened.' }
      : undefined;
  if (verdict.is === 'destroy') return { is: 'superseded', why: 'The pull request is closed.' };
  return checkScopeHistory(ports, run, head);
}

/** A newer commit may start no run, or its webhook may be lost. Locally, its run starts only when somebody applies it. */
async function isSuccessorUnderWay(ports: Pick<Ports, 'codeHost' | 'table'>, run: Run): Promise<boolean> {
  if (!ports.codeHost.deliveries) return true;
  return (await latestRuns(ports, run.repository.id)).some(
    (other) =>
      followsBranch(other) &&
      !isPartialRun(other) &&
      runScope(other) === runScope(run) &&
      isNewer(other, run) &&
      !hasEnded(other),
  );
}

/** Checks the commit against what was applied or destroyed in the scope. Authoritative only under the lease. */
export async function checkScopeHistory(
  ports: Ports,
  run: Run,
  head: Head | undefined,
): Promise<OutdatedVerdict | undefined> {
  if (!head || traitsOf(run).appliesReleased) return undefined;
  for (const check of [checkRolledBack, checkCommitAge, checkJobOrder, checkTombstone]) {
    const verdict = await check(ports, run, head);
    if (verdict.is === 'superseded' || verdict.is === 'stale') return verdict;
  }
  return undefined;
}

/** Ends an ungated run that a rollback has overtaken. The rollback's hold does not stop such a run's later rounds. */
async function checkRolledBack(_ports: Ports, { round, settings, request }: Run, head: Head): Promise<CommitVerdict> {
  const live = liveCommitsOf(head);
  return live && round > 1 && !settings.gated && live.at > request.startedAt
    ? { is: 'superseded', why: `Run ${live.run} has rolled the environment back.` }
    : { is: 'apply' };
}

/** A manual run is stale if its commit is older than the last applied one. The tip never is, since resetting a branch is deliberate. */
export async function checkCommitAge(ports: Pick<Ports, 'codeHost'>, run: Run, head: Head): Promise<CommitVerdict> {
  if (followsBranch(run)) return { is: 'apply' };
  const last = head.history.at(-1);
  if (last === undefined || last.sha === run.commit) return { is: 'apply' };
  const isOlder =
    head.history.some(({ sha }) => sha === run.commit) ||
    (await ports.codeHost.ancestry(run.repository, run.commit, last.sha)) === 'behind';
  if (!isOlder || (await isTip(ports, run, last))) return { is: 'apply' };
  const older = `Commit ${run.commit.slice(0, 7)} is older than ${last.sha.slice(0, 7)}, which is already applied in this scope.`;
  if (run.scope !== mainScope || last.partial) return staleAfter(last, older);
  if (last.live?.commit === run.commit && Object.keys(last.live.lines).length === 0) return alreadyLive(run, last.sha);
  const why = last.live
    ? `Commit ${run.commit.slice(0, 7)} is older than ${last.sha.slice(0, 7)}, so only a rollback can apply it.`
    : older;
  const wasHere = head.history.some(({ sha }) => sha === run.commit);
  // The policy is not loaded yet, and with several plans a rollback must name one.
  const back = rollbackStep(run, wasHere ? run.commit : undefined, { plan: run.plan.name });
  return { is: 'stale', why, problem: { code: 'STALE', message: why, next: [{ ...back, to: 'go back' }] } };
}

function alreadyLive({ commit }: Run, newer: string): CommitVerdict {
  const why = `Commit ${commit.slice(0, 7)} is already live, through a rollback from ${newer.slice(0, 7)}.`;
  const hint = `No action needed. To release again, apply ${newer.slice(0, 7)} or a later commit.`;
  return { is: 'stale', why, problem: { code: 'STALE', message: why, hint, details: { live: true } } };
}

/** After a partial release, the older commit's other changes may be released nowhere. */
function staleAfter(last: Head['history'][number] | undefined, why: string): CommitVerdict {
  if (!last?.partial) return { is: 'stale', why };
  const commit = last.sha.slice(0, 7);
  const message = `${why} Only a part of ${commit} was applied, so other changes may still be unreleased.`;
  const hint = `Apply ${commit} or a later commit without \`--only\` and \`--target\`.`;
  return { is: 'stale', why, problem: { code: 'STALE', message, hint } };
}

/** CI jobs start in any order, and can be run again. An older one must neither undo a newer one nor end its request. */
async function checkJobOrder(ports: Pick<Ports, 'codeHost' | 'table'>, run: Run, head: Head): Promise<CommitVerdict> {
  const { commit, branch, pullRequest } = run;
  if (!ports.codeHost.newerCommit) return { is: 'apply' };
  const open = (await otherOpenRuns(ports, run, head.openRuns)).filter(
    (other) => !isRemoval(other.kind) && !traitsOf(other).appliesReleased,
  );
  const known = [...head.history.slice(-1).map(({ sha }) => sha), ...open.map((other) => other.commit)];
  const others = [...new Set(known)].filter((sha) => sha !== commit);
  // mutation-point: runner.older-job
  const newer =
    others.length > 0 ? await ports.codeHost.newerCommit({ commit, branch, pullRequest, others }) : undefined;
  if (newer === undefined) return { is: 'apply' };
  const why = `Commit ${newer.slice(0, 7)} was pushed after ${commit.slice(0, 7)}, and its job has already run in this scope.`;
  if (!open.some((other) => other.commit === newer)) return staleAfter(head.history.at(-1), why);
  const advice = advised('Its run is still open.', { verb: 'status', to: 'see what it waits for' });
  return { is: 'stale', why, problem: { code: 'STALE', message: why, ...advice, details: { waiting: newer } } };
}

async function isTip(
  { codeHost }: Pick<Ports, 'codeHost'>,
  { repository, commit, branch, pullRequest }: Run,
  applied: TipQuery['applied'],
): Promise<boolean> {
  if (codeHost.isTip) return codeHost.isTip({ commit, branch, pullRequest, applied });
  const tip =
    pullRequest === undefined
      ? await codeHost.branchTip(repository, branch)
      : (await codeHost.pullRequest(repository, pullRequest))?.head.sha;
  return tip === commit;
}

/** Only a pull request's head or a branch tip may recreate a destroyed scope (P5). A branch unknown to the code host is allowed. */
async function checkTombstone(ports: Pick<Ports, 'codeHost'>, run: Run, head: Head): Promise<CommitVerdict> {
  if (!head.tombstone || followsBranch(run)) return { is: 'apply' };
  const tip = await ports.codeHost.branchTip(run.repository, run.branch);
  if (tip === undefined || tip === run.commit) return { is: 'apply' };
  const last = head.history.at(-1);
  if (last && ports.codeHost.isTip && (await isTip(ports, run, last))) return { is: 'apply' };
  return {
    is: 'superseded',
    why: `This scope was destroyed at ${head.tombstone.at}, and ${run.commit.slice(0, 7)} is not the tip of ${run.branch}.`,
  };
}
