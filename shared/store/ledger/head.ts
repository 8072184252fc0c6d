import { together } from '../../async/together.ts';
import { hasCode } from '../../errors/error.ts';
import { codec } from '../../json/codec.ts';
import { isPlainMap } from '../../json/json-value.ts';
import { flag, listOf, number, record, set, text, textMap } from '../../json/shape.ts';
import type { HeldLease } from '../../model/ledger/entry.ts';
import type { LiveCommits } from '../../model/run/purpose/rollback.ts';
import { mainScope } from '../../plan/scope.ts';
import { absent, all, atMost, equal, type Item, lacks, present, type Table } from '../../ports/table.ts';
import { assertReadableItem, isText } from '../../table/damaged.ts';
import { headKey, type ScopeAddress, scopeAddress, scopeKey, scopeText } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { LedgerConflict } from './ledger-line.ts';

/** Number of applied commits kept in a head. */
const maxHistory = 50;

/** A scope's metadata. Fenced and versioned like a ledger line (P5). */
export interface Head {
  /** Applied commits, oldest first. `partial`: only partial runs applied it, so it does not count as released. */
  readonly history: readonly {
    readonly sha: string;
    readonly at: string;
    readonly partial?: true;
    /** On the last entry only. A rollback adds no entry, so that every older commit stays stale (P19). */
    readonly live?: LiveCommits;
  }[];
  /** Written before a destroy's first delete. Cleared only by an apply of a pull request or branch that currently exists. */
  readonly tombstone?: { readonly run: string; readonly at: string };
  /** The last finalized run and its fence. */
  readonly settled?: FinalizedRun;
  /** The last finalized run other than `settled`. A run with several rounds must not roll back what that run reported. */
  readonly settledBefore?: FinalizedRun;
  /** The scope taking over this one's resources, and the run round that last moved some (P4). `hasReceipt`: a receipt records the transfer. */
  readonly supersededBy?: {
    readonly scope: string;
    readonly run: string;
    readonly round: number;
    readonly at: string;
    readonly hasReceipt?: true;
  };
  /** The scope has had a candidate for promotion, which any later write can void (P14). */
  readonly promotes?: true;
  /** A run of the scope has recorded a GitHub deployment, which a later run may have to end. */
  readonly hasDeployments?: true;
  /** A pull request's branch, as of its last finalized run. Absent in heads of 0.2.0 and earlier. */
  readonly branch?: string;
  /** Key of the latest receipt. Only a hint; the chain in the bucket is authoritative. */
  readonly receipt?: string;
  readonly version: string;
  readonly fence: number;
  /** Unprocessed external events. A string set, updated without lease, fence or version. */
  readonly notes: readonly string[];
  /** Runs waiting for an event. Updated like `notes`. */
  readonly openRuns: readonly string[];
}

export const headCodec = codec<Head>({ supersededBy: codec({ hasReceipt: 'told' }) });

interface FinalizedRun {
  readonly run: string;
  readonly fence: number;
}

/** The head fields to store when `run` is finalized under `fence`. */
export function finalizedBy(head: Head, run: string, fence: number): Pick<Head, 'settled' | 'settledBefore'> {
  const before = head.settled && head.settled.run !== run ? head.settled : head.settledBefore;
  return { settled: { run, fence }, ...(before ? { settledBefore: before } : {}) };
}

// mutation-point: head.read
export async function readHead(table: Table, scope: string): Promise<Head | undefined> {
  const item = await table.get(headKey(scope));
  return item && headOf(item);
}

/** True for a damaged head too, so that an event still starts the run that reports the damage. */
export const hasHead = async (table: Table, scope: string): Promise<boolean> =>
  (await table.get(headKey(scope))) !== undefined;

/** Like {@link readHead}, for an event that only wakes a scope's runs. They cannot continue while the head is damaged. */
export const readIntactHead = (table: Table, scope: string): Promise<Head | undefined> =>
  readHead(table, scope).catch((error: unknown) => {
    if (!hasCode(error, 'RECEIPT_CORRUPT')) throw error;
    return undefined;
  });

/** An archived head stays in the index under another prefix, so that listing costs nothing for closed pull requests. */
type Shelf = 'scope' | 'archived';
const orderOf = (shelf: Shelf, at: ScopeAddress): string => `${shelf}#${at.scope}#${at.plan}#${at.environment}`;
const listShelf = (table: Table, shelf: Shelf, repository: string, scope: string | undefined): Promise<Item[]> =>
  listByPrefix(table, repository, scope === undefined ? `${shelf}#` : `${shelf}#${scope}#`);

/** A damaged address is taken from the item's key, so that it stops only the runs that read that head. */
async function listByPrefix(table: Table, repository: string, prefix: string): Promise<Item[]> {
  const heads = await table.list({ index: 'repo', partition: repository, prefix });
  return heads.map((head) =>
    isAddress(head['address']) ? head : { ...head, address: scopeAddress(head.pk.replace(/^SCOPE#/, '')) },
  );
}

const isAddress = (value: unknown): boolean =>
  isPlainMap(value) && ['repository', 'plan', 'environment', 'scope'].every((part) => isText(value[part]));

/**
 * Lists a repository's heads from its index, which may lag. With `scope`, such as `pr-7`, only that scope's, in every plan and environment.
 * Leaves out archived heads, whose scopes have no resources.
 */
export const listHeads = (table: Table, repository: string, scope?: string): Promise<Item[]> =>
  listShelf(table, 'scope', repository, scope);

/** Like {@link listHeads}, with the archived ones. */
export const listEveryHead = async (table: Table, repository: string, scope?: string): Promise<Item[]> =>
  (await together([listHeads(table, repository, scope), listShelf(table, 'archived', repository, scope)])).flat();

/** The scopes of pull requests that have not been destroyed. */
export async function livePreviews(table: Table, repository: string): Promise<ScopeAddress[]> {
  const heads = await listByPrefix(table, repository, 'scope#pr-');
  return heads.flatMap(({ tombstone, address }) => (tombstone || !address ? [] : [address as ScopeAddress]));
}

/**
 * Archives the head of a destroyed pull request or branch, unless it has been written since it was read. The caller must have found its
 * ledger empty after that read. The next {@link saveHead} lists it again, and an apply saves it before its first write.
 */
export async function archiveHead(writer: Writer, at: ScopeAddress, { tombstone, version }: Head): Promise<void> {
  if (!tombstone || at.scope === mainScope) return;
  await write(
    writer,
    headKey(scopeKey(at)),
    { set: { order: orderOf('archived', at) } },
    all(equal('version', version), lacks('openRuns')),
  );
}

/** Reads only the head's receipt key, so that receipts can be inspected even if the head is damaged. */
export async function readReceiptKey(table: Table, scope: string): Promise<string | undefined> {
  const key = (await table.get(headKey(scope)))?.['receipt'];
  return typeof key === 'string' ? key : undefined;
}

/** Creates the scope's head if it is missing, which also adds the scope to the repository's index. Requires the lease. */
export async function ensureHead(writer: Writer, at: ScopeAddress, lease: HeldLease): Promise<Head> {
  const scope = scopeKey(at);
  const found = await readHead(writer.table, scope);
  if (found) return found;
  const listed = { repo: at.repository, order: orderOf('scope', at), address: { ...at } };
  await write(
    writer,
    headKey(scope),
    (writeId) => ({ put: { ...listed, format: 1, history: [], version: writeId, fence: lease.fence } }),
    absent,
  );
  return (await readHead(writer.table, scope)) as Head;
}

/** @throws LedgerConflict if the head was written since it was read, or has a newer fence. */
export async function saveHead(
  writer: Writer,
  scope: string,
  lease: HeldLease,
  before: Head,
  next: Partial<
    Pick<
      Head,
      | 'history'
      | 'tombstone'
      | 'settled'
      | 'settledBefore'
      | 'receipt'
      | 'supersededBy'
      | 'promotes'
      | 'hasDeployments'
      | 'branch'
    >
  >,
  remove: readonly 'tombstone'[] = [],
): Promise<Head> {
  const set = { ...headCodec.encode(next), order: orderOf('scope', scopeAddress(scope)) };
  // mutation-point: head.write-condition
  const unchanged = all(equal('version', before.version), atMost('fence', lease.fence));
  // mutation-point: head.write
  const result = await write(
    writer,
    headKey(scope),
    (writeId) => ({ set: { ...set, fence: lease.fence, version: writeId }, remove }),
    unchanged,
  );
  if (!result.won) throw new LedgerConflict('the scope head was changed concurrently');
  return { ...before, ...next, fence: lease.fence, version: result.writeId };
}

/** Records an external event. Call this before looking for waiting runs. Returns false if the scope has no head. */
export async function noteEvent(writer: Writer, scope: string, note: string): Promise<boolean> {
  return (await write(writer, headKey(scope), { add: { notes: [note] } }, present)).won;
}

/** Removes only the given notes, so that newer ones survive. */
export async function dropNotes(writer: Writer, scope: string, notes: readonly string[]): Promise<void> {
  if (notes.length > 0) await write(writer, headKey(scope), { drop: { notes } }, present);
}

export async function addOpenRun(writer: Writer, scope: string, run: string): Promise<void> {
  await write(writer, headKey(scope), { add: { openRuns: [run] } }, present);
}

export async function dropOpenRuns(writer: Writer, scope: string, runs: readonly string[]): Promise<void> {
  if (runs.length > 0) await write(writer, headKey(scope), { drop: { openRuns: runs } }, present);
}

/** Appends a commit, dropping the oldest beyond the limit. */
export function withCommit(history: Head['history'], sha: string, at: string, partial?: true): Head['history'] {
  const last = history.at(-1);
  if (last?.sha !== sha) return [...history, { sha, at, ...(partial && { partial }) }].slice(-maxHistory);
  return last.partial && !partial ? history.with(-1, { sha, at }) : history;
}

/** Undefined unless the scope was rolled back after its last complete release. */
export const liveCommitsOf = (head: Pick<Head, 'history' | 'tombstone'> | undefined): LiveCommits | undefined =>
  head?.tombstone ? undefined : head?.history.at(-1)?.live;

const finalized = record({ run: text, fence: number });
const live = record({ run: text, commit: text, at: text, plan: record({ path: text }), lines: textMap });
const isHead = record(
  { version: isText, fence: number, history: listOf(record({ sha: text, at: text }, { partial: flag, live })) },
  {
    address: (value) => isAddress(value),
    tombstone: record({ run: text, at: text }),
    settled: finalized,
    settledBefore: finalized,
    supersededBy: record({ scope: text, run: text }, { round: number, at: text }),
    promotes: flag,
    hasDeployments: flag,
    branch: text,
    receipt: text,
    notes: set,
    openRuns: set,
  },
);

/** @throws LockkeeperError RECEIPT_VERSION, RECEIPT_CORRUPT. */
export function headOf(item: Item): Head {
  assertReadableItem(item, `The head of ${scopeText(item.pk)}`, 1, isHead);
  const {
    pk: _pk,
    sk: _sk,
    writeId: _writeId,
    format: _format,
    repo: _repo,
    order: _order,
    address: _address,
    notes,
    openRuns,
    ...head
  } = item;
  return {
    ...headCodec.decode(head),
    notes: members(notes),
    openRuns: members(openRuns),
  };
}

const members = (set: unknown): string[] => [...((set as Set<string> | undefined) ?? [])].sort();
