/** Selectors as filters. Only flags filter: the checkout and CI variables, which select the scope of other commands, would narrow a list unseen. */
import { posix } from 'node:path';
import { defaultPlanPath } from '../../../shared/model/config/plan.ts';
import { planSpellings } from '../../../shared/plan/plan-path.ts';
import { scopeName } from '../../../shared/plan/scope.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { withoutEmpty } from '../checkout/git/facts.ts';
import { normalizeFacts } from '../checkout/git/ref-forms.ts';
import { chosenPlan } from '../model/chosen-plan.ts';
import type { Selector } from '../model/input.ts';
import { noEffect } from './check.ts';
import type { SelectorName } from './declarations.ts';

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

export interface Filtered {
  readonly plan: { readonly name: string; readonly path: string };
  readonly environment: string;
  readonly scope: string;
  readonly branch?: string | undefined;
  readonly commit: string;
}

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
