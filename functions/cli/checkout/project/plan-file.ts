import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, extname, resolve } from 'node:path';
import { registry } from '../../../../shared/adapters/registry.ts';
import { throwProblems } from '../../../../shared/errors/details.ts';
import { codedError, orUndefined, type Problem } from '../../../../shared/errors/error.ts';
import { maxBytes, readFileUpTo } from '../../../../shared/input/limits.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import type { ActiveLine, Plan, ReleaseContext } from '../../../../shared/model/config/plan.ts';
import { activateLines } from '../../../../shared/plan/activate.ts';
import { readPlan } from '../../../../shared/plan/read/read.ts';
import { limitHeapGrowth } from '../../../../shared/platform/limit-heap.ts';
import { listed } from '../../../../shared/text/quoted.ts';
import { plansIn, policyInWorkingTree } from './listed-plans.ts';
import { repositoryRoot } from './project-folder.ts';
import { mergedRecipes } from './recipe-files.ts';

export interface PlanFile {
  /** As given on the command line. */
  readonly path: string;
  readonly bytes: Buffer;
  readonly plan: Plan;
  readonly warnings: readonly Problem[];
}

/** @throws LockkeeperError PLAN_MISSING, PLAN_PARSE */
export function readPlanBytes(folder: string, path: string): Buffer {
  try {
    return readFileUpTo(resolve(folder, path), maxBytes.plan);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      const message = `Plan file ${path} was not found.`;
      const hint = similarFileHint(resolve(folder, path)) ?? otherPlansHint(folder, path);
      throw codedError('PLAN_MISSING', message, hint);
    }
    throw codedError('PLAN_PARSE', `${path} cannot be read: ${(error as Error).message}`, readErrorHint(error));
  }
}

/** Names the policy's plans, unless the missing file is one of them. */
function otherPlansHint(folder: string, path: string): string | undefined {
  const root = repositoryRoot(folder);
  const { plans } = plansIn(policyInWorkingTree(root));
  if (plans.length === 0 || plans.some((plan) => resolve(root, plan.path) === resolve(folder, path))) return undefined;
  return `Select one of the plans in lockkeeper.yaml with --plan: ${listed(plans.map(({ name }) => name))}.`;
}

/** Names a file that differs in case, punctuation or extension only, such as `release-plan.yaml` or `release.plan.yaml.txt`. */
function similarFileHint(path: string): string | undefined {
  const stem = (name: string): string => name.toLowerCase().replace(/(\.(ya?ml|txt|json))+$|[-_. ]/g, '');
  const [folder, wanted] = [dirname(path), basename(path)];
  const found = existsSync(folder)
    ? readdirSync(folder).find((name) => name !== wanted && stem(name) === stem(wanted))
    : undefined;
  if (found !== undefined && extname(wanted) === '')
    return `Found ${found}. Pass that to --plan, or give it this name under \`plans\` in lockkeeper.yaml.`;
  return found === undefined ? undefined : `Found ${found}: rename it to ${wanted}, or name it with --plan.`;
}

function readErrorHint(error: unknown): string {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') return 'Check that you have permission to read the file.';
  return code === 'EISDIR' ? 'This is a folder. Pass a file to --plan.' : 'Pass another file to --plan.';
}

/** Reads and validates the plan file. @throws LockkeeperError with the first error; `details.problems` lists all if there are several. */
export function readPlanFile(folder: string, path: string): PlanFile {
  const bytes = readPlanBytes(folder, path);
  limitHeapGrowth(bytes.length, 'plan');
  const { plan, problems, warnings } = readPlan(bytes, path, registry, mergedRecipes(folder));
  throwProblems(problems);
  return { path, bytes, plan: plan as Plan, warnings };
}

export const activeLines = ({ plan }: PlanFile, context: ReleaseContext): readonly ActiveLine[] =>
  // The run itself looks up the base branch.
  activateLines(plan, { baseBranch: 'main', ...context }, registry);

/** Returns the environments that the plan file declares. Ignores a missing or invalid file, because callers can work without one. */
export function declaredEnvironments(cwd: string, path: string): { declared?: readonly string[] } {
  return definedFields({ declared: orUndefined(() => readPlanFile(cwd, path).plan.environments) });
}
