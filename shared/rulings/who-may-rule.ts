import { type PeopleWorld, peopleThere } from '../approvals/electorate.ts';
import { type Standing, standingOf } from '../approvals/judge-decisions.ts';
import { LockkeeperError } from '../errors/error.ts';
import type { LedgerLine } from '../ledger/entry.ts';
import { notAPerson } from '../policy/not-a-person.ts';
import { isProtected } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import type { Permission, Repository } from '../ports/code-host.ts';
import type { Run } from '../run/items.ts';
import { environmentsOf } from '../run/run-scope.ts';
import type { Ruler } from './ruling.ts';

export interface Ruled {
  readonly repository: Repository;
  readonly policy: Policy;
  /** The run's environment and any others that its lines write to. */
  readonly environments: readonly string[];
}

type RulingWorld = Pick<PeopleWorld, 'stack'> & { readonly codeHost: Omit<PeopleWorld['codeHost'], 'authorsOf'> };

const mayPush: ReadonlySet<Permission> = new Set(['write', 'maintain', 'admin']);

/**
 * Requires an approver in protected environments, and write access elsewhere, using current permissions. The commit's author is not excluded,
 * because a protected run still needs its own approval.
 * @throws LockkeeperError APPROVER_NOT_A_PERSON, NOT_AN_APPROVER, or a code host error if the lookup fails.
 */
export async function judgeRuler(world: RulingWorld, by: Ruler, { repository, policy, environments }: Ruled): Promise<void> {
  const guarded = [...new Set(environments)].filter((environment) => isProtected(policy, environment));
  const electorate = { ...(await peopleThere(world, policy, repository, guarded, [by])), own: [] };
  const standing = standingOf(by, 'approve', electorate);
  if (!standing.allowed) throw refusal(by, guarded, standing);
  if (guarded.length > 0 || by.through === 'machine') return;
  const permission = electorate.permissions.get(by.name.toLowerCase()) ?? (await world.codeHost.permission(repository, by.name));
  if (!mayPush.has(permission))
    throw new LockkeeperError({
      code: 'NOT_AN_APPROVER',
      message: `${by.name} does not have write access to the repository.`,
      hint: 'Ask a user with write access to run this command.',
    });
}

function refusal(by: Ruler, guarded: readonly string[], { code, why }: Extract<Standing, { allowed: false }>): LockkeeperError {
  if (code === 'APPROVER_NOT_A_PERSON' && by.through !== 'github') return notAPerson(by.principal ?? by.name);
  return new LockkeeperError({ code, message: guarded.length === 0 ? why : `In ${guarded.join(', ')}: ${why}` });
}

/** Requires an approver if any removed line is in a protected environment. Otherwise anyone who can start a run may remove it. */
export async function judgeRemover(
  world: RulingWorld,
  by: Ruler,
  run: Pick<Run, 'repository' | 'environment'>,
  policy: Policy,
  taken: readonly LedgerLine[],
): Promise<void> {
  const environments = taken.flatMap((line) => environmentsOf(run, line)).filter((environment) => isProtected(policy, environment));
  if (environments.length > 0) await judgeRuler(world, by, { repository: run.repository, policy, environments });
}
