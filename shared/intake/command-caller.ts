import type { CommandIntake } from '../../events/command-intake.ts';
import { LockkeeperError } from '../errors/error.ts';
import { notAPerson } from '../policy/not-a-person.ts';
import { personBehind } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import type { Repository } from '../ports/code-host.ts';
import { noteRepository } from '../run/known-repository.ts';
import type { ControlWorld } from '../run/world.ts';

/**
 * Looks up the repository on GitHub, because the CLI knows only its name.
 * @throws LockkeeperError NOT_FOUND, POLICY_DENIED if it is not on the allow-list, or CODE_HOST and PROVIDER_* if GitHub fails.
 */
export async function repositoryOfCommand(world: ControlWorld, { repository: asked }: CommandIntake): Promise<Repository> {
  const repository = await world.codeHost.repository({ ...asked, defaultBranch: '' });
  const called = `${asked.owner}/${asked.name}`;
  if (!repository)
    throw new LockkeeperError({ code: 'NOT_FOUND', message: `Repository ${called} was not found on GitHub.`, hint: 'Check the remote with `git remote -v`.' });
  if (!world.serves(repository)) {
    const hint = 'Add it to the parameter `Repositories` and deploy again.';
    throw new LockkeeperError({ code: 'POLICY_DENIED', message: `Repository ${called} is not on this installation’s allow-list.`, hint });
  }
  await noteRepository(world, repository);
  return repository;
}

/**
 * The command's principal with the person whom policy maps it to. A plan or a scan needs no mapped caller. Only commands that an older
 * CLI wrote to the table carry a name, which must agree with the policy.
 *
 * @throws LockkeeperError APPROVER_NOT_A_PERSON.
 */
export function judgeCaller(policy: Policy, { intent, person: { principal, name: claimed } }: CommandIntake): CommandIntake['person'] {
  const name = personBehind(policy, principal);
  if (name !== undefined && (claimed ?? name).toLowerCase() === name.toLowerCase()) return { principal, name };
  if (intent === 'plan' || intent === 'drift') return { principal };
  throw notAPerson(principal);
}
