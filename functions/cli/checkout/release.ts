import { codedError, type LockkeeperError, usageError } from '../../../shared/errors/error.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { ReleaseContext } from '../../../shared/model/config/plan.ts';
import { scopeName } from '../../../shared/plan/scope.ts';
import { stateIdPattern } from '../../../shared/policy/schema/state.ts';
import type { Repository } from '../../../shared/ports/code-host.ts';
import { scopeKey, scopePath } from '../../../shared/table/keys.ts';
import type { Selector } from '../model/input.ts';
import { ciFacts, detachedCiFacts } from './git/ci-variables.ts';
import { fullSha, gitFailure, type LocalGit, localGit } from './git/local-git.ts';
import { type Facts, mergeFacts, normalizeFacts, parsePullRequest, withoutEmpty } from './git/ref-forms.ts';
import { localRepository, sharedRepositoryId } from './git/repository.ts';
import { stateUrlOf } from './state-variables.ts';

type Environment = Readonly<Record<string, string | undefined>>;

export interface Checkout {
  readonly repository: Repository;
  /** The repository's root folder. */
  readonly folder: string;
}

export interface ResolvedScope extends Checkout {
  readonly environment: string;
  readonly scope: string;
  readonly branch?: string;
  readonly sha?: string;
  readonly pullRequest?: number;
}

/** A scope with the branch and commit that a run needs. */
export type Release = ResolvedScope & Omit<ReleaseContext, 'pullRequest'>;

/** Takes each field from the flags, then `LOCKKEEPER_CTX_*`, then CI variables, then git. @throws LockkeeperError CTX_NULL without a branch or pull request. */
export async function resolveScope(
  selector: Selector,
  environment: Environment,
  folder: string,
): Promise<ResolvedScope> {
  return scopeFrom(selector, environment, folder, await localGit(folder));
}

async function scopeFrom(
  selector: Selector,
  environment: Environment,
  folder: string,
  git: LocalGit | undefined,
): Promise<ResolvedScope> {
  const { env, branch, sha, pr } = selector;
  const given = [withoutEmpty({ environment: env, branch, sha, pullRequest: pr }), overrideFacts(environment)].map(
    normalizeFacts,
  );
  const known = mergeFacts(...given, ciFacts(environment), git?.facts ?? {});
  const facts = known.branch === undefined ? mergeFacts(known, detachedCiFacts(environment)) : known;
  if (facts.branch === undefined && typeof facts.pullRequest !== 'number')
    throw missing(
      'Cannot determine the scope: no branch or pull request was found.',
      git ? 'Check out a branch, or pass --branch or --pr.' : await outside(folder, '--branch or --pr'),
    );
  const scope = scopeName({
    pullRequest: facts.pullRequest ?? undefined,
    branch: facts.branch ?? '',
    defaultBranch: facts.defaultBranch ?? 'main',
  });
  return {
    ...toCheckout(git, folder, facts, environment),
    environment: facts.environment ?? 'preview',
    scope,
    ...definedFields({ branch: facts.branch, sha: facts.sha }),
    ...(typeof facts.pullRequest === 'number' ? { pullRequest: facts.pullRequest } : {}),
  };
}

/**
 * A folder outside git counts as a repository of its own.
 * @param environment if it names a state in PostgreSQL, the repository has the id that it has there. In CI it also
 * names the default branch, which a job's clone does not know.
 */
export async function resolveCheckout(folder: string, environment: Environment = {}): Promise<Checkout> {
  const git = await localGit(folder);
  return toCheckout(git, folder, mergeFacts(ciFacts(environment), git?.facts ?? {}), environment);
}

/** Internal: the worktree whose path identifies a repository without a remote. */
export const cloneVariable = 'LOCKKEEPER_LEDGER_WORKTREE';

function toCheckout(git: LocalGit | undefined, folder: string, facts: Facts, environment: Environment): Checkout {
  const { defaultBranch } = facts;
  const root = git?.root ?? folder;
  const repository = localRepository({
    root: environment[cloneVariable] ?? root,
    ...definedFields({ remote: git?.remote, defaultBranch }),
  });
  const id = stateUrlOf({}, environment) === undefined ? undefined : idInDatabase(git?.remote, environment);
  return { repository: { ...repository, ...definedFields({ id }) }, folder: root };
}

/** Makes the functions of this file give the repository the id that was found in the database. */
export const withRepositoryId = (environment: Environment, id: string | undefined): Environment =>
  id === undefined ? environment : { ...environment, LOCKKEEPER_STATE_REPOSITORY: `id:${id}` };

/** @throws LockkeeperError USAGE */
export function idInDatabase(remote: string | undefined, environment: Environment): string | undefined {
  const given = environment['LOCKKEEPER_STATE_REPOSITORY']?.trim();
  if (!given) return remote && sharedRepositoryId(remote);
  const id = given.startsWith('id:') ? given.slice('id:'.length) : sharedRepositoryId(given);
  if (id !== undefined && stateIdPattern.test(id)) return id;
  throw usageError(
    'LOCKKEEPER_STATE_REPOSITORY is not the URL of a git remote.',
    'Set it to the address that the state is stored under, such as https://github.com/acme/storefront.',
  );
}

/** Like `resolveScope`, but requires a branch and a commit. @throws LockkeeperError CTX_NULL; USAGE for an unknown commit. */
export async function resolveRelease(selector: Selector, environment: Environment, folder: string): Promise<Release> {
  const git = await localGit(folder);
  const resolved = await scopeFrom(selector, environment, folder, git);
  const ref = selector.branch ?? environment['LOCKKEEPER_CTX_BRANCH'];
  if (resolved.branch === undefined && ref && parsePullRequest(ref)) {
    const hint = `Pass --pr ${parsePullRequest(ref)} --branch <source branch>.`;
    throw missing(`${ref.trim()} names a pull request, but not its source branch.`, hint);
  }
  if (resolved.branch === undefined)
    throw missing(
      'Cannot determine the branch.',
      git ? 'Check out a branch, or pass --branch.' : await outside(folder, '--branch'),
    );
  if (resolved.sha === undefined)
    throw missing(
      'Cannot determine the commit.',
      git ? 'Commit first, or pass --sha.' : await outside(folder, '--sha'),
    );
  return { ...resolved, branch: resolved.branch, sha: await expandSha(resolved.folder, resolved.sha) };
}

/** The values available to ops and to `${ctx.…}`. */
export const releaseContext = ({ environment, scope, branch, sha, pullRequest }: Release): ReleaseContext => ({
  environment,
  scope,
  branch,
  sha,
  pullRequest,
});

/** An empty `LOCKKEEPER_CTX_PR` means that there is no pull request. */
function overrideFacts(environment: Environment): Facts {
  const pr = environment['LOCKKEEPER_CTX_PR'];
  if (pr && parsePullRequest(pr) === undefined) {
    const hint = 'Set it to a number, or leave it empty.';
    throw codedError('CTX_NULL', 'LOCKKEEPER_CTX_PR is not a pull request number.', hint);
  }
  return withoutEmpty({
    environment: environment['LOCKKEEPER_CTX_ENV'],
    branch: environment['LOCKKEEPER_CTX_BRANCH'],
    sha: environment['LOCKKEEPER_CTX_SHA'],
    pullRequest: pr === undefined ? undefined : parsePullRequest(pr),
  });
}

/** Deployments are looked up by the full SHA. */
export async function expandSha(folder: string, sha: string): Promise<string> {
  const whole = sha.startsWith('-') ? undefined : await fullSha(folder, sha);
  if (whole !== undefined) return whole;
  // A full SHA is accepted even if this clone does not have the commit.
  if (/^[0-9a-f]{40}([0-9a-f]{24})?$/i.test(sha)) return sha.toLowerCase();
  const hint = 'Pass a full commit SHA to --sha.';
  throw usageError(`Commit ${JSON.stringify(sha)} was not found in this repository.`, hint);
}

const missing = (message: string, hint: string): LockkeeperError => codedError('CTX_NULL', message, hint);

const outside = async (folder: string, flags: string): Promise<string> =>
  (await gitFailure(folder)) ?? `Run it inside a git repository, or pass ${flags}.`;

export interface LocatedScope extends ResolvedScope {
  /** Name of the plan. */
  readonly plan: string;
  /** The scope's table key. `path` is its prefix in the bucket. */
  readonly key: string;
  readonly path: string;
  /** Set if older versions may have kept several plan files in this ledger: only this file's resources are shown. */
  readonly onlyFile?: string;
}

/** Adds the table key and the bucket path of a plan's scope. */
export function locateScope(resolved: ResolvedScope, plan: string): LocatedScope {
  const { repository, environment, scope } = resolved;
  const address = { repository: repository.id, plan, environment, scope };
  return { ...resolved, plan, key: scopeKey(address), path: scopePath(address) };
}

/** Gives every `ctx` variable a value, so that a plan for pull requests can be validated anywhere. */
export function placeholderRelease(
  environment: string,
  { branch = 'branch', pr = 1 }: Partial<Selector>,
): ReleaseContext {
  return { environment, scope: `pr-${pr}`, branch, sha: '0'.repeat(40), pullRequest: pr, baseBranch: 'main' };
}
