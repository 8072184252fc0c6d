/** Recognizes the upstream of a fork, and a repository's new name, where no git remote has them. */
import { z } from 'zod';
import { orUndefined } from '../../../../shared/errors/or-undefined.ts';
import type { Context } from '../../model/context.ts';
import { ciFacts } from './ci-variables.ts';
import { runGh } from './gh.ts';

const viewed = z.object({
  nameWithOwner: z.string(),
  parent: z.object({ name: z.string(), owner: z.object({ login: z.string() }) }).nullish(),
});

/**
 * Whether the CI job is for that very pull request, or else GitHub knows the repository as this one or its parent.
 * @param named `owner/name` in lower case.
 */
export async function isRelatedRepository(
  named: string | undefined,
  pullRequest: number,
  { cwd, environment }: Pick<Context, 'cwd' | 'environment'>,
): Promise<boolean> {
  const isNamed = (path: string | undefined): boolean =>
    path !== undefined && path.toLowerCase().split('/').slice(-2).join('/') === named;
  const ofJob = environment['CI_MERGE_REQUEST_PROJECT_PATH'] ?? environment['GITHUB_REPOSITORY'];
  if (ciFacts(environment).pullRequest === pullRequest && isNamed(ofJob)) return true;
  // Without an argument, gh contacts only a host that the user has signed in to.
  const printed = await runGh(['repo', 'view', '--json=nameWithOwner,parent'], { cwd, environment, timeout: 5_000 });
  const { nameWithOwner, parent } = orUndefined(() => viewed.parse(JSON.parse(printed ?? ''))) ?? {};
  return [nameWithOwner, parent ? `${parent.owner.login}/${parent.name}` : undefined].some(isNamed);
}
