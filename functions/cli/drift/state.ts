import { type ReadDocument, readDocument } from '../../../shared/drift/format/read-document.ts';
import type { Plan } from '../../../shared/model/config/plan.ts';
import { recordsOfLedger } from '../../../shared/reporting/drift/records-of-ledger.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import type { ScopePlace } from '../checkout/release.ts';
import type { Store } from '../model/session.ts';
import { only } from './filter-records.ts';
import { judgeLine, type ReadAsked } from './read-request.ts';

/** Builds a drift document from the ledger and the plan file, without contacting a provider. */
export async function documentOfLedger(
  { table, clock }: Pick<Store, 'table' | 'clock'>,
  place: Pick<ScopePlace, 'plan' | 'key' | 'environment' | 'scope'>,
  { lines }: Pick<Plan, 'lines'>,
  asked: ReadAsked,
  version: string,
): Promise<ReadDocument> {
  const { plan, environment, scope } = place;
  const ledger = await readLedger(table, place.key);
  const declared = lines.filter(({ environments }) => environments?.includes(environment) ?? true);
  judgeLine(asked, [...declared, ...ledger.map(({ line }) => ({ id: line }))]);
  const observedAt = new Date(clock.now()).toISOString();
  const records = recordsOfLedger({ plan, ledger, declared, observedAt });
  return readDocument({ member: plan, lockkeeper: version }, only(records, asked, { member: plan, observedAt }), { environment, scope });
}
