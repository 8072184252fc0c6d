/** Owns the items that say by which names a database knows each repository. Each side has its own. */

import { listOf, record, text } from '../../../../../shared/json/shape.ts';
import { absent, equal, type Item, type Table } from '../../../../../shared/ports/table.ts';
import { assertReadableItem } from '../../../../../shared/table/damaged.ts';
import { type Writer, write } from '../../../../../shared/table/write.ts';
import type { Names } from '../../../checkout/git/repository.ts';

export interface RepositoryRecord {
  /** The id that the state is stored under. */
  readonly id: string;
  readonly addresses: readonly string[];
  readonly declared: readonly string[];
  readonly host?: string;
}

export const repositoriesPartition = 'REPOSITORIES';
const isRecord = record({ id: text, addresses: listOf(text), declared: listOf(text) }, { host: text });

/** @throws LockkeeperError RECEIPT_VERSION, RECEIPT_CORRUPT */
export const readRecords = async (table: Table): Promise<(RepositoryRecord & Item)[]> =>
  (await table.query(repositoriesPartition, 'ID#')).map((item) => {
    assertReadableItem(item, `Item ${item.pk} ${item.sk}`, 1, isRecord);
    return item as RepositoryRecord & Item;
  });

export const hasId = (one: RepositoryRecord, id: string | undefined): boolean =>
  id !== undefined && (one.id === id || one.declared.includes(id));

/** Adds the names that the record lacks. It never takes another record's id or host, and never changes its own host. */
export async function recordNames(writer: Writer, id: string, names: Names): Promise<void> {
  const records = await readRecords(writer.table);
  const own = records.find((one) => one.id === id);
  const addresses = own?.addresses.includes(names.address) ? [] : [names.address];
  const declared = names.declared && !records.some((one) => hasId(one, names.declared)) ? [names.declared] : [];
  const host = own?.host ?? (records.some((one) => one.host === names.host) ? undefined : names.host);
  if (addresses.length + declared.length === 0 && host === own?.host) return;
  const put = {
    format: 1,
    id,
    addresses: [...(own?.addresses ?? []), ...addresses],
    declared: [...(own?.declared ?? []), ...declared],
    ...(host && { host }),
  };
  const unchanged = own ? equal('writeId', String(own['writeId'])) : absent;
  const { won } = await write(writer, { pk: repositoriesPartition, sk: `ID#${id}` }, { put }, unchanged);
  if (!won) await recordNames(writer, id, names);
}
