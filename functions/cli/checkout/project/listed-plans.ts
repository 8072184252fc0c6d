import { join } from 'node:path';
import { z } from 'zod';
import { orUndefined, type Problem } from '../../../../shared/errors/error.ts';
import { readFileUpTo } from '../../../../shared/input/limits.ts';
import { isPlainMap } from '../../../../shared/json/json-value.ts';
import { defaultPlanName, defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import type { PlanSource } from '../../../../shared/model/run/purpose/purpose.ts';
import { gitIn } from '../../../../shared/platform/git/git.ts';
import { defaultTip } from '../../../../shared/platform/git/tips.ts';
import { policyFile, policyPath } from '../../../../shared/policy/policy.ts';
import { readPolicy } from '../../../../shared/policy/read/read.ts';
import { policySchema } from '../../../../shared/policy/schema/file.ts';
import { readYaml } from '../../../../shared/yaml/read.ts';
import { fileAt } from '../git/git.ts';
import type { Checkout } from '../release.ts';

/** The plans that a checkout's policy lists, with paths from the repository root. Empty if it has only the default plan. */
export interface ListedPlans {
  readonly plans: readonly PlanSource[];
  /** Set if a copy of the policy is too broken to tell its plans, so that `plans` may be incomplete. */
  readonly problem?: Problem;
}

/**
 * A plan file that the default branch's policy lists keeps its name from there, as on an installation, so an unmerged rename moves no state.
 * Other files get their names from the working tree's policy. If that reuses the name of a file that it still lists, its whole list is used.
 */
export async function listedPlans({ folder, repository }: Checkout): Promise<ListedPlans> {
  // The run reports a missing default branch.
  const tip = await defaultTip(gitIn(folder), repository.defaultBranch).catch(() => undefined);
  const merged = plansIn(await policyAt(folder, tip));
  const edited = plansIn(policyInWorkingTree(folder));
  const proposed = edited.problem ? plansIn(await policyAt(folder, 'HEAD')).plans : edited.plans;
  const problem = merged.problem ?? edited.problem;
  return { plans: combine(merged.plans, proposed), ...(problem && { problem }) };
}

function combine(merged: readonly PlanSource[], proposed: readonly PlanSource[]): readonly PlanSource[] {
  const added = proposed.filter(({ path }) => !merged.some((plan) => plan.path === path));
  const displaced = merged.filter(({ name }) => added.some((plan) => plan.name === name));
  if (displaced.some(({ path }) => proposed.some((plan) => plan.path === path))) return proposed;
  return [...merged.filter((plan) => !displaced.includes(plan)), ...added];
}

const policyAt = async (folder: string, commit: string | undefined): Promise<Buffer | undefined> =>
  commit === undefined ? undefined : fileAt(folder, commit, policyPath);

export const policyInWorkingTree = (root: string): Buffer | undefined =>
  orUndefined(() => readFileUpTo(join(root, policyPath), policyFile.maxBytes));

export function plansIn(text: Buffer | undefined): ListedPlans {
  if (text === undefined) return { plans: [] };
  const { policy, problems } = readPolicy(text, policyPath, { leastLeaseMs: 0, anyScheme: true });
  const plans = policy?.plans ?? plansOfInvalidPolicy(text);
  if (!plans) return { plans: [], problem: problems[0] as Problem };
  const isDefault = plans.every(({ name, path }) => name === defaultPlanName && path === defaultPlanPath);
  return { plans: isDefault ? [] : plans.map(({ name, path }) => ({ name, path })) };
}

/** An error elsewhere in the policy must not stop the removal of a preview. Undefined if it may concern the plans. */
function plansOfInvalidPolicy(text: Buffer): readonly PlanSource[] | undefined {
  const read = readYaml(text, policyPath, policyFile, () => 'parsed');
  if ('problems' in read || read.tree.problems.length > 0) return undefined;
  if (!isPlainMap(read.tree.value)) return [];
  const { plans, ...rest } = read.tree.value;
  const mayBeMisspelled = Object.keys(rest).some((key) => !Object.hasOwn(policySchema.shape, key));
  const isInvalid = countProblems({ ...rest, plans }) > countProblems(rest);
  return mayBeMisspelled || hasMisplacedPlans(rest) || isInvalid ? undefined : (planList.safeParse(plans).data ?? []);
}

const planList = z.array(z.object({ name: z.string(), path: z.string() }));

const countProblems = (policy: object): number =>
  readPolicy(JSON.stringify(policy), policyPath, { leastLeaseMs: 0, anyScheme: true }).problems.length;

/** `plans` as a key anywhere but among the names of environments. */
const hasMisplacedPlans = (value: unknown, parent = ''): boolean =>
  value instanceof Object &&
  Object.entries(value).some(
    ([key, inside]) => (key === 'plans' && parent !== 'environments') || hasMisplacedPlans(inside, key),
  );
