/** Reads the preview's own migration table before a rebuild, because the ledger does not see a rollback by hand. */

import { historyRows, type PreviewQuery } from '../../model/ledger/migration-record.ts';
import type { Outputs } from '../../model/op/resource.ts';
import type { History } from '../../ports/migration-history.ts';
import type { EvaluatedResource, InspectContext } from './context.ts';
import { afterFailedRead } from './parent-table.ts';

/** Undefined if the table gives no reason to keep the database. */
export async function askPreview(job: InspectContext, outputs: Outputs): Promise<EvaluatedResource['rebuild']> {
  const { ports, line } = job;
  const queries = (line.spec.rebuilds ?? []).map(({ preview }) => preview);
  const url = outputs['direct_connection_string'];
  if (!ports.readHistory || typeof url !== 'string' || !queries.every((one) => one !== undefined)) return undefined;
  try {
    const history = await ports.readHistory(url, ports.timing.httpTimeout / 2);
    return lacksChangedFiles(history, queries) ? { is: 'needless' } : undefined;
  } catch (error) {
    const answer = afterFailedRead(job, 'its', error);
    return answer.is === 'kept' ? { is: 'kept', why: answer.why } : undefined;
  }
}

function lacksChangedFiles(history: History, queries: readonly PreviewQuery[]): boolean {
  const rows = historyRows(history);
  const isListed = (key: string): boolean => rows.has(key);
  // goose keeps a row for version 0 when everything is rolled back.
  const isEmptied = [...history.values()].some((keys) => [...keys.keys()].every((key) => key === '0'));
  return queries.every(
    ({ changed, neighbours }) => (isEmptied || neighbours.some(isListed)) && !changed.some(isListed),
  );
}
