import { z } from 'zod';
import { failedRequest } from '../../../errors/details.ts';
import { hasCode, LockkeeperError } from '../../../errors/error.ts';
import { orAbsent } from '../../../http/absent.ts';
import { ResponseTooLarge } from '../../../input/read-bytes.ts';
import type { Ancestry, FileContent, Repository } from '../../../ports/code-host.ts';
import type { RepositoryApi } from '../client/api.ts';

/** https://docs.github.com/en/rest/repos/repos#get-a-repository */
const repositoryResponse = z.object({
  id: z.int(),
  name: z.string().min(1),
  owner: z.object({ login: z.string().min(1) }),
  default_branch: z.string().min(1),
});

export async function repositoryAt(api: RepositoryApi): Promise<Repository | undefined> {
  const response = await orAbsent(api.request('GET ', {}, repositoryResponse));
  if (!response) return undefined;
  const { id, owner, name, default_branch: defaultBranch } = response;
  return { id: String(id), owner: owner.login, name, defaultBranch };
}

/**
 * Reads a file at a commit, cut short if it exceeds every limit. An unknown commit throws, because treating it as a missing file would end a new run.
 * https://docs.github.com/en/rest/repos/contents#get-repository-content
 * @returns `not-a-file` for a directory, submodule or broken link; undefined if the path does not exist.
 */
export async function fileAt(api: RepositoryApi, path: string, commit: string): Promise<FileContent> {
  const encoded = path.split('/').map(encodeURIComponent).join('/');
  try {
    const response = await api.send({
      route: `GET /contents/${encoded}`,
      parameters: { ref: commit },
      accept: 'application/vnd.github.raw+json',
    });
    return response.contentType.startsWith('application/json') ? 'not-a-file' : response.bytes;
  } catch (thrown) {
    // Its reader refuses it for its size. An error of the code host would be retried instead.
    if (thrown instanceof LockkeeperError && thrown.cause instanceof ResponseTooLarge) return thrown.cause.head();
    if (hasCode(thrown, 'PROVIDER_NOT_FOUND') && failedRequest(thrown).refusal !== 'unknown-commit') return undefined;
    throw thrown;
  }
}

const refResponse = z.object({ object: z.object({ sha: z.string().min(1) }) });
const compareResponse = z.object({
  status: z.enum(['identical', 'ahead', 'behind', 'diverged']),
  merge_base_commit: z.object({ sha: z.string().min(1) }),
});

/** Uses the refs endpoint, because the branches endpoint follows renames. */
export async function branchTip(api: RepositoryApi, branch: string): Promise<string | undefined> {
  const encoded = branch.split('/').map(encodeURIComponent).join('/');
  const response = await orAbsent(api.request(`GET /git/ref/heads/${encoded}`, {}, refResponse));
  return response?.object.sha;
}

/**
 * Returns the tip of the default branch, which may have been renamed or replaced since the event. A former one must not supply the policy.
 * @throws LockkeeperError CODE_HOST if it cannot be found. The step is then retried, because an unreadable policy has no safe default.
 */
export async function defaultTip(api: RepositoryApi, { owner, name }: Repository): Promise<string> {
  const currentDefault = (await repositoryAt(api))?.defaultBranch;
  const tip = currentDefault === undefined ? undefined : await branchTip(api, currentDefault);
  if (tip !== undefined) return tip;
  const message = `GitHub shows ${currentDefault === undefined ? 'no repository' : `no default branch ${currentDefault} in`} ${owner}/${name}, so its lockkeeper.yaml cannot be read.`;
  throw new LockkeeperError({ code: 'CODE_HOST', message });
}

/** Compares `commit` with `base`. Returns `unknown` if either is missing or they share no history. */
export async function ancestryOf(api: RepositoryApi, commit: string, base: string): Promise<Ancestry> {
  if (commit === base) return 'same';
  const response = await compareCommits(api, commit, base);
  if (response === undefined) return 'unknown';
  return response.status === 'identical' ? 'same' : response.status;
}

export async function mergeBaseOf(api: RepositoryApi, commit: string, base: string): Promise<string | undefined> {
  return (await compareCommits(api, commit, base))?.merge_base_commit.sha;
}

/** The commit list is unused, so request the smallest page. */
const compareCommits = (api: RepositoryApi, commit: string, base: string) =>
  orAbsent(api.request('GET /compare/{base}...{commit}', { base, commit, per_page: 1 }, compareResponse));
