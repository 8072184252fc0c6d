import type { EventRun } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { listHeads } from '../../store/ledger/head.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';

/**
 * Lists every plan and environment where this scope may have resources, from both the policy and the stored scope heads. The caller must check
 * whether each head exists.
 */
export async function listScopeAddresses(
  ports: Pick<Ports, 'table'>,
  repository: Repository,
  scope: string,
  named: readonly EventRun[],
): Promise<ScopeAddress[]> {
  const listed = await listHeads(ports.table, repository.id, scope);
  const byPolicy = named.map(
    ({ plan, environment }): ScopeAddress => ({ repository: repository.id, plan, environment, scope }),
  );
  const all = [...byPolicy, ...listed.map((item) => item['address'] as ScopeAddress)];
  return [...new Map(all.map((address) => [scopeKey(address), address])).values()];
}
