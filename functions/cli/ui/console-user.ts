import { orUndefined, usageError } from '../../../shared/errors/error.ts';
import type { Person } from '../../../shared/model/approval/decision.ts';
import { gitCodeHost } from '../../../shared/platform/git/code-host.ts';
import { outputOf, runGit } from '../../../shared/platform/git/git-process.ts';
import { loginForPrincipal } from '../../../shared/policy/policy.ts';
import type { CodeHost, Repository } from '../../../shared/ports/code-host.ts';
import type { ConsoleUser } from '../../web-app/buttons/user.ts';
import { localGit } from '../checkout/git/local-git.ts';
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

/** Whoever started `ui`, as the policy in their clone sees them. */
export function consoleUser(
  { installation }: Target,
  { cwd, environment, redactor }: Pick<Context, 'cwd' | 'environment' | 'redactor'>,
): (repository: Repository) => Promise<ConsoleUser> {
  let principal: string | undefined;
  return async (repository) => {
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
    principal ??= await (await import('../backends/remote/identity.ts')).fetchCallerArn(environment);
    const person: Person = {
      name: loginForPrincipal(await policy(), principal) ?? principal,
      through: 'aws',
      principal,
    };
    return { person, codeHost: { ...codeHost, ...unknownAccounts }, redactor, policy };
  };
}

/** A local apply reads the working tree, so a repair would also release whatever else is there. */
async function requireCheckout(folder: string, commit: string): Promise<void> {
  const edits = outputOf(await runGit({ folder, args: ['status', '--porcelain', '--untracked-files=no'] }));
  if (!edits && (await localGit(folder))?.facts.sha === commit) return;
  throw usageError(`To repair from this console, check out commit ${commit.slice(0, 7)} without uncommitted edits.`);
}
