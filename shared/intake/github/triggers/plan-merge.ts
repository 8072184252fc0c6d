import { applyRules } from '../../../approvals/rules/apply-rules.ts';
import { firstAction, opsOf } from '../../../approvals/rules/line-facts.ts';
import { readPlanLines } from '../../../engine/plan-file/plan-lines.ts';
import { lineOfProblem } from '../../../errors/details.ts';
import { type Problem, problemOf } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { credentialVariables } from '../../../lifecycle/prepare/store-secrets.ts';
import type { LineFacts } from '../../../model/approval/plan-facts.ts';
import type { Ruling } from '../../../model/approval/ruling.ts';
import type { ActiveLine } from '../../../model/config/plan.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { runScope } from '../../../model/run/run.ts';
import { planFileAt } from '../../../plan/plan-path.ts';
import { canPlanBeforeMerge, deferralReason, mergeRuns } from '../../../policy/after-merge.ts';
import { policyDenials } from '../../../policy/authorize/denials.ts';
import { environmentPolicy } from '../../../policy/policy.ts';
import { concernsPlan } from '../../../policy/previews.ts';
import { reviewsOnce } from '../../../policy/review-once.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { afterMergeName, type DeferredLine, renderPlannedLater } from '../../../render/github/after-merge.ts';
import { renderForeseenDenials } from '../../../render/github/denial-comment.ts';
import { renderInvalidAfterMerge } from '../../../render/github/merge-group.ts';
import { renderUnconcerned } from '../../../render/github/neutral-checks.ts';
import { showDenial } from '../../../reporting/publish/github/denial-comment.ts';
import { completedCheck, postCheck } from '../../../reporting/publish/outbox/outbox-check.ts';
import { isStack, maskProblem } from '../../../runtime/line-call.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { createRun, type NewRun } from '../../../store/runs/create-run.ts';
import { isoNow } from '../../../time/timestamps.ts';
import { isTransientProblem } from '../../requests/transient.ts';
import { buildDefaultBranchRun, type RunTrigger } from '../../requests/trigger.ts';

const externalId = (commit: string): string => `after-merge-${commit}`;
/** Whether the id belongs to this commit's check listing the lines that are planned only after the merge. */
export const isPlannedLaterCheck = (id: string, commit: string): boolean => id === externalId(commit);

/**
 * Previews a merge in each environment that runs on push but not on pull requests. If the policy allows planning before the merge, starts a
 * plan-only run in the default branch's scope. Otherwise publishes a check that lists the lines.
 */
export async function planMerge(
  ports: Ports,
  trigger: RunTrigger,
  repository: Repository,
  policy: Policy,
  commit: string,
): Promise<void> {
  let changed: Promise<readonly string[] | undefined> | undefined;
  const isConcerned = async (name: string): Promise<boolean> => {
    const plan = policy.plans.find((listed) => listed.name === name);
    if (!plan?.paths) return true;
    changed ??= ports.codeHost.changedFiles?.(repository, commit, repository.defaultBranch);
    return concernsPlan(plan, await changed);
  };
  for (const each of mergeRuns(policy, repository.defaultBranch)) {
    const run: NewRun = {
      ...buildDefaultBranchRun(trigger, repository, each, commit),
      purpose: { name: 'merge-preview' },
    };
    if (await trigger.exists?.(run)) continue;
    if (!(await isConcerned(each.plan))) {
      const check = renderUnconcerned(afterMergeName(each.plan, each.environment));
      await postCheck(ports, repository, completedCheck(check, commit, externalId(commit)));
    } else if (!canPlanBeforeMerge(policy, each.environment)) await showPlannedLater(ports, run, policy);
    else if (await planFileAt(ports.codeHost, repository, each.path, commit))
      await createRun(ports, `${trigger.start}#after-merge`, run);
  }
}

async function showPlannedLater(ports: Ports, run: NewRun, policy: Policy): Promise<void> {
  const { repository, plan, environment, commit } = run;
  const { lines, problem } = await linesOrProblem(ports, run);
  if (problem) {
    const name = afterMergeName(plan.name, environment);
    const check = { ...renderInvalidAfterMerge(plan.path, environment, problem), name };
    return postCheck(ports, repository, completedCheck(check, commit, externalId(commit)));
  }
  if (lines.length === 0) return;
  const variables = (line: ActiveLine) => credentialVariables(ports, [line]);
  const denials = policyDenials(ports, policy, environment, lines);
  const denied = new Map(denials.map((denial) => [lineOfProblem(denial), denial.message]));
  const whyLater = (line: ActiveLine): string =>
    deferralReason(policy, environment, line, variables(line), isStack(ports, line)) ??
    'the policy does not allow planning before the merge';
  const ruling = await foreseeDenials(ports, run, policy, lines, whyLater);
  const verdicts = new Map(ruling?.effects.map((effect) => [effect.line, effect]));
  const later = lines.map((line): DeferredLine => {
    const [refused, judged] = [denied.get(line.id), verdicts.get(line.id)];
    const why = ports.redactor.mask(refused ?? judged?.reason ?? whyLater(line));
    const isDenied = judged?.verdict === 'deny';
    return {
      id: ports.redactor.mask(line.id),
      why,
      refused: refused !== undefined || isDenied,
      ...(isDenied && { isDenied }),
    };
  });
  const check = renderPlannedLater(plan.name, environment, commit, later, reviewsOnce(policy, [environment]));
  await postCheck(ports, repository, completedCheck(check, commit, externalId(commit)));
}

/** Returns no lines if the plan file is missing or is not meant for the environment. */
async function linesOrProblem(ports: Ports, run: NewRun): Promise<{ lines: readonly ActiveLine[]; problem?: Problem }> {
  try {
    return { lines: (await readPlanLines(ports, run)).lines };
  } catch (error) {
    const problem = problemOf(error);
    if (isTransientProblem(problem)) throw error;
    const isAbsent = problem.code === 'PLAN_MISSING' || problem.code === 'ENV_UNKNOWN';
    return { lines: [], ...(!isAbsent && { problem: maskProblem(ports, problem) }) };
  }
}

/**
 * Applies the rules to a merge that the policy does not let Lockkeeper plan, and comments on the pull request if they deny it. Only new
 * lines can be judged.
 * @param whyUnplanned the reason to give for a line that no rule denies yet.
 */
async function foreseeDenials(
  ports: Ports,
  run: NewRun,
  policy: Policy,
  lines: readonly ActiveLine[],
  whyUnplanned: (line: ActiveLine) => string,
): Promise<Ruling | undefined> {
  const { environment, scope, plan, commit } = run;
  if (!environmentPolicy(policy, environment).rules) return undefined;
  const [ledger, ids] = [await readLedger(ports.table, runScope(run)), new Set(lines.map(({ id }) => id))];
  const factsOf = (line: ActiveLine): LineFacts => ({
    environments: [environment],
    ops: opsOf(line),
    unplanned: whyUnplanned(line),
    // With several plans, a line can come from another one.
    ...(policy.plans.length === 1 && definedFields({ firstAction: firstAction(ports.registry, line, ids, ledger) })),
  });
  const document = {
    environment,
    scope,
    lines: lines.map(({ id, adapter, op }) => ({ id, adapter, op, effects: [] })),
  };
  const ruling = applyRules(
    ports.registry,
    policy,
    document,
    Object.fromEntries(lines.map((line) => [line.id, factsOf(line)])),
  );
  const section = renderForeseenDenials(plan.name, environment, commit, ports.redactor.maskJson(ruling.denials));
  const at = isoNow(ports.clock);
  await showDenial(ports, run, section, { run: commit, startedAt: at, progress: 0, at }, ruling.verdict === 'deny');
  return ruling;
}
