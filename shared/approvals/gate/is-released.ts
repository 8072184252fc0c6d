import type { Hold } from '../../model/approval/hold.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { scopeKey } from '../../table/keys.ts';

/** Whether the environment's last whole release contains the held commit, if only together with its revert. */
export async function isReleased(
  ports: Pick<Ports, 'table' | 'codeHost'>,
  repository: Repository,
  { plan, environment, scope, commit }: Pick<Hold, 'plan' | 'environment' | 'scope' | 'commit'>,
): Promise<boolean> {
  const head = await readHead(ports.table, scopeKey({ repository: repository.id, plan, environment, scope }));
  const released = head?.history.findLast(({ partial }) => !partial);
  return commit !== undefined && released !== undefined && isOnBranch(ports, { repository }, commit, released.sha);
}
