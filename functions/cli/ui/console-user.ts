import { orUndefined, usageError } from '../../../shared/errors/error.ts';
import type { Person } from '../../../shared/model/approval/decision.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import { gitCodeHost } from '../../../shared/platform/git/code-host.ts';
import { outputOf, runGit } from '../../../shared/platform/git/git-process.ts';
import { isSource } from '../../../shared/platform/git/working-files.ts';
import { loginForPrincipal } from '../../../shared/policy/policy.ts';
import type { CodeHost, Repository } from '../../../shared/ports/code-host.ts';
import type { ConsoleUser } from '../../web-app/buttons/user.ts';
import { localGit } from '../checkout/git/local-git.ts';
import { fetchPolicy, findRemote } from '../checkout/git/remote.ts';
import { knownPolicy } from '../checkout/project/known-policy.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import type { Context } from '../model/context.ts';
import type { Target } from '../model/input.ts';

/** A clone knows no roles or teams, so it takes them for granted. The installation checks them when a button is pressed. */
export const unknownAccounts: Partial<CodeHost> = {
  permission: async () => 'admin',
  isPerson: async () => true,
  inTeam: async () => true,
};

/** Whoever started `ui`, as the default branch's policy sees them. Undefined while AWS does not say who that is. */
export function consoleUser(
  { installation }: Target,
  { cwd, environment, redactor }: Pick<Context, 'cwd' | 'environment' | 'redactor'>,
): (repository: Repository, isPressing?: boolean) => Promise<ConsoleUser | undefined> {
  const findPrincipal = principalFinder(environment);
  let fetched: { readonly tip: unknown; readonly policy: Promise<Policy> } | undefined;
  return async (repository, isPressing) => {
    const codeHost = gitCodeHost(repositoryRoot(cwd));
    let known: ReturnType<typeof knownPolicy> | undefined;
    const policy: ConsoleUser['policy'] = () => (known ??= knownPolicy(cwd, repository));
    if (installation === undefined) {
      const { localUser } = await import('../backends/local/writer.ts');
      const check: ConsoleUser['check'] = async (action) =>
        action.verb === 'repair' ? requireCheckout(cwd, action.commit) : undefined;
      const person: Person = orUndefined(localUser) ?? { name: 'unknown', through: 'machine' };
      return { person, codeHost, redactor, policy, check };
    }
    const principal = await findPrincipal(isPressing);
    if (principal === undefined) return undefined;
    // The installation goes by the remote's policy. A fetch can ask for a passphrase, so pages do not repeat it by themselves.
    const tip = await codeHost.defaultTip(repository).catch(() => undefined);
    if (!fetched || isPressing || fetched.tip !== tip)
      fetched = { tip, policy: findRemote(cwd).then(fetchPolicy).catch(policy) };
    const current = await fetched.policy;
    const person: Person = { name: loginForPrincipal(current, principal) ?? principal, through: 'aws', principal };
    return { person, codeHost: { ...codeHost, ...unknownAccounts }, redactor, policy: async () => current };
  };
}

/** Reading the state needs no STS, so only a button press fails without it. The first page waits for the answer, and later ones retry in the background. */
function principalFinder(environment: Context['environment']): (isPressing?: boolean) => Promise<string | undefined> {
  let principal: string | undefined;
  let firstAttempt: Promise<unknown> | undefined;
  const ask = async (): Promise<string> =>
    (principal ??= await (await import('../backends/remote/identity.ts')).fetchCallerArn(environment));
  return async (isPressing) => {
    if (isPressing) return ask();
    const attempt = ask().catch(() => undefined);
    firstAttempt ??= attempt;
    await firstAttempt;
    return principal;
  };
}

/** A local repair applies the working tree. It must be a clean checkout of the released commit, or the repair would release other changes too. */
async function requireCheckout(folder: string, commit: string): Promise<void> {
  const status = await runGit({ folder, args: ['status', '--porcelain', '--untracked-files=all'] });
  const edits = (outputOf(status) ?? 'unknown')
    .split('\n')
    .some((row) => row !== '' && (!row.startsWith('?? ') || isSource(row.slice(3))));
  if (!edits && (await localGit(folder))?.facts.sha === commit) return;
  throw usageError(
    `To repair from this console, check out commit ${commit.slice(0, 7)} without uncommitted edits or new files.`,
  );
}
