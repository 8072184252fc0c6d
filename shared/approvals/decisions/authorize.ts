import { codedError, type LockkeeperError } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { environmentsOf, type Run } from '../../model/run/run.ts';
import { isProtected } from '../../policy/policy.ts';
import { unmappedPrincipalError } from '../../policy/unmapped-principal.ts';
import { hasWriteAccess, type Repository } from '../../ports/code-host.ts';
import type { Actor } from '../../store/overrides/override.ts';
import { type ApproverPorts, loadEnvironmentApprovers } from './eligible-approvers.ts';
import { checkEligibility, type Eligibility } from './evaluate-decisions.ts';

export interface AuthorizationTarget {
  readonly repository: Repository;
  readonly policy: Policy;
  /** The run's environment and any others that its lines write to. */
  readonly environments: readonly string[];
}

type AuthorizationPorts = Pick<ApproverPorts, 'mode'> & {
  readonly codeHost: Omit<ApproverPorts['codeHost'], 'authorsOf'>;
};

/**
 * Requires an approver in protected environments, and write access elsewhere, using current permissions. The commit's author is not excluded,
 * because a protected run still needs its own approval.
 * @throws LockkeeperError APPROVER_NOT_A_PERSON, NOT_AN_APPROVER, or a code host error if the lookup fails.
 */
export async function authorizeActor(
  ports: AuthorizationPorts,
  by: Actor,
  { repository, policy, environments }: AuthorizationTarget,
): Promise<void> {
  const protectedEnvironments = [...new Set(environments)].filter((environment) => isProtected(policy, environment));
  const eligible = {
    ...(await loadEnvironmentApprovers(ports, policy, repository, protectedEnvironments, [by])),
    own: [],
  };
  const eligibility = checkEligibility(by, 'approve', eligible);
  if (!eligibility.allowed) throw refusal(by, protectedEnvironments, eligibility);
  if (protectedEnvironments.length > 0 || by.through === 'machine') return;
  const permission =
    eligible.permissions.get(by.name.toLowerCase()) ?? (await ports.codeHost.permission(repository, by.name));
  if (!hasWriteAccess(permission))
    throw codedError(
      'NOT_AN_APPROVER',
      `${by.name} does not have write access to the repository.`,
      'Ask a user with write access to run this command.',
    );
}

function refusal(
  by: Actor,
  protectedEnvironments: readonly string[],
  { code, why }: Extract<Eligibility, { allowed: false }>,
): LockkeeperError {
  if (code === 'APPROVER_NOT_A_PERSON' && by.through !== 'github')
    return unmappedPrincipalError(by.principal ?? by.name);
  return codedError(code, protectedEnvironments.length === 0 ? why : `In ${protectedEnvironments.join(', ')}: ${why}`);
}

/** Requires an approver if any removed line is in a protected environment. Otherwise anyone who can start a run may remove it. */
export async function authorizeRemoval(
  ports: AuthorizationPorts,
  by: Actor,
  run: Pick<Run, 'repository' | 'environment'>,
  policy: Policy,
  removed: readonly LedgerLine[],
): Promise<void> {
  const environments = removed
    .flatMap((line) => environmentsOf(run, line))
    .filter((environment) => isProtected(policy, environment));
  if (environments.length > 0) await authorizeActor(ports, by, { repository: run.repository, policy, environments });
}
