import { isOnBranch } from '../../lifecycle/promotion/branch-order.ts';
import type { Hold } from '../../model/approval/hold.ts';
import type { Policy } from '../../model/config/policy.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { scopeKey } from '../../table/keys.ts';
import { among } from '../evaluate-decisions.ts';

type HoldReads = Pick<Ports, 'table' | 'codeHost'>;

/** Whether the environment's last whole release contains the held commit, if only together with its revert. */
export async function isReleased(
  ports: HoldReads,
  repository: Repository,
  { plan, environment, scope, commit }: Pick<Hold, 'plan' | 'environment' | 'scope' | 'commit'>,
): Promise<boolean> {
  const head = await readHead(ports.table, scopeKey({ repository: repository.id, plan, environment, scope }));
  const released = head?.history.findLast(({ partial }) => !partial);
  return commit !== undefined && released !== undefined && isOnBranch(ports, { repository }, commit, released.sha);
}

/**
 * The hold's authors, who do not count toward lifting it. If the other approvers are too few, they count again once
 * their commit is released: the hold could otherwise never end. The values that it refuses stay refused.
 */
export async function barredAuthorsOf(
  ports: HoldReads,
  repository: Repository,
  policy: Policy,
  hold: Hold,
): Promise<readonly string[]> {
  const { approvers, teams, required } = environmentPolicy(policy, hold.environment);
  const others = approvers?.filter(({ github }) => !among(hold.authors, github));
  const areTooFew = others !== undefined && !teams?.length && others.length < required;
  return areTooFew && (await isReleased(ports, repository, hold)) ? [] : hold.authors;
}
