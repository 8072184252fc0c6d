import type { CodeHost } from '../../../../../shared/ports/code-host.ts';
import { fetchCommit } from '../../../checkout/fetch-missing.ts';
import type { Reporter } from '../../../model/context.ts';

/** A removal needs the commit that was applied, which a new clone, a force push or `git gc` may have left out. */
export function withFetchedCommits(host: CodeHost, folder: string, { note }: Reporter): CodeHost {
  // A fetch can outlast the step that started it, whose next attempt then waits for the same one.
  const fetches = new Map<string, Promise<void>>();
  return {
    ...host,
    async archive(repository, commit, only) {
      const fetched = fetches.get(commit) ?? fetchCommit(folder, commit, note);
      fetches.set(commit, fetched);
      await fetched;
      return host.archive(repository, commit, only);
    },
  };
}
