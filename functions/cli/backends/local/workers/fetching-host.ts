import type { CodeHost } from '../../../../../shared/ports/code-host.ts';
import { fetchCommit, fetchNewCommits } from '../../../checkout/fetch-missing.ts';
import type { Reporter } from '../../../model/context.ts';

/** A removal needs the commit that was applied, which a new clone, a force push or `git gc` may have left out. */
export function withFetchedCommits(host: CodeHost, folder: string, { note }: Reporter): CodeHost {
  // A fetch can outlast the step that started it, whose next attempt then waits for the same one.
  const fetches = new Map<string, Promise<void>>();
  return {
    ...host,
    async archive(repository, commit, ...rest) {
      const fetched = fetches.get(commit) ?? fetchCommit(folder, commit, note);
      fetches.set(commit, fetched);
      await fetched;
      return host.archive(repository, commit, ...rest);
    },
  };
}

/** A job can plan or wait for a long time, while its default branch gets a revert or a new rule. */
export function withRefresh(host: CodeHost, folder: string, { note }: Reporter): CodeHost {
  let pending: Promise<void> | undefined;
  async function fetchBranch(branch: string): Promise<void> {
    const failure = await fetchNewCommits(folder, branch);
    // A remote that does not answer would delay every attempt of the step, so a failed fetch is not repeated.
    if (failure === undefined) pending = undefined;
    else note(`Could not fetch ${branch} from origin before writing, so its newest commits are unknown: ${failure}`);
  }
  return {
    ...host,
    refresh({ defaultBranch }) {
      pending ??= fetchBranch(defaultBranch);
      return pending;
    },
  };
}
