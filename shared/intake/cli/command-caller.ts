import type { CommandRecord } from '../../../events/command-record.ts';
import { codedError } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { loginForPrincipal } from '../../policy/policy.ts';
import { unmappedPrincipalError } from '../../policy/unmapped-principal.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { recordRepository } from '../../store/repositories/known-repository.ts';
import { isServed } from '../requests/is-served.ts';

/**
 * Looks up the repository on GitHub, because the CLI knows only its name.
 * @throws LockkeeperError NOT_FOUND, POLICY_DENIED if it is not on the allow-list, or CODE_HOST and PROVIDER_* if GitHub fails.
 */
export async function resolveCommandRepository(
  ports: Ports,
  { repository: requested }: CommandRecord,
): Promise<Repository> {
  const repository = await ports.codeHost.repository({ ...requested, defaultBranch: '' });
  const fullName = `${requested.owner}/${requested.name}`;
  if (!repository)
    throw codedError(
      'NOT_FOUND',
      `Repository ${fullName} was not found on GitHub.`,
      'Check the remote with `git remote -v`.',
      {
        verb: 'retire',
        name: fullName,
        when: 'If the repository was deleted',
        how: 'as an administrator',
        to: 'remove its resources',
      },
    );
  if (!(await isServed(ports, repository))) {
    const hint = `Add it to the parameter \`Repositories\` and deploy again. If it took the name of a renamed repository, add its id, ${repository.id}.`;
    throw codedError('POLICY_DENIED', `Repository ${fullName} is not on this installation’s allow-list.`, hint);
  }
  await recordRepository(ports, repository);
  return repository;
}

/**
 * The command's principal with the person whom policy maps it to. A plan or a scan needs no mapped caller. Only commands that an older
 * CLI wrote to the table carry a name, which must agree with the policy.
 *
 * @throws LockkeeperError APPROVER_NOT_A_PERSON.
 */
export function identifyCaller(
  policy: Policy,
  { intent, person: { principal, name: claimed } }: CommandRecord,
): CommandRecord['person'] {
  const name = loginForPrincipal(policy, principal);
  if (name !== undefined && (claimed ?? name).toLowerCase() === name.toLowerCase()) return { principal, name };
  if (intent === 'plan' || intent === 'drift') return { principal };
  throw unmappedPrincipalError(principal);
}
