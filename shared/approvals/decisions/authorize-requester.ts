import type { Problem } from '../../errors/error.ts';
import { throughDashboard } from '../../model/approval/decision.ts';
import type { Policy } from '../../model/config/policy.ts';
import { hasWriteAccess, type Repository } from '../../ports/code-host.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { type ApproverPorts, loadEligibleApprovers } from './eligible-approvers.ts';
import { checkEligibility } from './evaluate-decisions.ts';

export interface RequestTarget {
  readonly repository: Repository;
  readonly environment: string;
  readonly commit: string;
  /** The protected environments that the request would change. */
  readonly protects: readonly string[];
}

/**
 * Returns a problem if the user may not make this request. Protected environments require an approver; others require write access.
 * @throws code host errors, so that a failed lookup never authorizes a request.
 */
export async function authorizeRequester(
  ports: ApproverPorts,
  policy: Policy,
  target: RequestTarget,
  login: string,
): Promise<Problem | undefined> {
  const person = { name: login, through: throughDashboard } as const;
  if (target.protects.length > 0) {
    const eligibility = checkEligibility(
      person,
      'approve',
      await loadEligibleApprovers(ports, policy, target, [person]),
    );
    return eligibility.allowed
      ? undefined
      : { code: eligibility.code, message: `In ${target.protects.join(', ')}: ${eligibility.why}` };
  }
  return checkWriteAccess(ports, target.repository, login);
}

/** Returns a problem unless the login is a personal account with write access. */
export async function checkWriteAccess(
  { codeHost }: Pick<ApproverPorts, 'codeHost'>,
  repository: Repository,
  login: string,
): Promise<Problem | undefined> {
  if (!(await codeHost.isPerson(repository, login))) return notAPerson(login);
  if (hasWriteAccess(await codeHost.permission(repository, login))) return undefined;
  return {
    code: 'NOT_AN_APPROVER',
    message: `${login} does not have write access to the repository.`,
    hint: 'Ask a user with write access to select the checkbox.',
  };
}

const notAPerson = (login: string): Problem => ({
  code: 'APPROVER_NOT_A_PERSON',
  message: `${login} is not a personal GitHub account.`,
  hint: 'Apps cannot use dashboard checkboxes. Use a personal GitHub account.',
});

export function identifyRequester({ by }: Pick<DashboardRequest, 'by'>): { readonly login: string } | Problem {
  if (!by)
    return { code: 'TICK_UNVERIFIED', message: 'The issue’s edit history does not show who selected the checkbox.' };
  return by.type === 'User' ? { login: by.login } : notAPerson(by.login);
}
