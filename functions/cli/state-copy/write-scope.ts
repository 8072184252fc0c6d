/** Writes one scope's items to the target. */

import { identityIn, rehomeEntry } from '../../../shared/lifecycle/transfer/rehome-entry.ts';
import { ledgerLineCodec } from '../../../shared/model/ledger/codec.ts';
import { isOneTimeEntry, type LedgerLine } from '../../../shared/model/ledger/entry.ts';
import { identityHash } from '../../../shared/model/ledger/identity.ts';
import type { Change, Item } from '../../../shared/ports/table.ts';
import { dropClaim, readClaim } from '../../../shared/store/lease/claim.ts';
import { appliedFence } from '../../../shared/store/lease/lease.ts';
import { reencryptEdits } from '../../../shared/store/scans/known-edits.ts';
import { ledgerKey, ledgerPrefix, type ScopeAddress, scopeKey, scopePartition } from '../../../shared/table/keys.ts';
import { inBatches, write } from '../../../shared/table/write.ts';
import { keysOfPart } from './carry-keys.ts';
import type { Part } from './copy-end.ts';
import { nameOf, type StoredScope } from './read-scopes.ts';
import { concurrentCopy } from './receipts.ts';
import { contentOf, partFor, receiptKeyIn, type Transfer, unchangedSince } from './transfer.ts';

/** Accepted drift and what scans found. The other overrides are decisions about one run. */
const isDriftRecord = ({ sk }: Item): boolean => /^(ACCEPT|DRIFT|EDITS)#/.test(sk);
const isReplaced = (item: Item): boolean => isDriftRecord(item) || item.sk.startsWith(ledgerPrefix);

/** Replaces what an earlier copy left there. Each write fails if the item has changed since the target was read. */
export async function writeScope(transfer: Transfer, scope: StoredScope): Promise<void> {
  const part = partFor(transfer, scope.part, scope.at.environment);
  const at = { ...scope.at, repository: transfer.target.repository.id };
  const namesakes = transfer.existing.filter((one) => nameOf(one) === nameOf(scope));
  const existing = namesakes.find((one) => one.part === part);
  for (const other of namesakes) if (other !== existing) await clearScope(other);
  const next = convertItems(transfer, scope, at, part, existing?.items ?? []);
  if (existing) await dropClaims(existing);
  const changes = new Map<string, Change>([
    ...(existing?.items ?? []).filter(isReplaced).map(({ sk }) => [sk, { delete: true }] as const),
    ...[...next].map(([sk, put]) => [sk, { put }] as const),
  ]);
  await inBatches([...changes], async ([sk, change]) => {
    const when = unchangedSince(existing?.items.find((item) => item.sk === sk));
    if (!(await write(part.store, { pk: scopePartition(scopeKey(at)), sk }, change, when)).won)
      throw concurrentCopy(scope);
  });
}

/** The new content of each item, by sort key. */
function convertItems(
  transfer: Transfer,
  { items, ledger, part: from }: StoredScope,
  at: ScopeAddress,
  to: Part,
  existing: readonly Item[],
): Map<string, Record<string, unknown>> {
  const [before, after] = [keysOfPart(from).sealing, keysOfPart(to).sealing];
  const records = items
    .filter(isDriftRecord)
    .map((item) => ('sealed' in item ? reencryptEdits(item, before, after) : item));
  const next = new Map(records.map((item) => [item.sk, contentOf(item)]));
  for (const line of ledger) {
    const converted = ledgerLineCodec.encode(convertLine(line, at.repository, from, to));
    next.set(ledgerKey(scopeKey(at), line.line).sk, { ...contentOf(converted as Item), format: 1 });
  }
  const [head, lease] = ['HEAD', 'LEASE'].map((name) => items.find(({ sk }) => sk === name));
  if (head) {
    const { openRuns: _runs, notes: _notes, receipt, ...kept } = contentOf(head);
    const shelf = String(head['order']).startsWith('archived#') ? 'archived' : 'scope';
    const listed = { repo: at.repository, order: `${shelf}#${at.scope}#${at.plan}#${at.environment}`, address: at };
    next.set(head.sk, {
      ...kept,
      ...listed,
      ...(typeof receipt === 'string' && { receipt: receiptKeyIn(transfer, receipt) }),
    });
  }
  if (lease) {
    const { waiters: _waiters, ttl: _ttl, ...kept } = contentOf(lease);
    // A fence never goes back, in either store's history.
    const fence = Math.max(...[...items, ...existing].map((item) => Number(item['fence']) || 0));
    next.set(lease.sk, { ...kept, released: true, fence, [appliedFence]: fence });
  }
  return next;
}

/** Keeps the line's version, on which a soak depends. */
function convertLine(line: LedgerLine, repository: string, from: Part, to: Part): LedgerLine {
  const [before, after] = [keysOfPart(from).sealing, keysOfPart(to).sealing];
  const { external, entries } = line;
  const stack = entries.find((entry) => identityHash(entry) === external?.stack);
  return {
    ...line,
    entries: entries.map((entry) => rehomeEntry(entry, repository, before, after)),
    ...(external && stack && { external: { ...external, stack: identityHash(identityIn(repository, stack)) } }),
  };
}

/** Removes a copied ledger from the target. Its receipts stay, since the bucket never loses a version. */
export async function clearScope(scope: StoredScope): Promise<void> {
  await dropClaims(scope);
  await inBatches(scope.items.filter(isReplaced), (item) =>
    write(scope.part.store, { pk: item.pk, sk: item.sk }, { delete: true }, unchangedSince(item)),
  );
}

/** Keeps a claim that lists another repository's use. */
async function dropClaims({ at, ledger, part: { store } }: StoredScope): Promise<void> {
  const entries = ledger.flatMap((line) => line.entries).filter((entry) => !isOneTimeEntry(entry));
  const isOwn = ({ scope }: { scope: string }): boolean => scope.startsWith(`${encodeURIComponent(at.repository)}#`);
  await inBatches(entries, async (entry) => {
    const claim = await readClaim(store, entry);
    if (claim?.scope === scopeKey(at) && (claim.users ?? []).every(isOwn)) await dropClaim(store, entry, claim);
  });
}
