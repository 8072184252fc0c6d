import { together } from '../../async/together.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { type Run, runAddress } from '../../model/run/run.ts';
import { absent, equal } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { isAccountedFor, type KeyUse, keyUses } from '../../secrets/key-ring.ts';
import { keyRecordKey, keysOfScope, listScopes, readKeyRecord } from '../../store/keys/key-use.ts';
import { everyRepository } from '../../store/repositories/known-repository.ts';
import { unchangedSince } from '../../table/damaged.ts';
import { inBatches, write } from '../../table/write.ts';

/** How many scopes the first run reads to learn which keys an older version used. */
const maxSampledScopes = 50;

/**
 * Stops a run whose keys are not those of the stored state, and records the keys for later runs. The record is read before the keys, so that
 * it cannot name a key that is newer than they are.
 * @throws LockkeeperError KEY_CHANGED
 */
export async function verifyKeys(ports: Pick<Ports, 'table' | 'keys' | 'ids'>, run: Run): Promise<void> {
  const { table, keys } = ports;
  const [recorded, ofScope] = await together([readKeyRecord(table), keysOfScope(table, runAddress(run))]);
  await keys.reload?.();
  for (const use of keyUses) {
    const missing = [...(recorded ? [recorded[use]] : []), ...ofScope[use]].find(
      (id) => !isAccountedFor(keys[use], id),
    );
    if (missing !== undefined) throw keyChanged(use, missing, keys[use].id);
  }
  // Before a recovery, the table says nothing about the keys of the state that will be restored.
  if (run.request.intent === 'recover' || (recorded && keyUses.every((use) => recorded[use] === keys[use].id))) return;
  if (!recorded) await verifyOtherScopes(ports, run);
  const put = { format: 1, fingerprint: keys.fingerprint.id, sealing: keys.sealing.id };
  const result = await write(ports, keyRecordKey, { put }, recorded ? equal('writeId', recorded.writeId) : absent);
  const isDamaged = !result.won && !recorded && !(await readKeyRecord(table));
  if (isDamaged) await write(ports, keyRecordKey, { put }, unchangedSince(result.found));
}

/** One known key is enough: older versions allowed replacing a key, so an idle scope may name another. */
async function verifyOtherScopes({ table, keys }: Pick<Ports, 'table' | 'keys'>, run: Run): Promise<void> {
  const scopes = await listScopes(table, [run.repository.id, ...(await everyRepository(table)).map(({ id }) => id)]);
  const found = await inBatches(scopes.slice(0, maxSampledScopes), (at) => keysOfScope(table, at));
  for (const use of keyUses) {
    const ids = found.flatMap((ofScope) => ofScope[use]);
    if (ids[0] !== undefined && !ids.some((id) => isAccountedFor(keys[use], id)))
      throw keyChanged(use, ids[0], keys[use].id);
  }
}

const keyChanged = (use: KeyUse, needed: string, current: string): LockkeeperError =>
  new LockkeeperError({
    code: 'KEY_CHANGED',
    message: `The stored state was written with ${use} key ${needed}, but the ${use} key is now ${current}. The run was stopped.`,
    details: { key: use, needed, current },
  });
