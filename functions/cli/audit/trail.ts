/**
 * Finds the receipts of a period and verifies their chains. Only their keys and times are kept, so memory does not
 * grow with their size.
 */

import { together } from '../../../shared/async/together.ts';
import { codedError, LockkeeperError, type Problem, problemOf } from '../../../shared/errors/error.ts';
import { isPlainMap, tryParseJson } from '../../../shared/json/json-value.ts';
import { reportCodec } from '../../../shared/model/run/report-codec.ts';
import type { Objects, ObjectVersion } from '../../../shared/ports/objects.ts';
import { validateStoredReport } from '../../../shared/render/text/validate-report.ts';
import { listEveryHead } from '../../../shared/store/ledger/head.ts';
import { latestKey, receiptKey } from '../../../shared/store/receipts/chain.ts';
import { type AuditedReport, endedRunFolder } from '../../../shared/store/receipts/ended-run.ts';
import { type ChainWalk, faultOfWalk, findEndFault, walkBack } from '../../../shared/store/receipts/verify-chain.ts';
import { rejectNewerFormat } from '../../../shared/table/damaged.ts';
import type { ScopeAddress } from '../../../shared/table/keys.ts';
import type { Store } from '../../queries/reader.ts';
import { addressOfPath, pathOfKey, type StoredScope, storedScopes } from '../queries/stored-scopes.ts';
import { isWithin, type Period } from './period.ts';

export interface TrailEntry extends Pick<ObjectVersion, 'key' | 'version'> {
  /** When the round finished or, if the receipt cannot be read, when it was stored. Epoch ms. */
  readonly time: number;
  readonly address: ScopeAddress;
  /** The key of the round's own object. */
  readonly receipt: string;
  /** `unlinked`: a receipt that the chain lacks. `none`: the run ended without a receipt. */
  readonly chain: 'verified' | 'broken' | 'unlinked' | 'none';
}

export interface TrailQuery {
  readonly repository: string;
  readonly period: Period;
  readonly hasScope: (address: ScopeAddress) => boolean;
  /** Not asked about a receipt that cannot be read, which is always included. */
  readonly hasReport: (report: AuditedReport) => boolean;
}

/** Entries oldest first, and a sentence for each fault. */
interface Trail {
  readonly entries: readonly TrailEntry[];
  readonly faults: readonly string[];
}

/** A receipt is stored after it finished, but by another clock. */
export const clockMarginMs = 24 * 3_600_000;
/** Scopes, and receipts of one scope, that are read at once. */
const batchSize = 8;

export async function findTrail(
  { table, objects }: Pick<Store, 'table' | 'objects'>,
  query: TrailQuery,
): Promise<Trail & { readonly environments: ReadonlySet<string> }> {
  // Heads are written after their receipts, so they are read before them.
  const recorded = new Map(
    (await listEveryHead(table, query.repository)).flatMap(({ receipt }) =>
      typeof receipt === 'string' ? [[pathOfKey(receipt), receipt] as const] : [],
    ),
  );
  const trails: Trail[] = [];
  const unseen = new Set(recorded.keys());
  const batch: StoredScope[] = [];
  const environments = new Set<string>();
  const read = async (): Promise<unknown> =>
    trails.push(
      ...(await together(batch.splice(0).map((one) => trailOf(objects, one, query, recorded.get(one.path))))),
    );
  for await (const scope of storedScopes(objects, query.repository)) {
    unseen.delete(scope.path);
    environments.add(addressOfPath(scope.path).environment);
    const isRecent = scope.versions.some(({ at }) => at >= query.period.since - clockMarginMs);
    if (isRecent && query.hasScope(addressOfPath(scope.path)) && batch.push(scope) === batchSize) await read();
  }
  await read();
  const lost = [...unseen].filter((path) => query.hasScope(addressOfPath(path)));
  return {
    entries: trails.flatMap(({ entries }) => entries).sort((a, b) => a.time - b.time),
    faults: [...trails.flatMap(({ faults }) => faults), ...lost.map((path) => `receipts/${path}/ is missing.`)],
    environments,
  };
}

/** The bodies of `versions` in their order, a few at a time. */
export async function* bodiesOf<V extends Pick<ObjectVersion, 'key' | 'version'>>(
  objects: Objects,
  versions: readonly V[],
): AsyncGenerator<readonly [V, string | undefined]> {
  for (let start = 0; start < versions.length; start += batchSize) {
    const batch = versions.slice(start, start + batchSize);
    yield* await together(batch.map(async (one) => [one, (await objects.get(one.key, one.version))?.body] as const));
  }
}

async function trailOf(
  objects: Objects,
  { path, versions }: StoredScope,
  query: TrailQuery,
  recorded?: string,
): Promise<Trail> {
  const address = addressOfPath(path);
  const found: (Omit<TrailEntry, 'chain'> & Partial<TrailEntry>)[] = [];
  const faults: string[] = [];
  /** Returns the key of the round's own object. */
  const visit = (
    { key, version, at }: ObjectVersion,
    body?: string,
    chain?: TrailEntry['chain'],
  ): string | undefined => {
    const { report, problem } = readReport(body);
    const time = report ? Date.parse(report.finishedAt) : at;
    const receipt = report && !chain ? receiptKey(path, report.run, report.round) : key;
    // mutation-point: audit.report-damage
    if (problem && at >= query.period.since) faults.push(`${key}, version ${version}: ${problem.message}`);
    if (isWithin(query.period, time) && (!report || query.hasReport(report)))
      found.push({ key, version, time, address, receipt, ...(chain && { chain }) });
    return report && receipt;
  };

  const byKey = Map.groupBy(versions, ({ key }) => key);
  const links = byKey.get(latestKey(path)) ?? [];
  byKey.delete(latestKey(path));
  let walk: ChainWalk = {};
  // The newest version, and the one that the head names.
  const ends: (string | undefined)[] = [];
  for await (const [link, body] of bodiesOf(objects, links)) {
    walk = walkBack(walk, body);
    const receipt = visit(link, body);
    if (ends.length === 0 || receipt === recorded || (receipt === undefined && ends.length === 1)) ends.push(body);
    if (receipt !== undefined) byKey.delete(receipt);
  }
  const fault =
    links.length === 0
      ? recorded && 'it is missing'
      : (faultOfWalk(walk) ?? (await findEndFault(objects, path, ends, recorded)));
  if (fault) faults.push(`The chain ${latestKey(path)} is broken: ${fault.replace(/\.$/, '')}.`);
  found.reverse();

  // These objects are written once, so only the first version counts.
  const others = [...byKey.values()].map((all) => ({ ...(all.at(-1) as ObjectVersion), isRewritten: all.length > 1 }));
  for await (const [other, body] of bodiesOf(objects, others)) {
    visit(other, body, other.key.startsWith(`receipts/${path}/${endedRunFolder}/`) ? 'none' : 'unlinked');
    if (other.isRewritten) faults.push(`${other.key} was overwritten. The export has its first version.`);
  }
  return { entries: found.map((entry) => ({ chain: fault ? 'broken' : 'verified', ...entry })), faults };
}

type ReadReport =
  | { readonly report: AuditedReport; readonly problem?: undefined }
  | { readonly report?: undefined; readonly problem: Problem };

/** Reads a receipt or the record of an ended run. `body` is undefined if it was deleted after the listing. */
export function readReport(body: string | undefined): ReadReport {
  try {
    return { report: parseReport(body) };
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    return { problem: problemOf(error) };
  }
}

function parseReport(body = ''): AuditedReport {
  const stored = tryParseJson(body);
  if (!isPlainMap(stored)) throw codedError('RECEIPT_CORRUPT', 'The receipt is not a JSON object.');
  const { format, finishedAt } = stored;
  if (typeof format === 'number') rejectNewerFormat('The receipt', format, 1);
  if (format !== 1 || typeof finishedAt !== 'string' || Number.isNaN(Date.parse(finishedAt)))
    throw codedError('RECEIPT_CORRUPT', 'The receipt is missing required fields.');
  return validateStoredReport(reportCodec.decode(stored), 'The receipt');
}
