import { z } from 'zod';
import { orUndefined, usageError } from '../../../../shared/errors/error.ts';
import { hostedAddress, remoteAddress } from '../../../../shared/platform/git/remote-address.ts';
import type { Context } from '../../model/context.ts';
import type { Invocation } from '../../model/input.ts';
import { isReadingCommand } from '../../model/read-only.ts';
import { ciFacts } from '../git/ci-variables.ts';
import { runGh } from '../git/gh.ts';
import { localGit, remoteUrls } from '../git/local-git.ts';
import { parsePullRequest, withoutQuery } from '../git/ref-forms.ts';

/** Leaves out the host, which may be an SSH alias, and the `repos` in Bitbucket Data Center's web addresses. */
const ownerAndName = (url: string): string | undefined =>
  lastTwo(hostedAddress(url)?.replace(/\/(?:projects|users)\/([^/]+)\/repos\//, '/$1/'));

const lastTwo = (address: string | undefined): string | undefined => address?.split('/').slice(-2).join('/');

const deletes = (command: string, flags: Partial<Invocation>): boolean =>
  (['destroy', 'prune', 'recreate'].includes(command) || Boolean(flags.recreate?.length)) &&
  !isReadingCommand(command, flags);

/**
 * Another repository's URL must not delete the preview with the same number here.
 * Other commands only warn, because a mirror or a renamed repository looks the same.
 * @throws LockkeeperError USAGE
 */
export async function checkPullRequestUrl(
  command: string,
  flags: Partial<Invocation>,
  { cwd, environment, reporter }: Pick<Context, 'cwd' | 'environment' | 'reporter'>,
): Promise<void> {
  const source = flags.pr === undefined ? 'LOCKKEEPER_CTX_PR' : '--pr';
  const prUrl = (source === '--pr' ? flags.prUrl : environment[source])?.trim() ?? '';
  const pr = parsePullRequest(prUrl);
  if (!pr || !prUrl.includes('://')) return;
  const remote = (await localGit(cwd))?.remote ?? '';
  // An installation takes the owner and name from a mirror's path too.
  const ownOf = (url: string): string | undefined =>
    ownerAndName(url) ?? (flags.installation && url ? lastTwo(remoteAddress(url).toLowerCase()) : undefined);
  const own = ownOf(remote);
  const named = ownerAndName(withoutQuery(prUrl).replace(/(?:\/-)?\/[^/]+\/\d+(?:\/[a-z]*)?$/i, ''));
  if (own === undefined || (await remoteUrls(cwd)).some((url) => ownOf(url) === named)) return;
  const mismatch = `${source} names a pull request of ${named}, but this repository is ${own}.`;
  if (deletes(command, flags) && !(await isRelatedRepository(named, pr, { cwd, environment })))
    throw usageError(
      mismatch,
      `Run the command in that repository. If it is this one’s upstream or another name of it, pass --pr ${pr} or add it as a git remote. 0.2.0 used only the URL’s number.`,
    );
  reporter.note(`${mismatch} Using this repository’s pull request ${pr}.`);
}

const viewed = z.object({
  nameWithOwner: z.string(),
  parent: z.object({ name: z.string(), owner: z.object({ login: z.string() }) }).nullish(),
});

/**
 * Whether the CI job is for that very pull request, or else GitHub knows the repository as this one or its parent.
 * This recognizes a fork's upstream, and a repository's new name, where no git remote has them.
 * @param named `owner/name` in lower case.
 */
async function isRelatedRepository(
  named: string | undefined,
  pullRequest: number,
  { cwd, environment }: Pick<Context, 'cwd' | 'environment'>,
): Promise<boolean> {
  const isNamed = (path: string | undefined): boolean => path !== undefined && lastTwo(path.toLowerCase()) === named;
  const ofJob = environment['CI_MERGE_REQUEST_PROJECT_PATH'] ?? environment['GITHUB_REPOSITORY'];
  if (ciFacts(environment).pullRequest === pullRequest && isNamed(ofJob)) return true;
  // Without an argument, gh contacts only a host that the user has signed in to.
  const printed = await runGh(['repo', 'view', '--json=nameWithOwner,parent'], { cwd, environment, timeout: 5_000 });
  const { nameWithOwner, parent } = orUndefined(() => viewed.parse(JSON.parse(printed ?? ''))) ?? {};
  return [nameWithOwner, parent ? `${parent.owner.login}/${parent.name}` : undefined].some(isNamed);
}
