import { problemOf } from '../../../errors/error.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { countManaged } from '../../../model/ledger/entry.ts';
import type { Repository } from '../../../ports/code-host.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { loadPolicy } from '../../../store/repositories/load-policy.ts';
import { type ScopeAddress, scopeKey } from '../../../table/keys.ts';

/** Returns a test for plans that were renamed or removed in the policy, and manage nothing in the scope. */
export function formerPlans(ports: Ports, repository: Repository): (address: ScopeAddress) => Promise<boolean> {
  let policy: Promise<Policy | undefined> | undefined;
  return async (address) => {
    policy ??= loadPolicy(ports, repository).catch((error: unknown) => {
      if (problemOf(error).code !== 'POLICY_INVALID') throw error;
      return undefined;
    });
    if ((await policy)?.plans.some(({ name }) => name === address.plan) !== false) return false;
    return countManaged(await readLedger(ports.table, scopeKey(address))) === 0;
  };
}
