import { z } from 'zod';
import { orUndefined } from '../../../../shared/errors/or-undefined.ts';
import type { Context } from '../../model/context.ts';
import { runGh } from '../git/gh.ts';
import type { ResolvedScope } from '../release.ts';

export interface BranchPullRequest {
  readonly number: number;
  readonly open: boolean;
}

const listedPull = z.object({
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
  // Without --repo, gh contacts only a host that the user has signed in to, and follows SSH host aliases.
  const fields = Object.keys(listedPull.shape).join(',');
  const args = ['pr', 'list', `--head=${branch}`, '--state=all', '--limit=100', `--json=${fields}`];
  const printed = await runGh(args, { cwd: folder, environment, timeout: 5_000 });
  const pulls = orUndefined(() => z.array(listedPull).parse(JSON.parse(printed ?? ''))) ?? [];
  // `--head` also matches a fork's branch of that name, and gh may prefer a remote such as `upstream`.
  const isOwn = (pull: z.infer<typeof listedPull>): boolean =>
    pull.headRefName === branch &&
    !pull.isCrossRepository &&
    pull.url.toLowerCase().endsWith(`/${repository.owner}/${repository.name}/pull/${pull.number}`.toLowerCase());
  return pulls
    .filter(isOwn)
    .map(({ number, state }) => ({ number, open: state === 'OPEN' }))
    .sort((one, other) => other.number - one.number);
}
