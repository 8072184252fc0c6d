import { registry } from '../../../shared/adapters/registry.ts';
import { everyProblem } from '../../../shared/errors/details.ts';
import { type Problem, problemOf } from '../../../shared/errors/error.ts';
import type { Plan } from '../../../shared/model/config/plan.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import { activateLines } from '../../../shared/plan/activate.ts';
import { readPlan } from '../../../shared/plan/read.ts';
import { unknownLineWarnings } from '../../../shared/policy/drift-rules.ts';
import { policyPath } from '../../../shared/policy/policy-file.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { readPlanBytes } from '../checkout/plan-file.ts';
import { readPolicyFile } from '../checkout/policy-file.ts';
import { proposedRecipes, readRecipeFolder, unmergedWarnings } from '../checkout/recipe-files.ts';
import { placeholderRelease } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import type { Selector } from '../model/input.ts';
import type { CommandResult } from '../model/result.ts';
import { findingsText } from '../output/problem-text.ts';

interface EnvironmentSummary {
  readonly name: string;
  readonly lines: number;
}

/**
 * Validates the plan file for `--env`, or for every declared environment. Also validates lockkeeper.yaml and the repository's recipes, because
 * errors in them block runs once merged.
 */
export function validate(input: Selector, { cwd }: Pick<Context, 'cwd'>): CommandResult {
  const read = readPlan(readPlanBytes(cwd, input.plan), input.plan, registry, proposedRecipes(cwd));
  const recipes = readRecipeFolder(cwd);
  const inPlan = read.problems.filter(({ at }) => !recipes.some(({ path }) => path === at?.file));
  const { environments, problems: planErrors } = read.plan
    ? validateEnvironments(read.plan, input)
    : { environments: [], problems: inPlan };
  const policy = readPolicyFile(cwd);
  const others = [...(policy ? [{ path: policyPath, problems: policy.problems }] : []), ...recipes];
  const problems = [...planErrors, ...others.flatMap((file) => file.problems)];
  const warnings = [
    ...read.warnings.filter(({ at }) => !recipes.some(({ path }) => path === at?.file)),
    ...recipes.flatMap((file) => file.warnings ?? []),
    ...recipes.flatMap((file) => (file.recipe ? unmergedWarnings(cwd, file) : [])),
    ...(policy?.warnings ?? []),
    ...(read.plan && policy?.policy ? unknownPolicyLines(read.plan, policy.policy, environments) : []),
  ];
  const [problem] = problems;
  return {
    exit: problem ? 2 : 0,
    ...(problem ? { problem } : {}),
    document: {
      file: input.plan,
      environments,
      problems,
      warnings,
      ...(policy === undefined ? {} : { policy: policyPath }),
    },
    text: (screen) => {
      const findings = findingsText([...problems, ...warnings], screen);
      if (problem) {
        const places = [
          errorCount(planErrors, input.plan),
          ...others.map((file) => errorCount(file.problems, file.path)),
        ].filter((place) => place !== undefined);
        return `${findings}${places.join(', ')}.\n`;
      }
      const where = environments.map(({ name, lines }) => `${plain(name)} (${count(lines, 'line')})`).join(', ');
      const valid = [`${plain(input.plan)} is valid: ${where}`, ...others.map(({ path }) => `${path} is valid`)];
      return findings + valid.map((text) => `${screen.paint('done', '=')} ${text}.\n`).join('');
    },
  };
}

/** Warns about lines that the policy names but the plan lacks. */
const unknownPolicyLines = ({ lines }: Plan, policy: Policy, environments: readonly EnvironmentSummary[]): Problem[] =>
  environments.flatMap(({ name }) =>
    unknownLineWarnings(
      policy,
      name,
      lines.filter((line) => line.environments?.includes(name) ?? true).map(({ id }) => id),
    ),
  );

const errorCount = ({ length }: readonly Problem[], file: string): string | undefined =>
  length === 0 ? undefined : `${count(length, 'error')} in ${plain(file)}`;

function validateEnvironments(
  plan: Plan,
  input: Selector,
): { environments: EnvironmentSummary[]; problems: Problem[] } {
  const environments: EnvironmentSummary[] = [];
  const problems = new Map<string, Problem>();
  for (const name of input.env === undefined ? plan.environments : [input.env]) {
    try {
      environments.push({ name, lines: activateLines(plan, placeholderRelease(name, input), registry).length });
    } catch (error) {
      for (const problem of everyProblem(problemOf(error)))
        problems.set(JSON.stringify([problem.code, problem.message, problem.at]), problem);
    }
  }
  return { environments, problems: [...problems.values()] };
}
