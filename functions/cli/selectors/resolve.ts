/** Gives `--plan` and `--sha` the same meaning in every command. `checkout/release.ts` fills in what the flags leave out. */

import { realpathSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { orUndefined } from '../../../shared/errors/error.ts';
import { defaultPlanName, defaultPlanPath } from '../../../shared/model/config/plan.ts';
import { planSpellings, planWithPath } from '../../../shared/plan/plan-path.ts';
import { scopeName } from '../../../shared/plan/scope.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { fullSha } from '../checkout/git/local-git.ts';
import { normalizeFacts, withoutEmpty } from '../checkout/git/ref-forms.ts';
import { listedPlans } from '../checkout/project/listed-plans.ts';
import { isFile, isPlanName, planReference } from '../checkout/project/plan-name.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import { resolveCheckout } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import { chosenPlan, type Selector, type Target } from '../model/input.ts';
import { noEffect } from './check.ts';
import type { SelectorName, Selectors } from './declarations.ts';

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

/** An undefined part matches everything. */
export interface Filter {
  /** A plan's name or path. */
  readonly plan: string | undefined;
  readonly environment: string | undefined;
  readonly scope: string | undefined;
  /** Selects the runs of a branch in every scope, such as that of its pull request. */
  readonly branch: string | undefined;
  /** A SHA or its start. */
  readonly commit: string | undefined;
}

interface Filtered {
  readonly plan: { readonly name: string; readonly path: string };
  readonly environment: string;
  readonly scope: string;
  readonly branch?: string | undefined;
  readonly commit: string;
}

/** Selectors as filters. Only flags filter: the checkout and CI variables, which select the scope of other commands, would narrow a list unseen. */
export function filterOf(flags: Selector, defaultBranch: string): Filter {
  const plan = chosenPlan(flags);
  const { branch, pullRequest } = normalizeFacts(withoutEmpty({ branch: flags.branch, pullRequest: flags.pr }));
  return {
    plan: plan && posix.normalize(plan),
    environment: flags.env,
    scope:
      pullRequest || branch !== undefined
        ? scopeName({ pullRequest: pullRequest ?? undefined, branch: branch ?? '', defaultBranch })
        : undefined,
    branch: pullRequest ? undefined : branch,
    commit: flags.sha?.toLowerCase(),
  };
}

/** For a server whose own flags must not narrow what it shows. */
export function withoutSelectors<I extends Selector>(input: I): I {
  const { env: _env, pr: _pr, branch: _branch, sha: _sha, planGiven: _given, ...others } = input;
  return { ...others, plan: defaultPlanPath } as I;
}

export const isFiltering = (filter: Filter): boolean => Object.values(filter).some((part) => part !== undefined);

export const isPlanOf = ({ plan }: Filter, { name, path }: Filtered['plan']): boolean =>
  plan === undefined || plan === name || planSpellings(posix.normalize(path)).includes(plan);

export const isCommitOf = (filter: Filter, commit = ''): boolean => commit.startsWith(filter.commit ?? '');

/** The selectors that rule a run out. */
export function mismatches(filter: Filter, run: Filtered): SelectorName[] {
  const { environment = run.environment, scope = run.scope, branch } = filter;
  const isInScope = scope === run.scope || (branch !== undefined && branch === run.branch);
  return [
    ...(isPlanOf(filter, run.plan) ? [] : ['plan' as const]),
    ...(environment === run.environment ? [] : ['env' as const]),
    ...(isInScope ? [] : [branch === undefined ? ('pr' as const) : ('branch' as const)]),
    ...(isCommitOf(filter, run.commit) ? [] : ['sha' as const]),
  ];
}

/** For a command that names its run, and therefore cannot filter. */
export function mismatchNote(filter: Filter, run: Filtered): string | undefined {
  const names = mismatches(filter, run);
  const actual = filterText({ ...run, plan: run.plan.name, branch: undefined });
  return names.length === 0 ? undefined : plain(`${noEffect(names)}: the digest is of ${actual}.`, 1000);
}

/** For example `plan web, environment staging`. */
export const filterText = ({ plan, environment, scope, branch, commit }: Filter): string =>
  Object.entries({
    plan,
    environment,
    ...(branch ? { branch } : { scope }),
    commit: commit?.replace(/^([0-9a-f]{7})[0-9a-f]{33,}$/, '$1'),
  })
    .flatMap(([name, value]) => (value === undefined ? [] : [`${name} ${value}`]))
    .join(', ');
