/** Stops a removal that would fall back to the checked-out branch although the user meant another scope. */
import type { Advice } from '../../../shared/errors/advice.ts';
import { LockkeeperError, usageError } from '../../../shared/errors/error.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { ciFacts, githubEvent } from '../checkout/git/ci-variables.ts';
import { fullSha } from '../checkout/git/local-git.ts';
import type { ResolvedScope } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import type { Selector } from '../model/input.ts';
import { emptySelectors } from './check.ts';
import type { Selectors } from './declarations.ts';
import { isOnlyCandidate, isOnlyScopeOf, type RepositoryState, type SelectedScope } from './other-candidates.ts';

type RemovalContext = Pick<Context, 'cwd' | 'environment' | 'reporter'> & {
  readonly backend: {
    plansInScope(selector: Selector): Promise<readonly Pick<Selector, 'plan'>[]>;
    readScope<T>(selector: Selector, use: (state: RepositoryState, at: ResolvedScope) => Promise<T>): Promise<T>;
  };
};

/** A flag that suggests another scope than the one that the command would use. */
interface Doubt {
  readonly cause: string;
  readonly advice: Advice;
  /** Whether the state shows that no other scope can be meant. */
  isSettled(selected: SelectedScope): Promise<boolean>;
}

const aboutOtherScopes: readonly string[] = ['check_run', 'check_suite', 'delete', 'issue_comment', 'issues', 'status'];

const sinceRelease = 'Unlike 0.2.0, Lockkeeper does not fall back to a default if another scope may be meant.';

/** GitHub runs these jobs on the default branch, whichever branch or pull request caused them. */
function mayBeAboutOtherScope(environment: Context['environment'], env: string | undefined): boolean {
  const event = environment['GITHUB_EVENT_NAME'] ?? '';
  // Hosts send it for previews, and teams to tear down an environment that they name.
  if (event === 'repository_dispatch') return (env || environment['LOCKKEEPER_CTX_ENV'] || 'preview') === 'preview';
  if (event !== 'workflow_run') return aboutOtherScopes.includes(event);
  const { event: cause = '', head_branch: head } = githubEvent(environment['GITHUB_EVENT_PATH']).workflow_run ?? {};
  const isOwn = head !== undefined && head === environment['GITHUB_REF_NAME'];
  return !isOwn || !['push', 'schedule', 'workflow_dispatch'].includes(cause);
}

/** @throws LockkeeperError USAGE */
export async function checkRemoval(
  removes: Selectors['removes'],
  flags: Selector,
  place: RemovalContext,
): Promise<void> {
  const { environment, reporter } = place;
  const { LOCKKEEPER_CTX_PR: pr, LOCKKEEPER_CTX_BRANCH: branch } = environment;
  if ((flags.branch || branch) === 'HEAD')
    throw usageError('HEAD is no branch. Nothing was changed.', 'Pass the branch’s name, or --pr.');
  // A job's branch is only a default, like the checked-out one.
  const isNamed = [flags.pr, flags.branch?.trim(), pr, branch, ciFacts(environment).pullRequest].some(Boolean);
  if (!isNamed && mayBeAboutOtherScope(environment, flags.env?.trim()))
    throw usageError(
      `A job for the event ${environment['GITHUB_EVENT_NAME']} runs on the default branch, not on the one that it is about. Nothing was changed.`,
      `Name the scope with --pr or --branch${removes === 'by-commit' ? ', and its latest commit with --sha' : ''}. ${sinceRelease}`,
    );
  const ofCommit = isNamed || removes === 'by-commit' ? undefined : await commitDoubt(flags, place);
  for (const doubt of [emptyFlagDoubt(flags, isNamed), ofCommit].filter((one) => one !== undefined)) {
    const scope = await settledScope(doubt, flags, place);
    if (!scope) throw usageError(`${doubt.cause} Nothing was changed.`, ...doubt.advice, sinceRelease);
    reporter.note(`${doubt.cause} Using ${scope}, because no other scope fits.`);
  }
}

function emptyFlagDoubt(flags: Selector, isNamed: boolean): Doubt | undefined {
  const empty = emptySelectors(flags).filter((name) => name === 'env' || !isNamed);
  if (empty.length === 0) return undefined;
  const open = { environment: empty.includes('env'), scope: empty.some((name) => name !== 'env') };
  return {
    cause: `--${empty[0]} is empty.`,
    advice: ['Give it a value, or leave it out to use the default.'],
    isSettled: (selected) => isOnlyCandidate(selected, open),
  };
}

async function commitDoubt(flags: Selector, { cwd, environment }: RemovalContext): Promise<Doubt | undefined> {
  const sha = (flags.sha?.trim() || environment['LOCKKEEPER_CTX_SHA'])?.toLowerCase();
  if (!sha) return undefined;
  const own = [ciFacts(environment).sha, await fullSha(cwd, 'HEAD')].filter((one) => one !== undefined);
  if (own.length === 0 || own.some((one) => one.startsWith(sha))) return undefined;
  return {
    cause: `A commit does not select what is removed, and ${plain(sha.slice(0, 12))} is not the checked-out one.`,
    advice: [
      'Name the scope with --pr or --branch.',
      { verb: 'list-runs', flags: { sha }, to: 'see where that commit was applied' },
    ],
    isSettled: (selected) => isOnlyScopeOf(selected, sha),
  };
}

/** The name of the scope that the command will use. Undefined if the doubt remains, or the state cannot be read. */
async function settledScope(doubt: Doubt, flags: Selector, { backend }: RemovalContext): Promise<string | undefined> {
  try {
    const [{ plan } = flags] = await backend.plansInScope(flags);
    return await backend.readScope({ ...flags, plan }, async (state, at) =>
      (await doubt.isSettled({ ...at, ...state })) ? plain(`${at.scope} (${at.environment})`) : undefined,
    );
  } catch (error) {
    if (error instanceof LockkeeperError) return undefined;
    throw error;
  }
}
