import { registry } from '../../../shared/adapters/registry.ts';
import { spellProblem } from '../../../shared/advice/sentences.ts';
import { sharedSettingWarnings } from '../../../shared/engine/inspect/shared-settings.ts';
import { migrationOrderWarnings } from '../../../shared/engine/plan-file/migration-order.ts';
import { nothingToRehearse, rehearsalWarnings } from '../../../shared/engine/plan-file/planned-rehearsals.ts';
import { everyProblem, lineOfProblem } from '../../../shared/errors/details.ts';
import { type Problem, problemOf } from '../../../shared/errors/error.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { ActiveLine, Plan } from '../../../shared/model/config/plan.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import { activateLines } from '../../../shared/plan/activate.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { policyDenials } from '../../../shared/policy/authorize/denials.ts';
import { warningOf } from '../../../shared/policy/guards/guard-warning.ts';
import { type OpenHours, openHours } from '../../../shared/policy/guards/open-hours.ts';
import { environmentPolicy, policyOf, policyPath } from '../../../shared/policy/policy.ts';
import { planReferenceWarnings, unknownLineWarnings } from '../../../shared/policy/read/drift-rules.ts';
import { verifyLineProblems } from '../../../shared/policy/verify-rules.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import { listed } from '../../../shared/text/quoted.ts';
import type { PositionOf } from '../../../shared/yaml/path.ts';
import { readerOf } from '../../queries/reader.ts';
import type { CommandResult } from '../../queries/result.ts';
import { guardWarnings, planAt } from '../checkout/project/guard-warnings.ts';
import { ignoredFileWarnings } from '../checkout/project/ignored-files.ts';
import { planPlaceholders, policyPlaceholders } from '../checkout/project/placeholder-warnings.ts';
import { readPlanBytes } from '../checkout/project/plan-file.ts';
import { readPolicyFile } from '../checkout/project/policy-file.ts';
import { proposedRecipes, readRecipeFolder, unmergedWarnings } from '../checkout/project/recipe-files.ts';
import {
  booleanRuleWarnings,
  caFileWarnings,
  missingRegoWarnings,
  unmatchedPathWarnings,
} from '../checkout/project/unmatched-paths.ts';
import { placeholderRelease } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import type { Invocation, Selector } from '../model/input.ts';
import { findingsText } from '../output/problem-text.ts';

export interface EnvironmentSummary {
  readonly name: string;
  readonly lines: number;
  /** How many denials of the policy a run would stop at. Absent if there are none. */
  readonly denied?: number;
}

interface ActiveEnvironment {
  readonly name: string;
  readonly lines: readonly ActiveLine[];
}

/**
 * Validates the plan file for `--env`, or for every declared environment. Also validates lockkeeper.yaml and the repository's recipes, because
 * errors in them block runs once merged. What the policy would deny is a warning: runs read the policy of the default
 * branch, which may differ, and a plan need not be meant for every environment.
 */
export function validate(
  input: Selector & Pick<Invocation, 'planWords'>,
  { cwd }: Pick<Context, 'cwd'>,
): CommandResult {
  const bytes = readPlanBytes(cwd, input.plan);
  const read = readPlan(bytes, input.plan, registry, proposedRecipes(cwd));
  const recipes = readRecipeFolder(cwd);
  const inPlan = read.problems.filter(({ at }) => !recipes.some(({ path }) => path === at?.file));
  const { active, problems: planErrors } = read.plan
    ? validateEnvironments(read.plan, input)
    : { active: [], problems: inPlan };
  const policy = readPolicyFile(cwd);
  const rules = policy ? policy.policy : policyOf();
  const denials = active.map((environment) => (read.plan && rules ? denialsIn(environment, read.plan, rules) : []));
  const environments = active.map(({ name, lines }, at): EnvironmentSummary => {
    const denied = denials[at]?.length;
    return { name, lines: lines.length, ...(denied ? { denied } : {}) };
  });
  const others = [...(policy ? [{ path: policyPath, problems: policy.problems }] : []), ...recipes];
  const problems = [...planErrors, ...others.flatMap((file) => file.problems)];
  const warnings = [
    ...planPlaceholders(bytes, input.plan),
    ...(policy?.bytes ? policyPlaceholders(policy.bytes) : []),
    ...ignoredFileWarnings(
      cwd,
      input.plan,
      active.flatMap(({ lines }) => lines),
    ),
    ...read.warnings.filter(({ at }) => !recipes.some(({ path }) => path === at?.file)),
    ...recipes.flatMap((file) => file.warnings ?? []),
    ...recipes.flatMap((file) => (file.recipe ? unmergedWarnings(cwd, file) : [])),
    ...(policy?.warnings ?? []),
    ...(policy?.policy ? unmatchedPathWarnings(cwd, policy.policy) : []),
    ...(policy?.policy ? caFileWarnings(cwd, policy.policy) : []),
    ...(policy?.policy ? missingRegoWarnings(cwd, policy.policy) : []),
    ...(policy?.policy ? booleanRuleWarnings(cwd, policy.policy) : []),
    ...(read.plan && policy?.policy ? unknownPolicyLines(read.plan, policy.policy, environments) : []),
    ...(read.plan && policy?.policy ? planReferenceWarnings(policy.policy, read.plan) : []),
    ...(policy?.policy && policy.positionOf ? guardWarnings(cwd, policy.policy, policy.positionOf, read.plan) : []),
    ...(read.plan && policy?.policy && policy.positionOf
      ? unrehearsable(cwd, policy.policy, policy.positionOf, read.plan, active)
      : []),
    ...denials.flat(),
    ...(rules
      ? active.flatMap((one) =>
          verifyLineProblems({ registry }, rules, one, isInListedPlan(cwd, rules, one.name), policy?.positionOf),
        )
      : []),
    ...(read.plan ? previewWarnings(read.plan, active, input) : []),
    ...(read.plan ? orderWarnings(read.plan, active, input) : []),
  ];
  const windows = windowSummaries(policy?.policy, Date.now());
  const shown = rules ? workloadNotes(active, rules) : [];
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
      ...(windows.length === 0 ? {} : { windows }),
    },
    text: (screen) => {
      const reader = readerOf({
        sim: false,
        local: false,
        stateDir: '.lockkeeper',
        plan: input.plan,
        ...definedFields({ planWords: input.planWords }),
      });
      const findings = findingsText(
        [...problems, ...warnings].map((one) => spellProblem(one, reader)),
        screen,
      );
      if (problem) {
        const places = [
          errorCount(planErrors, input.plan),
          ...others.map((file) => errorCount(file.problems, file.path)),
        ].filter((place) => place !== undefined);
        return `${findings}${places.join(', ')}.\n`;
      }
      const where = environments.map(({ name, lines }) => `${plain(name)} (${count(lines, 'line')})`).join(', ');
      const valid = [`${plain(input.plan)} is valid: ${where}`, ...others.map(({ path }) => `${path} is valid`)];
      const denied = deniedIn(environments).map((text) => `${screen.paint('bad', '!')} ${plain(text)}\n`);
      const facts = [...windows.map(hoursText), ...shown].map((text) =>
        wrapLines(`${screen.paint('done', '=')} ${plain(text, 4000)}\n`, screen.columns),
      );
      return (
        findings + [...valid.map((text) => `${screen.paint('done', '=')} ${text}.\n`), ...facts, ...denied].join('')
      );
    },
  };
}

type WindowSummary = OpenHours & { readonly environment: string };

const windowSummaries = (policy: Policy | undefined, now: number): WindowSummary[] =>
  Object.entries(policy?.environments ?? {}).flatMap(([environment, { windows }]) =>
    windows ? [{ environment, ...openHours(windows, now) }] : [],
  );

const hoursText = ({ environment, zone, open, hoursPerWeek, seasonal }: WindowSummary): string =>
  `${environment} is open ${count(hoursPerWeek, 'hour')} a week: ${open.join('; ')} (${zone}).` +
  (seasonal ? ' That changes with daylight saving, because its windows are in different zones.' : '');

/** Names the environments whose plans reveal values that `drift.show` does not list. */
function workloadNotes(active: readonly ActiveEnvironment[], policy: Policy): string[] {
  const names = active
    .filter(({ lines }) => lines.some(({ adapter, op }) => registry.find(adapter, op)?.stack?.inCluster))
    .filter(({ name }) => !environmentPolicy(policy, name).drift.hidesWorkloads)
    .map(({ name }) => name);
  const advice = 'To hide them, set `drift.show_workloads: false`.';
  return names.length === 0
    ? []
    : [`Plans and comments show images and replica counts in ${listed(names, 'and')}. ${advice}`];
}

/** One sentence that names the environments in which the policy would refuse a run, if there are any. */
export function deniedIn(environments: readonly EnvironmentSummary[]): string[] {
  const names = environments.flatMap(({ name, denied }) => (denied ? [name] : []));
  return names.length === 0 ? [] : [`The policy would refuse to run this plan in ${listed(names)}.`];
}

/** Whether one of several plans has a line in the environment. A plan that cannot be read here may have any. */
const isInListedPlan =
  (cwd: string, { plans }: Policy, environment: string) =>
  (id: string): boolean =>
    plans.length > 1 &&
    plans.some(({ path }) => {
      const lines = planAt(cwd, path)?.lines;
      return lines?.some((line) => line.id === id && (line.environments?.includes(environment) ?? true)) ?? true;
    });

function denialsIn({ name, lines }: ActiveEnvironment, plan: Plan, policy: Policy): Problem[] {
  const positions = new Map(plan.lines.map(({ id, at }) => [id, at]));
  return policyDenials({ registry, mode: 'folder' }, policy, name, lines).map((problem) => ({
    ...definedFields({ at: positions.get(lineOfProblem(problem) ?? '') }),
    ...problem,
  }));
}

/** Warns where `commands.rehearse` cannot work. The migrations may be in another plan of the repository. */
function unrehearsable(
  cwd: string,
  policy: Policy,
  positionOf: PositionOf,
  plan: Plan,
  active: readonly ActiveEnvironment[],
): Problem[] {
  const mayMigrate = (one: Plan | undefined, environment: string): boolean =>
    one?.lines.some((line) => 'migrations' in line.params && (line.environments?.includes(environment) ?? true)) ??
    true;
  return active.flatMap(({ name: environment, lines }) => {
    if (!environmentPolicy(policy, environment).commands?.rehearse) return [];
    const plans = [plan, ...(policy.plans.length > 1 ? policy.plans.map(({ path }) => planAt(cwd, path)) : [])];
    const warnings = plans.some((one) => mayMigrate(one, environment))
      ? rehearsalWarnings({ registry }, policy, { ...plan, environment, lines })
      : [nothingToRehearse(environment)];
    return warnings.map((warning) => warningOf(environment, warning, positionOf));
  });
}

function previewWarnings(plan: Plan, active: readonly ActiveEnvironment[], input: Selector): Problem[] {
  const lines = active.find(({ name }) => name === 'preview')?.lines;
  return lines ? sharedSettingWarnings({ registry }, plan, lines, placeholderRelease('preview', input)) : [];
}

const orderWarnings = (plan: Plan, active: readonly ActiveEnvironment[], input: Selector): Problem[] =>
  migrationOrderWarnings(
    { registry },
    plan,
    active.map(({ name, lines }) => ({ context: placeholderRelease(name, input), lines })),
  );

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

function validateEnvironments(plan: Plan, input: Selector): { active: ActiveEnvironment[]; problems: Problem[] } {
  const active: ActiveEnvironment[] = [];
  const problems = new Map<string, Problem>();
  for (const name of input.env === undefined ? plan.environments : [input.env]) {
    try {
      active.push({ name, lines: activateLines(plan, placeholderRelease(name, input), registry) });
    } catch (error) {
      for (const problem of everyProblem(problemOf(error)))
        problems.set(JSON.stringify([problem.code, problem.message, problem.at]), problem);
    }
  }
  return { active, problems: [...problems.values()] };
}
