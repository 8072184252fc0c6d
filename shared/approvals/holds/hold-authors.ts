import { modeOf } from '../../model/run/mode.ts';
import type { PlanSource } from '../../model/run/purpose/purpose.ts';
import { mainScope } from '../../plan/scope.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { findUnreleased } from '../find-unreleased.ts';
import { isReleased } from '../gate/is-released.ts';
import { unreleasedStarters } from '../gate/unlisted-authors.ts';

/** Finds who wrote what a hold keeps back. */
export interface AuthorSearch {
  ofCommit(commit: string): Promise<readonly string[]>;
  /** The authors of the commits up to `tip` that the plan has not released to the environment. */
  unreleased(plan: PlanSource, environment: string, tip: string): Promise<readonly string[]>;
}

/** Asks the code host about each commit once. Git has no accounts, so locally whoever started a commit's runs stands in. */
export function searchAuthors(
  ports: Pick<Ports, 'codeHost' | 'table' | 'objects' | 'redactor' | 'mode'>,
  repository: Repository,
): AuthorSearch {
  const known = new Map<string, Promise<readonly string[]>>();
  const starters = async (commit: string): Promise<string[]> =>
    (await recentRuns(ports.table, repository.id)).flatMap((run) =>
      run.commit === commit && run.scope === mainScope && run.kind === 'apply' && run.request.retryOf === undefined
        ? (run.request.options.localUser ?? [])
        : [],
    );
  function ofCommit(commit: string): Promise<readonly string[]> {
    const found =
      known.get(commit) ??
      (modeOf(ports).verifiesPeople ? ports.codeHost.authorsOf(repository, commit) : starters(commit));
    known.set(commit, found);
    return found;
  }
  const codeHost = { ...ports.codeHost, authorsOf: (_: Repository, commit: string) => ofCommit(commit) };
  return {
    ofCommit,
    async unreleased(plan, environment, commit) {
      const target = {
        id: '',
        repository,
        plan,
        environment,
        scope: mainScope,
        commit,
        branch: repository.defaultBranch,
      };
      // The plan is not loaded, so any commit may have changed what it does.
      const found = await findUnreleased({ ...ports, codeHost }, target, { recipes: true, stacks: true });
      const isLive = found
        ? found.commits.length === 0
        : await isReleased(ports, repository, { ...target, plan: plan.name });
      if (isLive) return [];
      const earlier = found?.authors ?? (await unreleasedStarters(ports, target, true)).flat();
      return [...earlier, ...(await ofCommit(commit))];
    },
  };
}

/** Sorted, and without repeats in another letter case. */
export const distinctLogins = (logins: readonly string[]): string[] =>
  [...new Map(logins.map((login) => [login.toLowerCase(), login])).values()].sort();
