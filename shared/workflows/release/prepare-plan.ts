import { holdsOfRun } from '../../approvals/gate/holds-of-run.ts';
import { advised } from '../../errors/advice.ts';
import { type Problem, withAdvice } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { type LoadedPlan, loadPlanOrEndRun, protectedEnvironments } from '../../lifecycle/plan/load-plan.ts';
import { prepareLines } from '../../lifecycle/prepare/prepare-lines.ts';
import { validateRecreate } from '../../lifecycle/prepare/validate-recreate.ts';
import { prepareRules } from '../../lifecycle/rules/plan-ruling.ts';
import { checkCommitAge } from '../../lifecycle/start/check-commit.ts';
import { sourceOfMoves } from '../../lifecycle/transfer/follow-moves.ts';
import { predecessorOf } from '../../lifecycle/transfer/transfer-ownership.ts';
import type { Freeze } from '../../model/approval/freeze.ts';
import { type Hold, holdText, isActive } from '../../model/approval/hold.ts';
import { ledgerVersions } from '../../model/approval/plan-document.ts';
import { plannedBranch } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { reviewsOnce } from '../../policy/review-once.ts';
import { windowsOf } from '../../policy/windows.ts';
import type { MergeResult } from '../../ports/code-host.ts';
import { endingAdvice } from '../../render/text/approval/hold-commands.ts';
import { showMergeRerun } from '../../reporting/publish/github/merge-comment.ts';
import type { Ports } from '../../runtime/ports.ts';
import { findActiveFreeze, frozenProblem } from '../../store/freezes/active-freeze.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { prefetchForStep } from '../../store/repositories/prefetch.ts';
import { repeatStep } from '../../store/runs/repeat-step.ts';
import { planStateKey } from '../../store/runs/run-store.ts';
import { syncScanSchedules } from '../../store/scans/update-schedule.ts';
import { scopeKey } from '../../table/keys.ts';
import { quoted } from '../../text/quoted.ts';
import { promotionWarnings } from '../promotion/gate.ts';
import { verifyProblems } from '../promotion/verify-lines.ts';
import { findEarlierMerges } from './earlier-merges.ts';
import { approvalSettings } from './plan-for-approval.ts';

/** A plan takes no lease. An outdated commit is planned with a warning. */
export async function preparePlan(base: Ports, run: Run): Promise<void> {
  await showMergeRerun(base, run);
  const { files } = await prefetchForStep(base, { ...run, plan: run.plan.path });
  const ports = traitsOf(run).hasReadOnlyAccess ? await atMergeResult(files, run) : files;
  if (!ports) return;
  const loaded = await loadPlanOrEndRun(ports, run);
  if (!loaded || !(await acceptsOptions(ports, run, loaded))) return;
  const fromBranch = plannedBranch(run);
  const ofCommit = await (fromBranch === undefined
    ? staleWarnings(ports, run)
    : branchPlanNotes(ports, run, fromBranch, ports !== files));
  const predecessor = (await predecessorOf(ports, run)) ?? (await sourceOfMoves(ports, run, loaded));
  const isBeforeMerge =
    fromBranch === undefined ? traitsOf(run).hasReadOnlyAccess : fromBranch !== run.repository.defaultBranch;
  // A scope that takes over another's resources has no release of its own to compare with.
  const earlierMerges =
    isBeforeMerge && !predecessor
      ? await findEarlierMerges(files, run, loaded.policy, fromBranch === undefined || ports !== files)
      : undefined;
  // Show the approvals that an apply would require.
  const protects = protectedEnvironments(ports, run, loaded);
  const windows = windowsOf(loaded.policy, [run.environment, ...protects]);
  const freeze = await findActiveFreeze(ports, { ...run, settings: definedFields({ protects, windows }) });
  const before = predecessor ? { predecessor: scopeKey(predecessor) } : {};
  const protection = protects.length > 0 ? { protects } : {};
  const rules = await prepareRules(ports, run, loaded.policy, protects);
  const review = await reviewSettings(ports, run, loaded, protects);
  // A merge preview that can be approved shows its holds with its request.
  const holds = review.reviewsOnce ? [] : (await holdsOfRun(ports.table, run, protects)).filter(isActive);
  await prepareLines(ports, run, loaded, {
    kind: 'plan',
    warnings: [
      ...loaded.warnings,
      ...ofCommit,
      ...(await verifyProblems(ports, run, loaded)),
      ...(await promotionWarnings(ports, run, loaded)),
      ...rules.warnings,
      ...(freeze ? [freezeWarning(freeze)] : []),
      ...holds.slice(0, maxHoldWarnings).map((hold) => holdWarning(hold, loaded)),
    ],
    settings: {
      ...before,
      ...definedFields({ earlierMerges }),
      ...protection,
      ...review,
      ...rules.settings,
    },
  });
}

const freezeWarning = (freeze: Freeze): Problem =>
  freeze.window?.opens
    ? withAdvice(frozenProblem(freeze), 'An apply that starts before then waits for the window.')
    : frozenProblem(freeze);

const maxHoldWarnings = 3;

const holdWarning = (hold: Hold, { policy }: LoadedPlan): Problem => ({
  code: 'ENV_HELD',
  message: holdText(hold),
  ...advised(
    'An apply needs a new approval, whatever the rules allow.',
    ...endingAdvice(policy, hold, 'vote to lift the hold'),
  ),
});

async function staleWarnings(ports: Ports, run: Run): Promise<Problem[]> {
  const head = await readHead(ports.table, runScope(run));
  const age = head ? await checkCommitAge(ports, run, head) : undefined;
  return age?.is === 'stale' ? [{ code: 'STALE', message: age.why }] : [];
}

/** Updates the scan schedules and validates the run's options. Returns false if that ended the run. */
export async function acceptsOptions(ports: Ports, run: Run, loaded: LoadedPlan): Promise<boolean> {
  await syncScanSchedules(ports, run.repository, loaded.policy);
  const problem = await validateRecreate(ports, run, loaded);
  if (problem) await closeEarly(ports, run, 'failed', problem);
  return problem === undefined;
}

/**
 * Tells the reader of a plan from a branch what it shows.
 * @param isMerged the files come from the merge result, not from the branch's commit.
 */
async function branchPlanNotes(
  { codeHost }: Pick<Ports, 'codeHost'>,
  { repository, commit, environment, request }: Run,
  branch: string,
  isMerged: boolean,
): Promise<Problem[]> {
  const base = repository.defaultBranch;
  const limits = traitsOf({ request }).hasReadOnlyAccess ? ', planned with read-only access' : '';
  const preview: Problem = {
    code: 'MERGE_PREVIEW',
    message: `This is what merging ${quoted(branch)} into ${base} would change in ${environment}${limits}.`,
  };
  // The review role plans the default branch itself in the same way.
  if (branch === base) return [];
  const tip = isMerged ? undefined : await codeHost.defaultTip(repository);
  const relation = tip === undefined ? 'same' : await codeHost.ancestry(repository, commit, tip);
  if (relation !== 'behind' && relation !== 'diverged') return [preview];
  const message = `${quoted(branch)} lacks commits of ${base}, so this plan may appear to revert them.`;
  return [preview, { code: 'BRANCH_BEHIND', message, hint: `Merge ${base} into the branch and plan again.` }];
}

/**
 * Prepares a merge preview for being approved, if the policy allows that. The run stays a read-only plan.
 * @param ports reading the merge result's files.
 */
async function reviewSettings(
  ports: Ports,
  run: Run,
  { policy, onFailure }: LoadedPlan,
  protects: readonly string[],
): Promise<RunSettings> {
  if (!traitsOf(run).hasReadOnlyAccess || ports.keyless || !reviewsOnce(policy, protects)) return {};
  const state = ledgerVersions(await readLedger(ports.table, runScope(run)));
  await ports.objects.put(planStateKey(run), JSON.stringify(state), { ifAbsent: true });
  const { expiresMs, approvers, required, allowSelf, channels } = await approvalSettings(ports, policy, protects, run);
  const previewed = definedFields({ tree: await ports.codeHost.treeId?.(run.repository, run.commit), onFailure });
  return { reviewsOnce: true, previewed, ...definedFields({ expiresMs, approvers, required, allowSelf, channels }) };
}

const longestWaitMs = 120_000;
const pollSeconds = 10;

/**
 * Ports that read a merge preview's files from the merge result. The run keeps the head as its commit, so its check appears on the pull request.
 * Undefined if the step was queued again or the run has ended: planning a head that is behind would appear to revert other people's releases.
 */
async function atMergeResult(ports: Ports, run: Run): Promise<Ports | undefined> {
  const { codeHost } = ports;
  const result = await codeHost.mergeResult?.(run.repository, run.commit);
  if (result === undefined) return ports;
  if (typeof result !== 'string') {
    const source = (commit: string): string => (commit === run.commit ? result.commit : commit);
    const file: typeof codeHost.file = (repository, path, commit) => codeHost.file(repository, path, source(commit));
    return {
      ...ports,
      codeHost: {
        ...codeHost,
        file,
        archive: (repository, commit, only) => codeHost.archive(repository, source(commit), only),
        treeId: async (repository, commit) => codeHost.treeId?.(repository, source(commit)),
      },
    };
  }
  if (result === 'pending' && ports.clock.now() - Date.parse(run.request.startedAt) < longestWaitMs) {
    await repeatStep(ports, run, pollSeconds);
  } else {
    // Someone is waiting for this plan, and their branch may have no pull request yet. They get a warning instead.
    if (plannedBranch(run) !== undefined) return ports;
    const message = whyNotPlanned(result, run.repository.defaultBranch);
    const hint = 'Each push to an open pull request gets a new merge preview.';
    await closeEarly(ports, run, 'stale', { code: 'STALE', message, hint });
  }
  return undefined;
}

const whyNotPlanned = (result: Extract<MergeResult, string>, branch: string): string =>
  ({
    conflict: `This branch is behind ${branch} and conflicts with it, so there is no merge result to plan. Resolve the conflicts and push.`,
    pending: `This branch is behind ${branch}, and GitHub did not compute the merge result in time. Update the branch, or re-run this check.`,
    closed: `This commit is behind ${branch} and is no longer the head of an open pull request.`,
  })[result];
