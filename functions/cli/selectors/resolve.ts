/** Gives `--plan` and `--sha` the same meaning in every command. `checkout/release.ts` fills in what the flags leave out. */

import { realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import { orUndefined } from '../../../shared/errors/or-undefined.ts';
import { defaultPlanName, defaultPlanPath } from '../../../shared/model/config/plan.ts';
import { planSpellings, planWithPath } from '../../../shared/plan/plan-path.ts';
import { fullSha } from '../checkout/git/local-git.ts';
import { listedPlans } from '../checkout/project/listed-plans.ts';
import { isFile, isPlanName, planReference } from '../checkout/project/plan-name.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import { resolveCheckout } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import type { Selector, Target } from '../model/input.ts';
import type { Selectors } from './declarations.ts';
import { type Filter, filterOf } from './filter.ts';

type SelectorContext = Pick<Context, 'cwd' | 'environment'>;

/** Replaces a git revision with its SHA, and a plan's name with its file. What cannot be resolved stays, for the command to report. */
export async function resolveSelectors<I extends Partial<Selector>>(
  { uses, readsPlanFile }: Selectors,
  input: I,
  place: SelectorContext,
): Promise<I> {
  const [plan, sha] = await Promise.all([
    readsPlanFile && input.plan ? fileOfPlan(input.plan, place) : undefined,
    uses.includes('sha') && input.sha ? shaOfRevision(input.sha, place) : undefined,
  ]);
  return { ...input, ...(plan && { plan, planGiven: true }), ...(sha && { sha }) };
}

/**
 * The flags as a filter of runs. An installation records a plan's path from the repository root. A local run records it from its own
 * project folder, so there only the plan's name identifies it.
 * @throws LockkeeperError USAGE for a plan file outside the repository.
 */
export async function resolveFilter(
  input: Selector & Pick<Target, 'installation'>,
  defaultBranch: string,
  { cwd, environment }: SelectorContext,
): Promise<Filter> {
  const filter = filterOf(input, defaultBranch);
  if (filter.plan === undefined) return filter;
  const root = repositoryRoot(cwd);
  if (input.installation !== undefined) return { ...filter, plan: planReference(root, cwd, filter.plan) };
  const path = orUndefined(() => planReference(root, cwd, filter.plan ?? ''));
  if (path === undefined || path === filter.plan) return filter;
  const { plans } = await listedPlans(await resolveCheckout(cwd, environment));
  return { ...filter, plan: planWithPath(plans, path)?.name ?? filter.plan };
}

async function fileOfPlan(name: string, { cwd, environment }: SelectorContext): Promise<string | undefined> {
  if (!isPlanName(name) || isFile(cwd, name)) return undefined;
  const checkout = await resolveCheckout(cwd, environment);
  const { plans, problem } = await listedPlans(checkout);
  const found = plans.find((plan) => plan.name === name);
  const isOnlyPlan = plans.length === 0 && !problem && name === defaultPlanName;
  if (!found && !isOnlyPlan) return undefined;
  const path = found ? relative(realpathSync(cwd), join(realpathSync(checkout.folder), found.path)) : defaultPlanPath;
  return planSpellings(path).find((one) => isFile(cwd, one)) ?? path;
}

const shaOfRevision = async (revision: string, { cwd }: SelectorContext): Promise<string | undefined> =>
  revision.startsWith('-') ? undefined : fullSha(cwd, revision);
