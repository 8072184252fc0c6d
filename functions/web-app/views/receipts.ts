import { codedError } from '../../../shared/errors/error.ts';
import { sha256 } from '../../../shared/json/sha256.ts';
import { ruleNames } from '../../../shared/render/text/approval/approval-text.ts';
import { outcomeOf } from '../../../shared/render/text/run/outcome.ts';
import { validateStoredReport } from '../../../shared/render/text/validate-report.ts';
import { readReceiptKey } from '../../../shared/store/ledger/head.ts';
import { tryParseReceipt } from '../../../shared/store/receipts/codec.ts';
import type { Receipt } from '../../../shared/store/receipts/receipt.ts';
import { findChainFault, findEndFault, readChain } from '../../../shared/store/receipts/verify-chain.ts';
import { readIntactRun } from '../../../shared/store/runs/run-store.ts';
import { scopeKey, scopePath } from '../../../shared/table/keys.ts';
import { inBatches } from '../../../shared/table/write.ts';
import type { State } from '../../queries/reader.ts';
import type { ReceiptsView, ReceiptView, ScopeView } from '../model/views.ts';
import { placeOf } from './display.ts';
import { resourceHistories } from './resource-history.ts';

/** Verifies a scope's chain, and lists what the same bytes record. @throws LockkeeperError NOT_FOUND, RECEIPT_CORRUPT */
export async function receiptsView(state: State, place: Omit<ScopeView, 'title'>): Promise<ReceiptsView> {
  const { table, objects } = state.store;
  const address = { ...place, repository: state.repository.id };
  const recorded = await readReceiptKey(table, scopeKey(address));
  const bodies = await readChain(objects, scopePath(address));
  if (bodies.length === 0 && recorded === undefined) {
    const message = `Nothing has been applied in ${place.environment}, scope ${place.scope}.`;
    throw codedError('NOT_FOUND', message, 'Choose another scope.');
  }
  const readable = bodies.toReversed().flatMap((body = '') => {
    const receipt = tryParseReceipt(body);
    return receipt
      ? [{ ...receipt, ...validateStoredReport(receipt, `The receipt of run ${receipt.run}`), hash: sha256(body) }]
      : [];
  });
  return {
    ...placeOf(place),
    links: bodies.length,
    broken: findChainFault(bodies) ?? (await findEndFault(objects, scopePath(address), bodies, recorded)),
    receipts: await inBatches(readable, (receipt) => receiptView(state, receipt)),
    resources: resourceHistories(readable),
  };
}

async function receiptView({ store }: State, receipt: Receipt & { readonly hash: string }): Promise<ReceiptView> {
  const { run, round, commit, finishedAt: at, hash, dashboardRequest, decisions = [], approvalRequest } = receipt;
  // Older receipts do not name the user. Their run does, until it expires.
  const by =
    dashboardRequest?.by ??
    receipt.triggeredBy ??
    receipt.localUser ??
    (await readIntactRun(store.table, run))?.request.triggeredBy;
  const approvers = [...(receipt.stops ?? []).flatMap((stop) => stop.decisions ?? []), ...decisions]
    .filter(({ verdict }) => verdict === 'approve')
    .map(({ person, verification }) => (verification === 'verified' ? person : `${person} (${verification})`));
  const rules = [...(receipt.stops ?? []), approvalRequest].flatMap((request) => request?.allowedBy ?? []);
  return {
    run,
    round,
    commit,
    at,
    hash,
    by,
    approvers: [...new Set([...approvers, ...rules.map((rule) => ruleNames([rule]))])],
    digest: approvalRequest?.digest,
    summary: outcomeOf(receipt).title,
  };
}
