import { together } from '../../async/together.ts';
import { type Problem, problemOf } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { endsTheRun, loadPlan } from '../../lifecycle/plan/load-plan.ts';
import { checkBranchState, checkScopeHistory } from '../../lifecycle/start/check-commit.ts';
import { takeLease, withLeaseTtl } from '../../lifecycle/start/take-lease.ts';
import type { Policy } from '../../model/config/policy.ts';
import { modeOf } from '../../model/run/mode.ts';
import { isSkippedForPaths, isWithheld } from '../../model/run/preview-state.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import { isPartialRun } from '../../model/run/purpose/selection.ts';
import { followsBranch, type Run, runAddress, runScope } from '../../model/run/run.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import { assumedPullRequest, previewLimits } from '../../policy/previews.ts';
import type { PullRequest } from '../../ports/code-host.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { GrantedLease } from '../../store/lease/lease.ts';
import { ensureHead, readHead } from '../../store/ledger/head.ts';
import { readPreviewContents } from '../../store/previews/preview-contents.ts';
import { forgetPreview, listPreviews, savePreview } from '../../store/previews/preview-record.ts';
import { policyIfValid } from '../../store/repositories/load-policy.ts';
import { saveRunOrRetry } from '../../store/runs/run-store.ts';
import { decidePreview, type PreviewFacts } from './decide-preview.ts';
import { destroyUnderLease, prepareDestroy } from './prepare-destroy.ts';

/** A run that the policy's preview rules let through, and whether checking them took the lease. */
export interface AdmittedRun {
  readonly run: Run;
  readonly holdsLease: boolean;
}

/**
 * Applies the policy's `previews` and `paths` to a pull request's run, before its plan is loaded (P13). Returns
 * undefined if the run was ended, waits for the lease or has become a removal.
 */
export async function admitPreview(ports: Ports, run: Run): Promise<AdmittedRun | undefined> {
  const unlimited = { run, holdsLease: false };
  const isGoverned = modeOf(ports).receivesEvents ? followsBranch(run) : modeOf(ports).runsInJobs;
  if (run.pullRequest === undefined || !isGoverned) return unlimited;
  const previewCheck = hasPurpose(run, 'preview-check');
  const [policy, records] = await together([
    policyIfValid(ports, run.repository),
    listPreviews(ports.table, run.repository.id, run.scope, run.environment),
  ]);
  // Loading the plan reports an invalid policy.
  if (!policy) return previewCheck ? endUnchanged(ports, run) : unlimited;
  if (!previewCheck && records.length === 0 && !isLimited(policy, run)) return unlimited;
  const held = await takeLease(ports, withLeaseTtl(run, policy));
  if (!held) return undefined;
  if (!modeOf(ports).receivesEvents) return admitOnRunner(ports, run, run.pullRequest, policy, held);
  const pull = await ports.codeHost.pullRequest(run.repository, run.pullRequest);
  const verdict = await checkBranchState(
    { ...ports, codeHost: { ...ports.codeHost, pullRequest: async () => pull } },
    run,
  );
  if (verdict.is === 'superseded') return void (await closeEarly(ports, run, verdict.is, verdict.why));
  if (verdict.is === 'destroy' || !pull) return void (await prepareDestroy(ports, run));
  return admitUnderLease(ports, run, policy, pull, held);
}

/** A runner applies its own checkout, and may have no token with which to read the pull request. */
async function admitOnRunner(
  ports: Ports,
  run: Run,
  number: number,
  policy: Policy,
  held: GrantedLease,
): Promise<AdmittedRun | undefined> {
  // The apply refuses an outdated commit, which must not count as activity.
  if (!followsBranch(run) && (await checkScopeHistory(ports, run, await readHead(ports.table, runScope(run)))))
    return { run, holdsLease: true };
  const rules = previewLimits(policy, run.environment);
  const needsLabels = rules.label !== undefined || rules.drafts === false;
  const asks = followsBranch(run) || needsLabels || hasPaths(policy, run);
  const found = asks ? await ports.codeHost.pullRequest(run.repository, number) : undefined;
  const verdict = await checkBranchState(
    { ...ports, codeHost: { ...ports.codeHost, pullRequest: async () => found } },
    run,
  );
  if (verdict.is === 'superseded') return void (await closeEarly(ports, run, verdict.is, verdict.why));
  if (verdict.is === 'destroy') return void (await prepareDestroy(ports, run));
  if (!found && needsLabels && !hasPurpose(run, 'preview-check'))
    return void (await closeEarly(ports, run, 'failed', labelsUnknown));
  return admitUnderLease(ports, run, policy, found ?? assumedPullRequest(number, run.commit, run.branch, rules), held);
}

const labelsUnknown: Problem = {
  code: 'CODE_HOST',
  message: 'The policy sets `previews.label` or `previews.drafts`, but this job cannot read the pull request.',
  hint: 'Run it on GitLab CI, or set GITHUB_TOKEN and GITHUB_REPOSITORY. Otherwise remove both from lockkeeper.yaml.',
};

async function admitUnderLease(
  ports: Ports,
  initial: Run,
  policy: Policy,
  pull: PullRequest,
  held: GrantedLease,
): Promise<AdmittedRun | undefined> {
  const [siblings, contents] = await together([
    listPreviews(ports.table, initial.repository.id, initial.scope, initial.environment),
    readPreviewContents(ports.table, policy, initial),
  ]);
  const known = siblings.find(({ target }) => target.plan.name === initial.plan.name);
  const facts = { run: initial, policy, pull, contents, known, siblings };
  if (isPartialRun(initial)) return admitPartial(ports, facts);
  const decision = await decidePreview(ports, facts);
  if (decision === 'obsolete' && known) await forgetPreview(ports, known);
  if (typeof decision === 'string') return endUnchanged(ports, initial);
  const { preview } = decision;
  // The `clean-up` command has the default branch's checkout and credentials, so it never loads a pull request's plan.
  const onlyRemoves = modeOf(ports).readsCheckout && hasPurpose(initial, 'preview-check');
  if (onlyRemoves && !isWithheld(preview)) return endUnchanged(ports, initial);
  // A pull request that touches none of the paths has not changed the plan file either.
  const validates = isWithheld(preview) && !isSkippedForPaths(preview) && !onlyRemoves;
  const problem = validates ? await planProblem(ports, initial) : undefined;
  const removes = contents.exists || initial.kind === 'destroy';
  const planError = removes && problem && { planError: { code: problem.code, message: problem.message } };
  // Closing the pull request starts a run only in a scope with a head, and that run leaves the queue.
  if (preview.state === 'queued') await ensureHead(ports, runAddress(initial), held.lease);
  await savePreview(ports, known, decision);
  const progress = definedFields({ tookOver: held.tookOver });
  const run = await saveRunOrRetry(ports, initial, {
    settings: { previewState: { ...preview, ...planError } },
    progress,
  });
  if (preview.state === 'active') return { run, holdsLease: true };
  await (removes
    ? destroyUnderLease(ports, run, held)
    : closeEarly(ports, run, problem ? 'failed' : 'skipped', problem ?? 'The pull request gets no preview.'));
  return undefined;
}

/** Only a run of the whole plan starts, keeps or removes a preview, so a partial run leaves the record alone. */
async function admitPartial(ports: Ports, facts: PreviewFacts): Promise<AdmittedRun | undefined> {
  const { run, known } = facts;
  const record = known ?? (await decidePreview(ports, facts));
  if (typeof record === 'string' || !isWithheld(record.preview)) return { run, holdsLease: true };
  const message = `Pull request #${run.pullRequest} has no preview of this plan, so no part of it can be applied.`;
  const hint = 'Its check in this environment says how to get one. Then repeat the command.';
  return void (await closeEarly(ports, run, 'failed', { code: 'USAGE', message, hint }));
}

/** Why an apply would refuse the commit's plan. Without a preview, the check must still keep it from being merged. */
async function planProblem(ports: Ports, run: Run): Promise<Problem | undefined> {
  try {
    await loadPlan(ports, run);
    return undefined;
  } catch (error) {
    const problem = problemOf(error);
    if (!endsTheRun(problem)) throw error;
    // Deleting the plan file fails no check.
    return problem.code === 'PLAN_MISSING' ? undefined : maskProblem(ports, problem);
  }
}

const hasPaths = (policy: Policy, { plan }: Run): boolean =>
  policy.plans.some(({ name, paths }) => name === plan.name && paths !== undefined);

const isLimited = (policy: Policy, run: Run): boolean =>
  environmentPolicy(policy, run.environment).previews !== undefined || hasPaths(policy, run);

/** A superseded run leaves the check and the comment as they are. */
const endUnchanged = async (ports: Ports, run: Run): Promise<undefined> =>
  void (await closeEarly(ports, run, 'superseded', 'The preview stays as it is.'));
