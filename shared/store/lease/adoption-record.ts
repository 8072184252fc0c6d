/** Remembers that a scope has adopted a resource. It outlives that scope's claim, because an adopted resource is never deleted. */
import { sha256 } from '../../json/sha256.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import { absent, type Key, type Table } from '../../ports/table.ts';
import { inBatches, type Writer, write } from '../../table/write.ts';

const prefix = 'STATE#adopted#';

/** In the state index, because the preview role can read production's part of that, whichever version set its grants. */
const adoptionKey = (identity: Identity, id: string): Key => ({
  pk: `${prefix}${sha256(`${identityHash(identity)}\n${id}`)}`,
  sk: 'STATE',
});

/** One list for the whole store, because a scope can adopt another repository's resource. */
const partition = '#adopted';

async function putRecord(writer: Writer, { pk, sk }: Key): Promise<void> {
  await write(writer, { pk, sk }, { put: { format: 1, repo: partition, order: pk } }, absent);
}

export const recordAdoption = (writer: Writer, identity: Identity, id: string): Promise<void> =>
  putRecord(writer, adoptionKey(identity, id));

/** Safe to repeat. The preview role can list any key, so only those of these records are written. */
export async function copyAdoptions(from: Table, to: Writer): Promise<void> {
  const listed = await from.list({ index: 'repo', partition });
  const records = listed.filter(({ pk, sk }) => pk.startsWith(prefix) && sk === 'STATE');
  await inBatches(records, (key) => putRecord(to, key));
}

export async function wasAdopted(table: Table, identity: Identity, id: string): Promise<boolean> {
  const key = adoptionKey(identity, id);
  return ((await table.get(key)) ?? (await table.otherSide?.get(key))) !== undefined;
}
