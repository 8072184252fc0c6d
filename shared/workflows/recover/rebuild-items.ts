import { ownerText } from '../../engine/inspect/ownership/ownership-conflict.ts';
import { jsonEquals } from '../../json/json-value.ts';
import { identityIn, rehomeEntry } from '../../lifecycle/transfer/rehome-entry.ts';
import { ledgerLineCodec } from '../../model/ledger/codec.ts';
import { type Entry, entryOf, type HeldLease, isOneTimeEntry, type LedgerLine } from '../../model/ledger/entry.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import type { Recovery } from '../../model/run/report.ts';
import { absent, all, type Condition, equal, type Item, type Key, lacks, present } from '../../ports/table.ts';
import type { Deadline } from '../../runtime/deadline.ts';
import type { Ports } from '../../runtime/ports.ts';
import {
  type Claim,
  type Holder,
  isAbandoned,
  isUser,
  readClaim,
  saveClaim,
  takeClaim,
} from '../../store/lease/claim.ts';
import { rankOf } from '../../store/lease/uses.ts';
import { headCodec } from '../../store/ledger/head.ts';
import { LedgerConflict, readLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { LatestReceipt } from '../../store/receipts/receipt.ts';
import { headKey, ledgerKey, type ScopeAddress, scopeKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import type { ItemState } from './survey.ts';

type Outcome = Recovery['lines'][number];

export interface RecoveryContext {
  readonly ports: Ports;
  readonly run: string;
  readonly at: ScopeAddress;
  readonly lease: HeldLease;
  readonly guard: Deadline;
}

/**
 * Previews the recovery of one line, listing resources that now have another owner. Writes nothing.
 * @param by the run that may already have restored the line before a crash.
 */
export async function previewLineRecovery(
  { ports, at }: Pick<RecoveryContext, 'ports' | 'at'>,
  line: LedgerLine,
  found: ItemState<LedgerLine>,
  by?: string,
): Promise<Outcome> {
  if (found.is === 'there' && found.value.lastRun !== by) return keptLineOutcome(found.value);
  const scope = scopeKey(at);
  const foreign: Outcome['foreign'][number][] = [];
  for (const entry of entriesIn(ports, at, line).filter((one) => !isOneTimeEntry(one))) {
    const claim = await readClaim(ports, entry);
    const ours =
      !claim ||
      (await isUse(ports, entry, claim, scope, line)) ||
      (claim.scope === scope && claim.line === line.line) ||
      (await isAbandoned(ports, claim, entry));
    if (!ours) foreign.push({ label: entry.label, owner: ownerText(claim) });
  }
  const taken = new Set(foreign.map(({ label }) => label));
  return {
    line: line.line,
    does: 'restore',
    resources: line.entries.map(({ label }) => label).filter((label) => !taken.has(label)),
    foreign,
  };
}

/** A receipt from before `state copy` names its stacks by the repository's former id. */
const entriesIn = ({ keys: { sealing } }: Ports, { repository }: ScopeAddress, { entries }: LedgerLine): Entry[] =>
  entries.map((entry) =>
    !jsonEquals(identityIn(repository, entry).account, entry.account)
      ? rehomeEntry(entry, repository, sealing, sealing)
      : entry,
  );

export const keptLineOutcome = ({ line, entries }: LedgerLine): Outcome => ({
  line,
  does: 'keep',
  resources: entries.map(({ label }) => label),
  foreign: [],
});

/**
 * Restores a missing or damaged ledger line: claims first, then the item (P4). A crash in between leaves claims without entries, which can be
 * taken again. A readable line is current and is never overwritten. Manual steps and one-time actions need no claim.
 * @throws LedgerConflict if the item was written concurrently.
 */
export async function recoverLine(
  job: RecoveryContext,
  line: LedgerLine,
  found: ItemState<LedgerLine>,
): Promise<Outcome> {
  if (found.is === 'there') return previewLineRecovery(job, line, found, job.run);
  const { ports, run, at, lease, guard } = job;
  const scope = scopeKey(at);
  const entries: Entry[] = [];
  const foreign: Outcome['foreign'][number][] = [];
  for (const entry of entriesIn(ports, at, line)) {
    if (isOneTimeEntry(entry)) {
      entries.push(entry);
      continue;
    }
    guard.beforeWrite(ports.timing.storeTimeout);
    if (await recoverUse(ports, entry, scope, line)) {
      entries.push(entry);
      continue;
    }
    const claim = await takeClaim(ports, entry, scope, line.line);
    if (claim.ours) entries.push(entry);
    else foreign.push({ label: entry.label, owner: ownerText(claim.owner) });
  }
  guard.beforeWrite(ports.timing.storeTimeout);
  const content = { ...ledgerLineCodec.encode({ ...line, entries }), format: 1, fence: lease.fence, lastRun: run };
  await put(job, ledgerKey(scope, line.line), content, found);
  return { line: line.line, does: 'restore', resources: entries.map(({ label }) => label), foreign };
}

/** A protected line whose resource a preview has claimed meanwhile returns as a user, so that the preview cannot delete it (P10). */
async function isUse(
  { table }: Ports,
  entry: Entry,
  claim: Claim | undefined,
  scope: string,
  line: LedgerLine,
): Promise<boolean> {
  if (entry.use || isUser(claim, { scope, line: line.line })) return true;
  if (!claim || !traitsOfKind(entry).hasObjects || claim.scope === scope) return false;
  const owner = await readLedgerLine(table, claim.scope, claim.line);
  return entryOf(owner, entry) !== undefined && rankOf(claim.scope, owner) < rankOf(scope, line);
}

/** A use is listed in its claim again, but never takes one: the owner may be recovered later. Returns false if the entry is no use. */
async function recoverUse(ports: Ports, entry: Entry, scope: string, line: LedgerLine): Promise<boolean> {
  const holder = { scope, line: line.line };
  for (;;) {
    const claim = await readClaim(ports, entry);
    if (!(await isUse(ports, entry, claim, scope, line))) return false;
    if (await saveClaim(ports, entry, claim, { ...(claim ?? noOwner), users: [...(claim?.users ?? []), holder] }))
      return true;
  }
}

/** Has neither lease nor ledger, so its claim counts as abandoned. Whoever takes that keeps its users. */
const noOwner: Holder = { scope: 'none', line: 'none' };

/** Restores the head's history, tombstone and successor from a receipt. Open runs and pending events are not in receipts and cannot be restored. */
export async function recoverHead(
  job: RecoveryContext,
  receipt: LatestReceipt,
  found: ItemState<unknown>,
): Promise<void> {
  const { history, kind, run, finishedAt, supersededBy } = receipt;
  if (found.is === 'there') return;
  const { ports, at, lease, guard } = job;
  const listed = { repo: at.repository, order: `scope#${at.scope}#${at.plan}#${at.environment}`, address: { ...at } };
  const destroyed = receipt.tombstone ?? (kind === 'destroy' ? { run, at: finishedAt } : undefined);
  const tombstone = destroyed ? { tombstone: destroyed } : {};
  const superseded =
    supersededBy === undefined
      ? {}
      : headCodec.encode({ supersededBy: { scope: supersededBy, run, round: 0, at: finishedAt, hasReceipt: true } });
  guard.beforeWrite(ports.timing.storeTimeout);
  await put(
    job,
    headKey(scopeKey(at)),
    { ...listed, format: 1, history, fence: lease.fence, ...tombstone, ...superseded },
    found,
  );
}

async function put(
  { ports }: RecoveryContext,
  key: Key,
  content: Record<string, unknown>,
  found: ItemState<unknown>,
): Promise<void> {
  const when: Condition = found.is === 'damaged' ? all(present, unchangedSinceRead(found.item)) : absent;
  const { won } = await write(ports, key, (writeId) => ({ put: { ...content, version: writeId } }), when);
  if (!won) throw new LedgerConflict(`${key.sk} was changed concurrently`);
}

const unchangedSinceRead = ({ writeId }: Item): Condition =>
  typeof writeId === 'string' ? equal('writeId', writeId) : lacks('writeId');
