/** A stack's known edits, stored as `SCOPE#<scope>` / `EDITS#<stack>`. Scans write them too, so they are unfenced and separate from the ledger. */

import { gunzipSync, gzipSync } from 'node:zlib';
import { canonicalJson } from '../../json/canonical-json.ts';
import type { KnownEdit } from '../../model/iac/known-edit.ts';
import { absent, equal, type Item } from '../../ports/table.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { encrypt, encryptionKeyIdOf, tryDecrypt } from '../../secrets/encryption.ts';
import type { EncryptionKey } from '../../secrets/keys.ts';
import { assertReadableItem, isText } from '../../table/damaged.ts';
import { knownEditsKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';

type EditPorts = Pick<WorkerPorts, 'table' | 'ids' | 'keys' | 'log'>;

/** `stack` is the stack's key, which a renamed line keeps. */
export interface StackInScope {
  readonly scope: string;
  readonly stack: string;
}

/** Twice encoded in base64, this still fits an item. */
const maxPackedBytes = 200 * 1024;

const contextOf = ({ sk }: Pick<Item, 'sk'>): string => `known edits ${sk}`;

export const readKnownEdits = async (ports: EditPorts, { scope, stack }: StackInScope): Promise<KnownEdit[]> =>
  editsIn(ports, await ports.table.get(knownEditsKey(scope, stack)));

function editsIn({ keys, log }: EditPorts, item: Item | undefined): KnownEdit[] {
  if (!item) return [];
  assertReadableItem(item, `Item ${item.pk} ${item.sk}`, 1, ({ sealed, version }) => isText(sealed) && isText(version));
  const packed = tryDecrypt(keys.sealing, String(item['sealed']), contextOf(item));
  if (packed !== undefined) return JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString('utf8'));
  log.warn('cannot decrypt the known edits of a stack', { item: item.sk });
  return [];
}

/** Updates the edits by compare-and-swap, and returns them. `next` is called again after a conflict. */
export async function updateKnownEdits(
  ports: EditPorts,
  { scope, stack }: StackInScope,
  next: (before: readonly KnownEdit[]) => readonly KnownEdit[],
): Promise<readonly KnownEdit[]> {
  const key = knownEditsKey(scope, stack);
  let found = await ports.table.get(key);
  for (;;) {
    const before = editsIn(ports, found);
    const edits = next(before);
    const hasCurrentKey = !found || encryptionKeyIdOf(String(found['sealed'])) === ports.keys.sealing.id;
    if (hasCurrentKey && canonicalJson(edits) === canonicalJson(before)) return edits;
    const sealed = encrypt(ports.keys.sealing, pack(ports, edits), contextOf(key));
    const result = await write(
      ports,
      key,
      (version) => (edits.length === 0 ? { delete: true } : { put: { format: 1, sealed, version } }),
      found ? equal('version', String(found['version'])) : absent,
    );
    if (result.won) return edits;
    found = result.found;
  }
}

/** Keeps the earliest edits that fit. */
function pack(ports: EditPorts, edits: readonly KnownEdit[]): string {
  const packed = gzipSync(JSON.stringify(edits));
  if (packed.length <= maxPackedBytes) return packed.toString('base64');
  ports.log.warn('a stack has too many known edits to keep them all', { edits: edits.length });
  return pack(ports, edits.slice(0, Math.floor(edits.length * 0.75)));
}

/** The content of a stored item, for a store with another key. One that cannot be decrypted stays as it is. */
export function reencryptEdits(item: Item, from: EncryptionKey, to: EncryptionKey): Item {
  const packed = tryDecrypt(from, String(item['sealed']), contextOf(item));
  return packed === undefined ? item : { ...item, sealed: encrypt(to, packed, contextOf(item)) };
}
