import type { Policy } from '../../../model/config/policy.ts';
import { countManaged } from '../../../model/ledger/entry.ts';
import type { Repository } from '../../../ports/code-host.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { policyIfValid } from '../../../store/repositories/load-policy.ts';
import { type ScopeAddress, scopeKey } from '../../../table/keys.ts';

/** Returns a test for plans that were renamed or removed in the policy, and manage nothing in the scope. */
export function formerPlans(ports: Ports, repository: Repository): (address: ScopeAddress) => Promise<boolean> {
  let policy: Promise<Policy | undefined> | undefined;
  return async (address) => {
    policy ??= policyIfValid(ports, repository);
    if ((await policy)?.plans.some(({ name }) => name === address.plan) !== false) return false;
    return countManaged(await readLedger(ports.table, scopeKey(address))) === 0;
  };
}
