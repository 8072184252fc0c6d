/** Asks the state whether a removal's flags can mean another scope than the selected one. */
import { mainScope } from '../../../shared/plan/scope.ts';
import type { Item, Table } from '../../../shared/ports/table.ts';
import { type Head, listEveryHead, listHeads } from '../../../shared/store/ledger/head.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import { recentRuns } from '../../../shared/store/runs/latest-runs.ts';
import { type ScopeAddress, scopeKey } from '../../../shared/table/keys.ts';
import { inBatches } from '../../../shared/table/write.ts';

export interface RepositoryState {
  readonly store: { readonly table: Table };
  readonly repository: { readonly id: string };
}

export type SelectedScope = RepositoryState & Pick<ScopeAddress, 'environment' | 'scope'>;

const addressOf = (head: Item): ScopeAddress => head['address'] as ScopeAddress;

const hasResources = async (table: Table, address: ScopeAddress): Promise<boolean> =>
  (await readLedger(table, scopeKey(address))).some(({ entries }) => entries.length > 0);

/**
 * Whether the selected scope has been applied, and no other value of the empty flags would select resources. The default
 * branch never qualifies, because a clean-up script runs there even if its preview is gone.
 * @param open the parts of the address that an empty flag leaves open.
 */
export async function isOnlyCandidate(
  { store: { table }, repository, environment, scope }: SelectedScope,
  open: Readonly<Record<'environment' | 'scope', boolean>>,
): Promise<boolean> {
  const own = (await listEveryHead(table, repository.id, scope)).map(addressOf);
  if (scope === mainScope || !own.some((at) => at.environment === environment)) return false;
  const others = (await listHeads(table, repository.id))
    .map(addressOf)
    .filter((at) => (open.environment || at.environment === environment) && (open.scope || at.scope === scope))
    .filter((at) => at.environment !== environment || at.scope !== scope);
  return !(await inBatches(others, (at) => hasResources(table, at))).includes(true);
}

/** Whether the commit was applied in the selected scope, and has run in no other of its environment, even a destroyed one. */
export async function isOnlyScopeOf(
  { store, repository, environment, scope }: SelectedScope,
  sha: string,
): Promise<boolean> {
  const applied = (await listEveryHead(store.table, repository.id))
    .filter((head) => (head['history'] as Head['history'] | undefined)?.some((one) => one.sha.startsWith(sha)))
    .filter((head) => addressOf(head).environment === environment);
  // A pull request has taken over what the commit created.
  if (applied.some((head) => head['supersededBy'] !== undefined)) return false;
  // A failed apply can leave resources without an entry in the history.
  const ran = (await recentRuns(store.table, repository.id)).filter(
    (run) => run.environment === environment && run.commit.startsWith(sha),
  );
  return applied.length > 0 && [...applied.map(addressOf), ...ran].every((at) => at.scope === scope);
}
