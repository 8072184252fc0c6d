import type { Hold } from '../../model/approval/hold.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readIntactHead } from '../../store/ledger/head.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { appliesIn, releasedCommit } from '../../store/runs/released-commit.ts';
import { scopeKey } from '../../table/keys.ts';

type HeldScope = Pick<Hold, 'plan' | 'environment' | 'scope'>;

export async function readReleasedCommit(
  { table }: Pick<Ports, 'table'>,
  repository: Repository,
  { plan, environment, scope }: HeldScope,
): Promise<string | undefined> {
  const key = scopeKey({ repository: repository.id, plan, environment, scope });
  const head = await readIntactHead(table, key);
  return head && releasedCommit(head, appliesIn(key, await recentRuns(table, repository.id)));
}

/** Whether the environment's last whole release contains the commit, if only together with its revert. */
export async function isReleased(
  ports: Pick<Ports, 'table' | 'codeHost'>,
  repository: Repository,
  { commit, ...place }: HeldScope & { readonly commit?: string | undefined },
): Promise<boolean> {
  const released = commit === undefined ? undefined : await readReleasedCommit(ports, repository, place);
  return commit !== undefined && released !== undefined && isOnBranch(ports, { repository }, commit, released);
}
