/** Reads the preview's own migration table before a rebuild, because the ledger does not see a rollback by hand. */

import { historyRows } from '../../model/ledger/migration-record.ts';
import type { Outputs } from '../../model/op/resource.ts';
import type { InspectContext } from './context.ts';

/** Whether the table lists none of the changed files. If it cannot be read, the ledger decides. */
export async function lacksChangedFiles({ ports, line }: InspectContext, outputs: Outputs): Promise<boolean> {
  const queries = (line.spec.rebuilds ?? []).map(({ preview }) => preview);
  const url = outputs['direct_connection_string'];
  if (typeof url !== 'string' || !queries.every((one) => one !== undefined)) return false;
  const history = await ports.readHistory?.(url, ports.timing.httpTimeout / 2).catch(() => undefined);
  if (!history) return false;
  const rows = historyRows(history);
  const isListed = (key: string): boolean => rows.has(key);
  // goose keeps a row for version 0 when everything is rolled back.
  const isEmptied = [...history.values()].some((keys) => [...keys.keys()].every((key) => key === '0'));
  return queries.every(
    ({ changed, neighbours }) => (isEmptied || neighbours.some(isListed)) && !changed.some(isListed),
  );
}
