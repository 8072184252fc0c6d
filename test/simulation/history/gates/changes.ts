/** What a commit would change in production, from its declarations and the providers' resources. */
import type { Resources, Result } from '../hosts/host.ts';
import { type Declared, declaredBy } from '../model/lines.ts';
import { type Commit, lineageOf, placeOf, type Repository } from '../model/repository.ts';

/** A resource with a value, such as `variable MODE production * = two`. Without a literal value, only the resource. */
export type Value = string;

export const declaredValue = ({ key, value }: Declared): Value => (value === undefined ? key : `${key} = ${value}`);

/** Without `plan`, what all plans declare. */
export const declaredIn = (
  repository: Repository,
  commit: Commit | undefined,
  plan?: string,
  environment = 'production',
): Declared[] =>
  (commit?.tree ?? [])
    .filter(({ name }) => name === (plan ?? name))
    .flatMap(({ lines }) => declaredBy(lines, placeOf(repository, repository.main, environment)));

export const isLiveIn = (live: Resources, { key, value }: Declared): boolean =>
  live.has(key) && (value === undefined || live.get(key)?.value === value);

export const pullRequestOf = ({ report: { review } }: Result): number | undefined =>
  review && 'pullRequest' in review ? review.pullRequest : undefined;

/** What a person who reads a request or merge preview is deciding on. */
export interface Proposal {
  readonly shown: readonly Value[];
  /** For a pull request, without what `main` had already. */
  readonly own: readonly Value[];
}

export function proposalOf(result: Result, live: Resources): Proposal {
  const { actor, commit, report } = result;
  const { repository } = actor;
  const changesOf = (one: Commit | undefined, plan: string | undefined): Value[] =>
    declaredIn(repository, one, plan ?? '')
      .filter((declared) => !isLiveIn(live, declared))
      .filter(({ line }) => !report.selection || report.lines.some(({ id }) => id === line))
      .map(declaredValue);
  if (pullRequestOf(result) === undefined) {
    const shown = actor.does === 'apply' && actor.scope === 'main' ? changesOf(commit, actor.plan) : [];
    return { shown, own: report.dashboardRequest ? [] : shown };
  }
  const head = changesOf(commit, commit?.tree.find(({ path }) => path === report.plan.path)?.name);
  const base = lineageOf(commit).find((one) => repository.tips.includes(one));
  const before = declaredIn(repository, base).map(declaredValue);
  return {
    shown: [...head, ...changesOf(repository.main.tip, actor.plan)],
    own: head.filter((value) => !before.includes(value)),
  };
}

/** The commit that gave a plan this value. */
export const originOf = (
  repository: Repository,
  commit: Commit | undefined,
  plan: string,
  value: Value,
): Commit | undefined =>
  lineageOf(commit).find(({ parent }) => !declaredIn(repository, parent, plan).map(declaredValue).includes(value));
