import { z } from 'zod';
import type { MergeResult, Repository } from '../../ports/code-host.ts';
import type { RepositoryApi } from './client/api.ts';
import { ancestryOf, defaultTip } from './files/repository.ts';
import { pullRequestsWithHead } from './pull-requests.ts';

const pullResponse = z.object({ mergeable: z.boolean().nullable(), merge_commit_sha: z.string().nullish() });
const commitResponse = z.object({ parents: z.array(z.object({ sha: z.string() })) });

/**
 * Reading a pull request makes GitHub compute a test merge in the background. Until then `mergeable` is null, and the merge commit can be that
 * of an earlier head or base. https://docs.github.com/en/rest/pulls/pulls#get-a-pull-request
 */
export async function mergeResultOf(api: RepositoryApi, repository: Repository, head: string): Promise<MergeResult> {
  const tip = await defaultTip(api, repository);
  const relation = await ancestryOf(api, head, tip);
  if (relation === 'same' || relation === 'ahead') return { commit: head };
  if (relation === 'behind') return { commit: tip };
  const number = (await pullRequestsWithHead(api, head)).find(({ base }) => base === repository.defaultBranch)?.number;
  if (number === undefined) return 'closed';
  const { mergeable, merge_commit_sha: commit } = await api.request('GET /pulls/{number}', { number }, pullResponse);
  if (mergeable === false) return 'conflict';
  if (mergeable === null || !commit) return 'pending';
  const { parents } = await api.request('GET /commits/{commit}', { commit, per_page: 1 }, commitResponse);
  return [head, tip].every((wanted) => parents.some(({ sha }) => sha === wanted)) ? { commit } : 'pending';
}
