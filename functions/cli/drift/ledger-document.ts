import { type ReadDocument, readDocument } from '../../../shared/drift/format/read-document.ts';
import type { Plan } from '../../../shared/model/config/plan.ts';
import { recordsOfLedger } from '../../../shared/reporting/drift/records-of-ledger.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import { isoNow } from '../../../shared/time/timestamps.ts';
import type { Store } from '../../queries/view.ts';
import type { LocatedScope } from '../checkout/release.ts';
import { filterRecords } from './filter-records.ts';
import { assertKnownLine, type ReadRequest } from './read-request.ts';

/** Builds a drift document from the ledger and the plan file, without contacting a provider. */
export async function documentOfLedger(
  { table, clock }: Pick<Store, 'table' | 'clock'>,
  place: Pick<LocatedScope, 'plan' | 'key' | 'environment' | 'scope'>,
  { lines }: Pick<Plan, 'lines'>,
  request: ReadRequest,
  version: string,
): Promise<ReadDocument> {
  const { plan, environment, scope } = place;
  const ledger = await readLedger(table, place.key);
  const declared = lines.filter(({ environments }) => environments?.includes(environment) ?? true);
  assertKnownLine(request, [...declared, ...ledger.map(({ line }) => ({ id: line }))]);
  const observedAt = isoNow(clock);
  const records = recordsOfLedger({ plan, ledger, declared, observedAt });
  const by = { member: plan, lockkeeper: version };
  return readDocument(by, filterRecords(records, request, { member: plan, observedAt }), { environment, scope });
}
