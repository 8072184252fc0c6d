/** Which keys the stored state was written with. */
import { isUnreadable, problemOf } from '../../errors/error.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { Key, Table } from '../../ports/table.ts';
import { encryptionKeyIdOf } from '../../secrets/encryption.ts';
import type { KeyUse } from '../../secrets/key-ring.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';
import { readLedger } from '../ledger/ledger-line.ts';

export type KeyIds = Readonly<Record<KeyUse, readonly string[]>>;

/** The item that names the keys of the latest run. Older versions wrote none. */
export const keyRecordKey: Key = { pk: 'KEYS', sk: 'KEYS' };

export async function readKeyRecord(table: Table): Promise<(Readonly<Record<KeyUse, string>> & { readonly writeId: string }) | undefined> {
  const item = await table.get(keyRecordKey);
  return item && { fingerprint: String(item['fingerprint']), sealing: String(item['sealing']), writeId: String(item['writeId']) };
}

/** The keys without which these lines would lose a value, or could not detect drift. */
export function keysNeededBy(ledger: readonly Pick<LedgerLine, 'entries'>[]): KeyIds {
  const entries = ledger.flatMap((line) => line.entries);
  const fingerprints = entries.flatMap(({ fingerprint, foretells, wrote, copy, onceInputs = {} }) => [
    fingerprint,
    foretells,
    wrote,
    copy?.of,
    ...Object.values(onceInputs),
  ]);
  return {
    fingerprint: [...new Set(fingerprints.flatMap((one) => one?.key ?? []))],
    sealing: [...new Set(entries.flatMap(ciphertextsOf).flatMap((sealed) => (sealed === undefined ? [] : (encryptionKeyIdOf(sealed) ?? []))))],
  };
}

const ciphertextsOf = ({ original, previous, copy, onceOutputs, stack }: Entry): (string | undefined)[] =>
  [original, previous, previous?.earlier, copy, onceOutputs, stack, stack?.before].map((holder) => holder?.sealed);

export async function listScopes(table: Table, repositories: readonly string[]): Promise<ScopeAddress[]> {
  const heads = await Promise.all([...new Set(repositories)].map((partition) => table.list({ index: 'repo', partition, prefix: 'scope#' })));
  return heads.flat().flatMap((head) => (head['address'] as ScopeAddress | undefined) ?? []);
}

/** A damaged ledger names no keys. The run or recovery that reads it next reports the damage. */
export async function keysOfScope(table: Table, at: ScopeAddress): Promise<KeyIds> {
  try {
    return keysNeededBy(await readLedger(table, scopeKey(at)));
  } catch (error) {
    if (!isUnreadable(problemOf(error).code)) throw error;
    return keysNeededBy([]);
  }
}
