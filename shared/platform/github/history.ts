import { z } from 'zod';
import { orAbsent } from '../../adapters/http/absent.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { Ancestry, Repository } from '../../ports/code-host.ts';
import type { RepositoryApi } from './api.ts';
import { repositoryAt } from './repository.ts';

const refResponse = z.object({ object: z.object({ sha: z.string().min(1) }) });
const compareResponse = z.object({ status: z.enum(['identical', 'ahead', 'behind', 'diverged']), merge_base_commit: z.object({ sha: z.string().min(1) }) });

/** Uses the refs endpoint, because the branches endpoint follows renames. */
export async function branchTip(api: RepositoryApi, branch: string): Promise<string | undefined> {
  const encoded = branch.split('/').map(encodeURIComponent).join('/');
  const response = await orAbsent(api.request({ route: `GET /git/ref/heads/${encoded}` }, refResponse));
  return response?.object.sha;
}

/**
 * Returns the tip of the default branch, which may have been renamed since the event.
 * @throws LockkeeperError CODE_HOST if it cannot be found. The step is then retried, because an unreadable policy has no safe default.
 */
export async function defaultTip(api: RepositoryApi, { owner, name, defaultBranch }: Repository): Promise<string> {
  const tip = await branchTip(api, defaultBranch);
  if (tip !== undefined) return tip;
  const currentDefault = (await repositoryAt(api))?.defaultBranch;
  const renamed = currentDefault === undefined || currentDefault === defaultBranch ? undefined : await branchTip(api, currentDefault);
  if (renamed !== undefined) return renamed;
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
  orAbsent(api.request({ route: 'GET /compare/{base}...{commit}', parameters: { base, commit, per_page: 1 } }, compareResponse));
