/** Compares the guards of the working tree's policy with all of its plans. */

import { registry } from '../../../../shared/adapters/registry.ts';
import { orUndefined, type Problem } from '../../../../shared/errors/error.ts';
import { declaredLine, knownLine } from '../../../../shared/lifecycle/plan/guard-warnings.ts';
import type { Plan } from '../../../../shared/model/config/plan.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import { activateLines } from '../../../../shared/plan/activate.ts';
import { readPlan } from '../../../../shared/plan/read/read.ts';
import { approvalWarnings } from '../../../../shared/policy/guards/approval-warnings.ts';
import { type GuardWarning, warningOf } from '../../../../shared/policy/guards/guard-warning.ts';
import type { KnownLine } from '../../../../shared/policy/guards/op-shapes.ts';
import { ruleWarnings } from '../../../../shared/policy/guards/rule-warnings.ts';
import { windowWarnings } from '../../../../shared/policy/guards/window-warnings.ts';
import { defaultEnvironments } from '../../../../shared/policy/policy.ts';
import { didYouMean } from '../../../../shared/text/nearest.ts';
import type { PositionOf } from '../../../../shared/yaml/path.ts';
import { byPosition } from '../../../../shared/yaml/problem-collector.ts';
import { placeholderRelease } from '../release.ts';
import { readPlanBytes } from './plan-file.ts';
import { repositoryRoot } from './project-folder.ts';
import { proposedRecipes } from './recipe-files.ts';
import { sharedNameDoubts } from './shared-job-names.ts';

/** @param given the plan that is being validated, which a policy without a list of plans may not name. */
export function guardWarnings(cwd: string, policy: Policy, positionOf: PositionOf, given: Plan | undefined): Problem[] {
  const isGuarded = Object.values(policy.environments).some(
    ({ rules, windows, conftest }) => rules ?? windows ?? conftest,
  );
  const listed = isGuarded ? policy.plans.map(({ path }) => planAt(cwd, path)) : [];
  const isComplete = policy.plans.length === 1 ? given !== undefined : !listed.includes(undefined);
  const plans = isGuarded
    ? [...listed.filter((plan) => plan?.hash !== given?.hash), given].filter((plan) => plan !== undefined)
    : [];
  const lines = plans.flatMap(linesOf);
  const knows = isComplete ? 'every plan' : 'some plans';
  const used = [
    ...new Set([...plans.flatMap((plan) => plan.environments), ...lines.flatMap((line) => line.environments ?? [])]),
  ];
  return Object.entries(policy.environments)
    .flatMap(([environment, { rules, windows, conftest, waitFor }]) => {
      const isUnused = isComplete && (rules ?? windows ?? conftest) && !used.includes(environment);
      const warnings = [
        ...(isUnused ? [unusedEnvironment(environment, used)] : []),
        ...ruleWarnings(rules ?? [], { registry, environment, lines, knows: isUnused ? 'some plans' : knows }),
        ...windowWarnings(environment, windows ?? []),
        ...approvalWarnings(policy, environment),
        ...sharedNameDoubts(repositoryRoot(cwd), waitFor?.checks ?? []),
      ];
      return warnings.map((warning) => warningOf(environment, warning, positionOf));
    })
    .toSorted(byPosition);
}

/** The plan at a path from the repository root. Undefined if it cannot be read or is invalid. */
export function planAt(cwd: string, path: string): Plan | undefined {
  const bytes = orUndefined(() => readPlanBytes(repositoryRoot(cwd), path));
  return bytes && readPlan(bytes, path, registry, proposedRecipes(cwd)).plan;
}

/** An entry for each line in each environment. If the plan is invalid in one, its lines are assumed to write anywhere. */
const linesOf = (plan: Plan): KnownLine[] =>
  plan.environments.flatMap((environment): KnownLine[] => {
    const context = placeholderRelease(environment, {});
    const known = orUndefined(() =>
      activateLines(plan, context, registry).map((line) => knownLine({ registry }, line, context)),
    );
    return known ?? plan.lines.map(declaredLine);
  });

const unusedEnvironment = (environment: string, used: readonly string[]): GuardWarning => ({
  path: [],
  message: `the guards of ${environment} have no effect: no plan declares that environment${didYouMean(
    environment,
    [...used, ...defaultEnvironments].filter((name) => name !== environment),
  )}.`,
  hint: 'Correct its name, or add it to a plan’s `environments`.',
});
