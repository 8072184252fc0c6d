import { problemOf } from '../../../shared/errors/error.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { isLinkable } from '../../../shared/plan/preview-address.ts';
import { mainScope } from '../../../shared/plan/scope.ts';
import type { Item } from '../../../shared/ports/table.ts';
import { validateStoredReport } from '../../../shared/render/text/validate-report.ts';
import { headOf, listEveryHead, listHeads } from '../../../shared/store/ledger/head.ts';
import { latestKey } from '../../../shared/store/receipts/chain.ts';
import { parseReceipt, tryParseReceipt } from '../../../shared/store/receipts/codec.ts';
import { readIntactRun } from '../../../shared/store/runs/run-store.ts';
import { type ScopeAddress, scopePath } from '../../../shared/table/keys.ts';
import { inBatches } from '../../../shared/table/write.ts';
import type { State } from '../../queries/reader.ts';
import type { Queries, ScopeSummary } from '../model/views.ts';
import { placeOf, statusBadge } from './display.ts';
import type { SummaryCache } from './summary-cache.ts';

const addressOf = (head: Item): ScopeAddress => head['address'] as ScopeAddress;

/** Every scope with a receipt: the default branch first, destroyed scopes last. */
export async function listScopes(state: State): Promise<Queries['scopes']> {
  const heads = (await listEveryHead(state.store.table, state.repository.id)).filter(
    (head) => head['receipt'] !== undefined,
  );
  const scopes = heads.map((head) => ({ ...placeOf(addressOf(head)), destroyed: head['tombstone'] !== undefined }));
  return scopes.sort(
    (a, b) =>
      Number(a.destroyed) - Number(b.destroyed) || Number(b.scope === mainScope) - Number(a.scope === mainScope),
  );
}

/** The scopes that manage resources, most recently changed first. */
export async function listLiveScopes(state: State, cache: SummaryCache): Promise<ScopeSummary[]> {
  // A destroy that has not finished still has an open run.
  const heads = (await listHeads(state.store.table, state.repository.id)).filter(
    ({ receipt, tombstone, openRuns }) => receipt && (!tombstone || openRuns),
  );
  const scopes = await inBatches(heads, (head) => summarizeScope(state, head, cache));
  return scopes
    .filter(({ latest }) => latest?.managed !== 0)
    .sort((a, b) => (b.latest?.at ?? '').localeCompare(a.latest?.at ?? ''));
}

async function summarizeScope({ store }: State, item: Item, cache: SummaryCache): Promise<ScopeSummary> {
  const address = addressOf(item);
  const place = { ...placeOf(address), isPreview: address.scope !== mainScope };
  try {
    const head = headOf(item);
    const summary = await cache(`receipt ${head.receipt}`, async () => {
      const key = latestKey(scopePath(address));
      const stored = await store.objects.get(key);
      const receipt = validateStoredReport(parseReceipt(stored?.body ?? ''), 'The newest receipt');
      const { run, commit, finishedAt: at, managed, status } = receipt;
      const own = linksOf(receipt);
      const hasOwn = own.links.length + own.outputLinks.length > 0 || isCompleteApply(receipt);
      const latest = { run, commit, at, managed, ...(hasOwn ? own : await earlierLinks(store, key)) };
      return { ...place, since: head.history[0]?.at, badge: statusBadge(status), latest };
    });
    const late = place.isPreview ? await laterLinks(store, summary.latest.run) : [];
    return { ...summary, latest: { ...summary.latest, links: [...new Set([...late, ...summary.latest.links])] } };
  } catch (error) {
    // One damaged scope must not hide the others.
    if (!['RECEIPT_CORRUPT', 'RECEIPT_VERSION'].includes(problemOf(error).code)) throw error;
    return { ...place, since: undefined, badge: { text: 'unreadable', tone: 'bad' } };
  }
}

/** A deployment that finishes after its run gives its address to the run, not to the receipt. */
const laterLinks = async ({ table }: State['store'], run: string): Promise<string[]> =>
  ((await readIntactRun(table, run))?.progress.previews ?? []).map(({ url }) => url).filter(isLinkable);

const isCompleteApply = ({ kind, status }: RunReport): boolean => kind === 'apply' && status === 'complete';

type Links = Pick<NonNullable<ScopeSummary['latest']>, 'links' | 'outputLinks'>;

const maxSearchedReceipts = 10;

/** A failed or waiting run may have no outputs, while the previous deployment is still live. */
async function earlierLinks({ objects }: State['store'], key: string): Promise<Links> {
  for (const { version } of (await objects.versions(key)).slice(1, maxSearchedReceipts)) {
    const receipt = tryParseReceipt((await objects.get(key, version))?.body ?? '');
    if (!receipt || receipt.tombstone) break;
    if (isCompleteApply(receipt)) return linksOf(validateStoredReport(receipt, 'An earlier receipt'));
  }
  return { links: [], outputLinks: [] };
}

const maxLinks = 3;

/** The preview's addresses or else the public outputs that are web addresses, with those named like a preview first. */
function linksOf({ previews, lines }: RunReport): Links {
  if (previews) return { links: previews.map(({ url }) => url).filter(isLinkable), outputLinks: [] };
  const outputs = lines
    .flatMap((line) => Object.entries(line.outputs))
    .sort(([a], [b]) => Number(b.includes('preview')) - Number(a.includes('preview')));
  const urls = outputs.flatMap(([, value]) => URL.parse(String(value)) ?? []);
  const links = urls.filter(
    ({ protocol, username, password }) => /^https?:$/.test(protocol) && username + password === '',
  );
  return { links: [], outputLinks: [...new Set(links.map(({ href }) => href))].slice(0, maxLinks) };
}
