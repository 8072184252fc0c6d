import { z } from 'zod';
import { orUndefined } from '../../../../shared/errors/or-undefined.ts';
import type { Repository } from '../../../../shared/ports/code-host.ts';
import type { Context } from '../../model/context.ts';
import { runGh } from '../git/gh.ts';

const listedPull = z.object({
  number: z.int().positive(),
  url: z.string(),
  mergeCommit: z.object({ oid: z.string() }).nullable(),
});

/** The numbers of recent pull requests by the commit that each put on its base branch, also by a rebase. Empty if `gh` cannot tell. */
export async function mergedPullRequests(
  { cwd, environment }: Pick<Context, 'cwd' | 'environment'>,
  { owner, name }: Repository,
): Promise<ReadonlyMap<string, number>> {
  const args = ['pr', 'list', '--state=merged', '--limit=200', `--json=${Object.keys(listedPull.shape).join(',')}`];
  const printed = await runGh(args, { cwd, environment, timeout: 5_000 });
  const pulls = orUndefined(() => z.array(listedPull).parse(JSON.parse(printed ?? ''))) ?? [];
  // gh may prefer a remote such as `upstream`.
  const own = pulls.filter(({ url, number }) =>
    url.toLowerCase().endsWith(`/${owner}/${name}/pull/${number}`.toLowerCase()),
  );
  return new Map(own.flatMap(({ mergeCommit, number }) => (mergeCommit ? [[mergeCommit.oid, number]] : [])));
}
