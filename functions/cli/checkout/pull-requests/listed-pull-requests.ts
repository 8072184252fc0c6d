import { z } from 'zod';
import { orUndefined } from '../../../../shared/errors/error.ts';
import type { Repository } from '../../../../shared/ports/code-host.ts';
import type { Context } from '../../model/context.ts';
import { runGh } from '../git/gh.ts';
import type { ResolvedScope } from '../release.ts';

export interface BranchPullRequest {
  readonly number: number;
  readonly open: boolean;
}

const branchPull = z.object({
  number: z.int().positive(),
  state: z.string(),
  headRefName: z.string(),
  isCrossRepository: z.boolean(),
  url: z.string(),
});

/** The pull requests from a branch into its own repository, newest first. Empty if `gh` cannot tell. */
export async function branchPullRequests(
  { folder, repository, branch }: ResolvedScope,
  environment: Context['environment'],
): Promise<BranchPullRequest[]> {
  const flags = [`--head=${branch}`, '--state=all', '--limit=100'];
  const pulls = await listPulls(branchPull, flags, repository, { cwd: folder, environment });
  // `--head` also matches a fork's branch of that name.
  return pulls
    .filter((pull) => pull.headRefName === branch && !pull.isCrossRepository)
    .map(({ number, state }) => ({ number, open: state === 'OPEN' }))
    .sort((left, right) => right.number - left.number);
}

const mergedPull = z.object({
  number: z.int().positive(),
  url: z.string(),
  mergeCommit: z.object({ oid: z.string() }).nullable(),
});

/** The numbers of recent pull requests by the commit that each put on its base branch, also by a rebase. Empty if `gh` cannot tell. */
export async function mergedPullRequests(
  context: Pick<Context, 'cwd' | 'environment'>,
  repository: Repository,
): Promise<ReadonlyMap<string, number>> {
  const pulls = await listPulls(mergedPull, ['--state=merged', '--limit=200'], repository, context);
  return new Map(pulls.flatMap(({ mergeCommit, number }) => (mergeCommit ? [[mergeCommit.oid, number]] : [])));
}

/** Asks `gh` for the fields of `schema`. Keeps only the repository's own pull requests, because gh may prefer a remote such as `upstream`. */
async function listPulls<Pull extends { number: number; url: string }>(
  schema: z.ZodType<Pull> & Pick<z.ZodObject, 'shape'>,
  flags: readonly string[],
  { owner, name }: Repository,
  { cwd, environment }: Pick<Context, 'cwd' | 'environment'>,
): Promise<Pull[]> {
  // Without --repo, gh contacts only a host that the user has signed in to, and follows SSH host aliases.
  const args = ['pr', 'list', ...flags, `--json=${Object.keys(schema.shape).join(',')}`];
  const printed = await runGh(args, { cwd, environment, timeout: 5_000 });
  const pulls = orUndefined(() => z.array(schema).parse(JSON.parse(printed ?? ''))) ?? [];
  return pulls.filter(({ url, number }) =>
    url.toLowerCase().endsWith(`/${owner}/${name}/pull/${number}`.toLowerCase()),
  );
}
