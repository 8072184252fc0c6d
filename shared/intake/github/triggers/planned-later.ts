/** What can be said about a merge that the policy does not let Lockkeeper plan. */

import { denialOf } from '../../../approvals/decisions/apply-ruling.ts';
import { applyRules } from '../../../approvals/rules/apply-rules.ts';
import { firstAction, opsOf } from '../../../approvals/rules/line-facts.ts';
import { readPlanLines } from '../../../engine/plan-file/plan-lines.ts';
import { everyProblem, lineOfProblem } from '../../../errors/details.ts';
import { type Problem, problemOf } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { credentialVariables } from '../../../lifecycle/prepare/store-secrets.ts';
import type { LineFacts } from '../../../model/approval/plan-facts.ts';
import type { Ruling } from '../../../model/approval/ruling.ts';
import type { ActiveLine } from '../../../model/config/plan.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { runScope } from '../../../model/run/run.ts';
import { deferralReason } from '../../../policy/after-merge.ts';
import { policyDenials } from '../../../policy/authorize/denials.ts';
import { environmentPolicy } from '../../../policy/policy.ts';
import { reviewsOnce } from '../../../policy/review-once.ts';
import { afterMergeName, type DeferredLine, renderPlannedLater } from '../../../render/github/after-merge.ts';
import { renderInvalidAfterMerge } from '../../../render/github/merge-group.ts';
import { completedCheck, postCheck } from '../../../reporting/publish/outbox/outbox-check.ts';
import { isStack, maskProblem } from '../../../runtime/line-call.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import type { NewRun } from '../../../store/runs/create-run.ts';
import { isTransientProblem } from '../../requests/transient.ts';

const externalId = (commit: string): string => `after-merge-${commit}`;
/** Whether the id belongs to this commit's check listing the lines that are planned only after the merge. */
export const isPlannedLaterCheck = (id: string, commit: string): boolean => id === externalId(commit);

/** Completes the check of a merge preview that has no run. */
export const postMergeCheck = (
  ports: Ports,
  { repository, commit }: NewRun,
  check: Parameters<typeof completedCheck>[0],
): Promise<void> => postCheck(ports, repository, completedCheck(check, commit, externalId(commit)));

/** Lists the lines on the check. Returns the masked reasons why the release would fail, or undefined if it has no lines here. */
export async function showPlannedLater(
  ports: Ports,
  run: NewRun,
  policy: Policy,
): Promise<readonly Problem[] | undefined> {
  const { plan, environment, commit } = run;
  const { lines, problem } = await linesOrProblem(ports, run);
  if (problem) {
    const name = afterMergeName(plan.name, environment);
    const check = { ...renderInvalidAfterMerge(plan.path, environment, problem), name };
    await postMergeCheck(ports, run, check);
    return everyProblem(problem);
  }
  if (lines.length === 0) return undefined;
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
  await postMergeCheck(ports, run, check);
  return [...denials, denialOf(ruling) ?? []].flat().map((denial) => maskProblem(ports, denial));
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
 * Applies the rules to a merge that the policy does not let Lockkeeper plan. Only new lines can be judged.
 * @param whyUnplanned the reason to give for a line that no rule denies yet.
 */
async function foreseeDenials(
  ports: Ports,
  run: NewRun,
  policy: Policy,
  lines: readonly ActiveLine[],
  whyUnplanned: (line: ActiveLine) => string,
): Promise<Ruling | undefined> {
  const { environment, scope } = run;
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
  return applyRules(
    ports.registry,
    policy,
    document,
    Object.fromEntries(lines.map((line) => [line.id, factsOf(line)])),
  );
}
