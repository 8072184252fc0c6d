import { z } from 'zod';
import { failedRequest } from '../../errors/details.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { DescribedCommit, PullRequest } from '../../ports/code-host.ts';
import type { RepositoryApi } from './client/api.ts';

const repositoryId = z.object({ id: z.int() });

/** https://docs.github.com/en/rest/pulls/pulls#get-a-pull-request; `head.repo` is null when the fork was deleted. */
const pullResponse = z.object({
  number: z.int().min(1),
  title: z.string().optional(),
  state: z.enum(['open', 'closed']),
  head: z.object({ sha: z.string().min(1), ref: z.string().min(1), repo: repositoryId.nullable() }),
  base: z.object({ ref: z.string().min(1), repo: repositoryId }),
  /** Null for a deleted account. */
  user: z.object({ login: z.string().min(1), type: z.string().optional() }).nullish(),
  draft: z.boolean().optional(),
  labels: z.array(z.object({ name: z.string() })).optional(),
  merged_at: z.string().nullish(),
  merge_commit_sha: z.string().nullish(),
});

export async function pullRequestAt(api: RepositoryApi, number: number): Promise<PullRequest | undefined> {
  const pull = await orAbsent(api.request('GET /pulls/{number}', { number }, pullResponse));
  return pull && pullRequestOf(pull);
}

export async function openPullRequests(api: RepositoryApi): Promise<PullRequest[]> {
  const found: PullRequest[] = [];
  for await (const pull of api.list('GET /pulls', { state: 'open' }, z.array(pullResponse)))
    found.push(pullRequestOf(pull));
  return found;
}

/** Open pull requests whose head is the commit. */
export async function pullRequestsWithHead(api: RepositoryApi, commit: string): Promise<PullRequest[]> {
  const pulls = await pullRequestsContaining(api, commit);
  return pulls.filter(({ state, head }) => state === 'open' && head.sha === commit).map(pullRequestOf);
}

/**
 * Finds the pull request that merged this commit into `branch`. Prefers a matching `merge_commit_sha` (merge, squash or rebase), then the most
 * recent merge.
 */
export const pullRequestMergedAs = async (
  api: RepositoryApi,
  commit: string,
  branch: string,
): Promise<number | undefined> => (await findMerged(api, commit, branch))?.number;

/** Describes a commit by the pull request that merged it, if there is one. */
export async function describeByPullRequest(
  api: RepositoryApi,
  commit: string,
  branch: string,
): Promise<DescribedCommit | undefined> {
  const { number, title, user } = (await findMerged(api, commit, branch)) ?? {};
  return number !== undefined && title ? { message: title, author: user?.login ?? '', pullRequest: number } : undefined;
}

async function findMerged(
  api: RepositoryApi,
  commit: string,
  branch: string,
): Promise<z.infer<typeof pullResponse> | undefined> {
  const merged = (await pullRequestsContaining(api, commit)).filter(
    ({ merged_at, base }) => merged_at && base.ref === branch,
  );
  const exact = merged.find(({ merge_commit_sha }) => merge_commit_sha === commit);
  return exact ?? merged.toSorted((a, b) => String(a.merged_at).localeCompare(String(b.merged_at))).at(-1);
}

async function pullRequestsContaining(api: RepositoryApi, commit: string): Promise<z.infer<typeof pullResponse>[]> {
  const found: z.infer<typeof pullResponse>[] = [];
  try {
    const listed = api.list('GET /commits/{commit}/pulls', { commit }, z.array(pullResponse));
    for await (const pull of listed) found.push(pull);
  } catch (thrown) {
    if (!isUnknownCommit(thrown)) throw thrown;
  }
  return found;
}

function pullRequestOf(pull: z.infer<typeof pullResponse>): PullRequest {
  const { number, title, state, head, base, user, merged_at, merge_commit_sha, draft, labels = [] } = pull;
  return {
    number,
    ...(title && { title }),
    open: state === 'open',
    ...(merged_at && { merged: true }),
    ...(merged_at && merge_commit_sha && { mergedAs: merge_commit_sha }),
    head: { sha: head.sha, branch: head.ref, fork: head.repo === null || head.repo.id !== base.repo.id },
    base: base.ref,
    ...(draft && { draft }),
    ...(labels.length > 0 && { labels: labels.map(({ name }) => name) }),
    ...(user && { openedBy: { login: user.login, bot: user.type === 'Bot' } }),
  };
}

/** GitHub returns 422 for a commit that is not in the repository. */
const isUnknownCommit = (thrown: unknown): boolean =>
  thrown instanceof LockkeeperError &&
  (thrown.code === 'PROVIDER_NOT_FOUND' ||
    (thrown.code === 'PROVIDER_INVALID' && failedRequest(thrown).refusal === 'unknown-commit'));

const comparison = z.object({
  files: z.array(z.object({ filename: z.string(), previous_filename: z.string().optional() })),
});

/** GitHub cuts the list off here, and does not say so. */
const maxListedFiles = 300;

/**
 * The paths that differ between a commit and its merge base with a branch, with both names of a renamed file. Unlike a
 * pull request's file list, a comparison names its commit, so it cannot describe another push. Its first page has all
 * the files, whatever the page size. https://docs.github.com/en/rest/commits/commits#compare-two-commits
 * @returns undefined if the list may be incomplete, or GitHub fails to compute it, as it can for a large diff.
 * @throws LockkeeperError PROVIDER_AGAIN for a rate limit.
 */
export async function changedFiles(api: RepositoryApi, commit: string, base: string): Promise<string[] | undefined> {
  try {
    const { files } = await api.request('GET /compare/{base}...{commit}', { base, commit, per_page: 1 }, comparison);
    if (files.length >= maxListedFiles) return undefined;
    return files.flatMap(({ filename, previous_filename: former }) => (former ? [filename, former] : [filename]));
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError) || thrown.code === 'PROVIDER_AGAIN') throw thrown;
    return undefined;
  }
}
