/** The part of `doctor` that reads the working tree's policy and plans. */

import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { adviceOf, type Problem, problemOf } from '../../../../shared/errors/error.ts';
import { defaultPlanPath, type Plan } from '../../../../shared/model/config/plan.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import { planSpellings } from '../../../../shared/plan/plan-path.ts';
import { policyOf, policyPath } from '../../../../shared/policy/policy.ts';
import { count } from '../../../../shared/render/text/labels.ts';
import { planAt } from '../../checkout/project/guard-warnings.ts';
import { readPolicyFile } from '../../checkout/project/policy-file.ts';
import { repositoryRoot } from '../../checkout/project/project-folder.ts';
import { type Finding, failure, passed, warning } from '../../doctor/report.ts';
import { validate } from '../validate.ts';

export interface CheckedFiles {
  /** The defaults, if the policy is missing or invalid. */
  readonly policy: Policy;
  readonly plans: readonly Plan[];
  /** Empty if there is neither a policy nor a plan. */
  readonly findings: readonly Finding[];
  /** The first error. */
  readonly problem: Problem | undefined;
}

export function checkFiles(cwd: string): CheckedFiles {
  const read = readPolicyFile(cwd);
  const policy = read?.policy ?? policyOf();
  const paths = planPaths(cwd, policy);
  const plans = paths.flatMap((path) => planAt(cwd, relative(repositoryRoot(cwd), resolve(cwd, path))) ?? []);
  const [invalidPolicy] = read?.problems ?? [];
  // Validating a plan would only repeat the policy's error.
  if (invalidPolicy) return { policy, plans, findings: [invalid('policy', invalidPolicy)], problem: invalidPolicy };
  const checked = paths.map((path) => checkPlan(cwd, path));
  return {
    policy,
    plans,
    findings: [...(read ? [passed('policy', `${policyPath} is valid`)] : []), ...checked.map(({ finding }) => finding)],
    problem: checked.find(({ problem }) => problem)?.problem,
  };
}

/** From the working directory. The default plan need not exist, and a subfolder may have one that no policy lists. */
function planPaths(cwd: string, { plans }: Policy): string[] {
  const root = repositoryRoot(cwd);
  const onDisk = (folder: string, path: string): string | undefined =>
    planSpellings(path)
      .map((one) => resolve(folder, one))
      .find(existsSync);
  const listed = plans.map(({ path }) => onDisk(root, path) ?? (path === defaultPlanPath ? [] : resolve(root, path)));
  return [...new Set([...listed, onDisk(cwd, defaultPlanPath) ?? []].flat())].map((path) => relative(cwd, path));
}

function checkPlan(cwd: string, plan: string): { readonly finding: Finding; readonly problem?: Problem } {
  const check = 'plan file';
  try {
    const { problem, document } = validate({ plan }, { cwd });
    if (problem) return { finding: invalid(check, problem), problem };
    const { length } = document['warnings'] as readonly Problem[];
    if (length === 0) return { finding: passed(check, `${plan} is valid`) };
    const read = { verb: 'validate', scope: { plan }, to: length > 1 ? 'read them' : 'read it' } as const;
    return { finding: warning(check, `${plan} is valid, with ${count(length, 'warning')}`, read) };
  } catch (error) {
    const problem = problemOf(error);
    return { finding: invalid(check, problem), problem };
  }
}

function invalid(check: string, problem: Problem): Finding {
  const { at, message } = problem;
  return failure(check, at ? `${at.file}:${at.line}:${at.column} ${message}` : message, ...adviceOf(problem));
}
