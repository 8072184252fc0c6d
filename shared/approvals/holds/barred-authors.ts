import type { Hold } from '../../model/approval/hold.ts';
import type { Policy } from '../../model/config/policy.ts';
import { among } from '../../model/run/status/possible-approvers.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { isReleased } from '../gate/is-released.ts';

/**
 * The hold's authors, who do not count toward lifting it. If the other approvers are too few, they count again once
 * their commit is released: the hold could otherwise never end. The values that it refuses stay refused.
 */
export async function barredAuthorsOf(
  ports: Pick<Ports, 'table' | 'codeHost'>,
  repository: Repository,
  policy: Policy,
  hold: Hold,
): Promise<readonly string[]> {
  const { approvers, teams, required } = environmentPolicy(policy, hold.environment);
  const others = approvers?.filter(({ github }) => !among(hold.authors, github));
  const areTooFew = others !== undefined && !teams?.length && others.length < required;
  return areTooFew && (await isReleased(ports, repository, hold)) ? [] : hold.authors;
}
