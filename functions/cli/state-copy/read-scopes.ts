/** Reads a repository's scopes from a store. */

import { ledgerLineOf } from '../../../shared/model/ledger/codec.ts';
import { type LedgerLine, writtenEnvironments } from '../../../shared/model/ledger/entry.ts';
import type { ObjectVersion } from '../../../shared/ports/objects.ts';
import type { Item } from '../../../shared/ports/table.ts';
import { listEveryHead } from '../../../shared/store/ledger/head.ts';
import {
  ledgerPrefix,
  type ScopeAddress,
  scopeAddress,
  scopeKey,
  scopePartition,
  scopePath,
} from '../../../shared/table/keys.ts';
import { inBatches } from '../../../shared/table/write.ts';
import { addressOfPath, storedScopes } from '../queries/stored-scopes.ts';
import type { CopyEnd, Part } from './copy-end.ts';

export interface StoredScope {
  readonly at: ScopeAddress;
  readonly part: Part;
  /** Everything in the scope's partition. */
  readonly items: readonly Item[];
  readonly ledger: readonly LedgerLine[];
  /** By key, then newest first. */
  readonly receipts: readonly ObjectVersion[];
}

export type IsProtected = (environment: string) => boolean;

/** Equal for a scope in the source and the same scope in the target. */
export const nameOf = ({ at }: Pick<StoredScope, 'at'>): string => scopeKey({ ...at, repository: '' });

export const labelOf = ({ at }: Pick<StoredScope, 'at'>): string =>
  `${at.scope} (${at.environment}${at.plan === 'main' ? '' : `, plan ${at.plan}`})`;

export const hasEntries = ({ ledger }: StoredScope): boolean => ledger.some(({ entries }) => entries.length > 0);

/** @throws LockkeeperError RECEIPT_CORRUPT, RECEIPT_VERSION for an unreadable ledger. */
export async function readScopes({ parts, repository }: CopyEnd): Promise<StoredScope[]> {
  return (await inBatches(parts, (part) => scopesOf(part, repository.id))).flat();
}

/** The bucket also has the scopes whose head is lost, or not yet in the index. */
async function scopesOf(part: Part, repository: string): Promise<StoredScope[]> {
  const { table, objects } = part.store;
  const receipts = new Map<string, readonly ObjectVersion[]>();
  for await (const { path, versions } of storedScopes(objects, repository))
    if (scopePath(addressOfPath(path)) === path) receipts.set(scopeKey(addressOfPath(path)), versions);
  const heads = await listEveryHead(table, repository);
  const prefix = scopePartition(`${encodeURIComponent(repository)}#`);
  const listed = heads.flatMap(({ pk }) => (pk.startsWith(prefix) ? [pk.slice(scopePartition('').length)] : []));
  return inBatches([...new Set([...listed, ...receipts.keys()])].sort(), async (scope) => {
    const items = await table.query(scopePartition(scope), '');
    const ledger = items.filter(({ sk }) => sk.startsWith(ledgerPrefix)).map(ledgerLineOf);
    return { at: scopeAddress(scope), part, items, ledger, receipts: receipts.get(scope) ?? [] };
  });
}

/**
 * Separates the scopes that the preview role had no right to write. Production never read them, but a store without
 * roles would.
 */
export function sortOutForged(
  scopes: readonly StoredScope[],
  isProtected: IsProtected,
): { readonly genuine: StoredScope[]; readonly forged: StoredScope[] } {
  const ofProduction = new Set(scopes.filter(({ part }) => part.side === 'production').map(({ at }) => at.environment));
  const isProductions = (environment: string): boolean => isProtected(environment) || ofProduction.has(environment);
  // mutation-point: move.forged-scope
  const isForged = ({ at, part, items, ledger }: StoredScope): boolean =>
    part.side === 'preview' &&
    ([at.environment, ...writtenEnvironments(...ledger)].some(isProductions) ||
      ledger.some((line) => line.protected) ||
      // An HTTP client would resolve these in an object's address.
      [at.plan, at.environment, at.scope].some((name) => /^\.{0,2}$/.test(name)) ||
      items.some(({ pk }) => pk !== scopePartition(scopeKey(at))));
  return { genuine: scopes.filter((scope) => !isForged(scope)), forged: scopes.filter(isForged) };
}
