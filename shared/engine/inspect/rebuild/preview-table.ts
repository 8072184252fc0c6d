/** Reads the preview's own migration table before a rebuild, because the ledger does not see a rollback by hand. */

import { historyRows, type PreviewQuery } from '../../../model/ledger/migration-record.ts';
import type { Outputs } from '../../../model/op/resource.ts';
import type { TableRows } from '../../../ports/migration-history.ts';
import type { EvaluatedResource, InspectContext } from '../ownership/context.ts';
import { afterFailedRead, type ReadPreview } from './parent-table.ts';

export function previewReader({ ports, op }: InspectContext, outputs: Outputs): ReadPreview {
  const url = outputs[op.databases?.urlOutput ?? ''];
  let read: ReturnType<ReadPreview> | undefined;
  return async () => {
    if (!ports.readHistory || typeof url !== 'string') return [];
    read ??= ports.readHistory(url, ports.timing.httpTimeout / 2);
    return read;
  };
}

/** Undefined if the table gives no reason to keep the database. */
export async function askPreview(job: InspectContext, read: ReadPreview): Promise<EvaluatedResource['rebuild']> {
  const queries = (job.line.spec.rebuilds ?? []).map(({ preview }) => preview);
  try {
    const tables = await read();
    return queries.every((query) => query && lacksChangedFiles(tables, query)) ? { is: 'needless' } : undefined;
  } catch (error) {
    const answer = afterFailedRead(job, 'its', error);
    return answer.is === 'kept' ? answer : undefined;
  }
}

function lacksChangedFiles(tables: readonly TableRows[], { changed, neighbours, tools }: PreviewQuery): boolean {
  const rows = historyRows(tables);
  const isListed = (key: string): boolean => rows.has(key);
  const own = tables.filter(({ tool }) => tools?.includes(tool) ?? true);
  // goose keeps a row for version 0 when everything is rolled back.
  const isEmptied = own.some(({ keys }) => [...keys.keys()].every((key) => key === '0'));
  return (isEmptied || neighbours.some(isListed)) && !changed.some(isListed);
}
