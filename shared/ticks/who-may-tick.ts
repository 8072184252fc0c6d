import { electorateFor, type PeopleWorld } from '../approvals/electorate.ts';
import { standingOf } from '../approvals/judge-decisions.ts';
import type { Tick } from '../dashboard/tick.ts';
import type { Problem } from '../errors/error.ts';
import type { Policy } from '../policy/types.ts';
import type { Permission, Repository } from '../ports/code-host.ts';

const mayPush: ReadonlySet<Permission> = new Set(['write', 'maintain', 'admin']);

export interface TickedPlace {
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
export async function whyNotTick(world: PeopleWorld, policy: Policy, place: TickedPlace, login: string): Promise<Problem | undefined> {
  const person = { name: login, through: 'tick' } as const;
  if (place.protects.length > 0) {
    const standing = standingOf(person, 'approve', await electorateFor(world, policy, place, [person]));
    return standing.allowed ? undefined : { code: standing.code, message: `In ${place.protects.join(', ')}: ${standing.why}` };
  }
  return whyNotPush(world, place.repository, login);
}

/** Returns a problem unless the login is a personal account with write access. */
export async function whyNotPush({ codeHost }: Pick<PeopleWorld, 'codeHost'>, repository: Repository, login: string): Promise<Problem | undefined> {
  if (!(await codeHost.isPerson(repository, login))) return notAPerson(login);
  if (mayPush.has(await codeHost.permission(repository, login))) return undefined;
  return {
    code: 'NOT_AN_APPROVER',
    message: `${login} does not have write access to the repository.`,
    hint: 'Ask a user with write access to select the checkbox.',
  };
}

export const notAPerson = (login: string): Problem => ({
  code: 'APPROVER_NOT_A_PERSON',
  message: `${login} is not a personal GitHub account.`,
  hint: 'Apps cannot use dashboard checkboxes. Use a personal GitHub account.',
});

export function whoTicked({ by }: Pick<Tick, 'by'>): { readonly login: string } | Problem {
  if (!by) return { code: 'TICK_UNVERIFIED', message: 'The issue’s edit history does not show who selected the checkbox.' };
  return by.type === 'User' ? { login: by.login } : notAPerson(by.login);
}
