/** Which keys the stored state was written with. */

import { isUnreadable, problemOf } from '../../errors/error.ts';
import { entryKindOf } from '../../model/kinds/entry-kinds.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { Item, Key, Table } from '../../ports/table.ts';
import { encryptionKeyIdOf } from '../../secrets/encryption.ts';
import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { KeyUse } from '../../secrets/key-ring.ts';
import { isText } from '../../table/damaged.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';
import { listHeads } from '../ledger/head.ts';
import { readLedger } from '../ledger/ledger-line.ts';

export type KeyIds = Readonly<Record<KeyUse, readonly string[]>>;

/** The item that names the keys of the latest run. Older versions wrote none. */
export const keyRecordKey: Key = { pk: 'KEYS', sk: 'KEYS' };

export async function readKeyRecord(
  table: Table,
): Promise<(Readonly<Record<KeyUse, string>> & { readonly writeId: string }) | undefined> {
  const item = await table.get(keyRecordKey);
  const { fingerprint, sealing, writeId } = item ?? ({} as Item);
  // Without a readable record, the keys are checked against the ledgers.
  return isText(fingerprint) && isText(sealing) && isText(writeId) ? { fingerprint, sealing, writeId } : undefined;
}

/** The keys without which these lines would lose a value, or could not detect drift. */
export function keysNeededBy(ledger: readonly Pick<LedgerLine, 'entries'>[]): KeyIds {
  const entries = ledger.flatMap((line) => line.entries);
  const fingerprints = entries.flatMap(fingerprintsOf);
  return {
    fingerprint: [...new Set(fingerprints.flatMap((one) => one?.key ?? []))],
    sealing: [
      ...new Set(
        entries
          .flatMap((entry) => entryKindOf(entry).neededCiphertexts(entry))
          .flatMap((sealed) => (sealed === undefined ? [] : (encryptionKeyIdOf(sealed) ?? []))),
      ),
    ],
  };
}

/** Leaves out those of a written value that the plan may no longer supply, since no apply could renew them. */
function fingerprintsOf({
  fingerprint,
  expectedFingerprint,
  wrote,
  copy,
  onceInputs,
  nowKept,
}: Entry): (Fingerprint | undefined)[] {
  if (nowKept) return [];
  return [fingerprint, expectedFingerprint, copy?.of, ...(onceInputs ? Object.values(onceInputs) : [wrote])];
}

export async function listScopes(table: Table, repositories: readonly string[]): Promise<ScopeAddress[]> {
  const heads = await Promise.all([...new Set(repositories)].map((partition) => listHeads(table, partition)));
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
