/** Older versions recorded no uses. The first run that writes derives them from receipts, before it does anything else (P10). */

import { together } from '../../async/together.ts';
import { unlessUnreadable } from '../../errors/error.ts';
import { type Entry, entryOf, type LedgerLine } from '../../model/ledger/entry.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import { wholeKeyOf } from '../../model/run/lines/line-result.ts';
import { modeOf } from '../../model/run/mode.ts';
import { appliesPlan, hasPurpose, isRemoval } from '../../model/run/purpose/purpose.ts';
import type { LineReport } from '../../model/run/report.ts';
import { kindOf, type Run } from '../../model/run/run.ts';
import { always, type Item } from '../../ports/table.ts';
import { isStack } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { isUser, readClaim, saveClaim } from '../../store/lease/claim.ts';
import { listHeads, readHead } from '../../store/ledger/head.ts';
import { createLedgerLine, readLedger, readLedgerLine, saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { receiptsOf } from '../../store/receipts/chain.ts';
import type { LatestReceipt } from '../../store/receipts/receipt.ts';
import { everyRepository } from '../../store/repositories/known-repository.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { freeStep, readIntactLine } from '../../store/runs/run-store.ts';
import { unchangedSince } from '../../table/damaged.ts';
import { derivedUsesKey, type ScopeAddress, scopeAddress, scopeKey, scopePath } from '../../table/keys.ts';
import { inBatches, write } from '../../table/write.ts';

/** True too for a run that writes nothing, and so needs no uses. `exec` must know what protected environments use. */
export async function hasDerivedUses({ table }: Pick<Ports, 'table'>, run: Run): Promise<boolean> {
  if (!(appliesPlan(kindOf(run)) || isRemoval(kindOf(run)) || hasPurpose(run, 'exec'))) return true;
  return doneIn(await table.get(derivedUsesKey)).has(run.repository.id);
}

/** Damaged progress counts as none, since deriving is safe to repeat. */
const doneIn = (progress: Item | undefined): ReadonlySet<string> =>
  progress?.['done'] instanceof Set ? progress['done'] : new Set();

/** Runs `step` once the uses of every known repository are recorded. Until then each step derives some, and queues the next. */
export async function withDerivedUses(ports: Ports, run: Run, step: () => Promise<void>): Promise<void> {
  if (await deriveUses(ports, run)) return step();
  await freeStep(ports, run);
  await queueStep(ports, run);
}

/** Returns false if time ran out. Safe to repeat, and to run in several steps at once. */
async function deriveUses(ports: Ports, run: Run): Promise<boolean> {
  const progress = await ports.table.get(derivedUsesKey);
  const done = doneIn(progress);
  if (done.has(run.repository.id)) return true;
  if (progress?.['done'] !== undefined && done.size === 0)
    await write(ports, derivedUsesKey, { remove: ['done'] }, unchangedSince(progress));
  const until = ports.clock.now() + ports.timing.functionTimeout / 2;
  const repositories = [
    ...new Set([...(await everyRepository(ports.table)).map(({ id }) => id), run.repository.id]),
  ].sort();
  const scopes = (await inBatches(repositories, (id) => liveScopes(ports, id))).flat();
  // A cursor counts only for the repositories that it was made for.
  const todo = repositories.filter((id) => !done.has(id));
  const after = progress?.['todo'] === todo.join() ? String(progress['after']) : '';
  const left = scopes.filter((scope) => !done.has(scopeAddress(scope).repository) && scope > after).sort();
  let all: Promise<Entry[]> | undefined;
  const everyEntry = (): Promise<Entry[]> =>
    (all ??= linesOf(ports, scopes).then((lines) => lines.flatMap(({ entries }) => entries)));
  for (let start = 0; start < left.length; start += batch) {
    if (start > 0 && ports.clock.now() > until) {
      await write(ports, derivedUsesKey, { set: { todo: todo.join(), after: left[start - 1] } }, always);
      return false;
    }
    await together(left.slice(start, start + batch).map((scope) => deriveScope(ports, scope, everyEntry)));
  }
  await write(ports, derivedUsesKey, { add: { done: todo }, remove: ['todo', 'after'] }, always);
  return true;
}

const batch = 16;

/** The keys of a repository's scopes that have a receipt and were not destroyed. */
async function liveScopes({ table }: Pick<Ports, 'table'>, repository: string): Promise<string[]> {
  const heads = await listHeads(table, repository);
  return heads
    .filter(({ tombstone, receipt }) => receipt && !tombstone)
    .map(({ address }) => scopeKey(address as ScopeAddress));
}

/** One damaged scope must not stop every run of the installation. Its own runs report the damage. */
async function linesOf({ table }: Pick<Ports, 'table'>, scopes: readonly string[]): Promise<LedgerLine[]> {
  const ledgers = await inBatches(scopes, (scope) => unlessUnreadable(() => readLedger(table, scope)));
  return ledgers.flatMap((ledger = []) => ledger);
}

/** A resource that a line found matching, but that its scope's ledger did not have. */
interface Reliance {
  readonly receipt: LatestReceipt;
  readonly line: LineReport;
  /** Absent for a stack, whose key a receipt does not name. */
  readonly key?: string;
}

async function deriveScope(ports: Ports, scope: string, everyEntry: () => Promise<Entry[]>): Promise<void> {
  for (const reliance of await reliancesOf(ports, scope)) {
    await unlessUnreadable(async () => {
      for (const identity of await identitiesOf(ports, scope, reliance, everyEntry))
        await recordUse(ports, scope, reliance, identity);
    });
  }
}

/** Reads back to the last complete apply, since a prune or a failed run does not list every line. Local plans shared a ledger, so there each file counts. */
async function reliancesOf(ports: Ports, scope: string): Promise<Reliance[]> {
  const found = new Map<string, Reliance>();
  const complete = new Set<string>();
  for await (const receipt of receiptsOf(ports.objects, scopePath(scopeAddress(scope)))) {
    if (receipt.kind === 'destroy' || receipt.supersededBy !== undefined) break;
    if (!appliesPlan(receipt.kind) || complete.has(receipt.plan.path)) continue;
    const held = new Set(
      receipt.ledger.flatMap(({ entries }) => entries.map(({ adapter, key }) => `${adapter} ${key}`)),
    );
    for (const line of receipt.lines.filter((one) => !isStack(ports, one))) {
      const keys = line.changes
        .filter(({ kind, key }) => kind === 'unchanged' && !held.has(`${line.adapter} ${key}`))
        .map(({ key }) => key);
      for (const key of keys)
        if (!found.has(`${line.adapter} ${key}`)) found.set(`${line.adapter} ${key}`, { receipt, line, key });
    }
    for (const line of receipt.lines.filter((one) => isStack(ports, one) && one.status === 'unchanged')) {
      const isHeld = receipt.ledger.some((one) => one.line === line.id && one.entries.length > 0);
      if (!isHeld && !found.has(line.id)) found.set(line.id, { receipt, line });
    }
    if (receipt.status !== 'complete' || receipt.dashboardRequest) continue;
    if (!modeOf(ports).takesUnlistedPlans) break;
    complete.add(receipt.plan.path);
  }
  return [...found.values()];
}

/** A receipt does not name the account. The run's line does, until it expires; after that, every resource with the key counts. */
async function identitiesOf(
  ports: Ports,
  scope: string,
  { receipt, line, key }: Reliance,
  everyEntry: () => Promise<Entry[]>,
): Promise<Identity[]> {
  const ran = await readIntactLine(ports.table, receipt.run, line.id);
  if (key === undefined) return stacksOf(ports, scope, line, wholeKeyOf(ran?.result));
  const account = ran?.spec.account ?? ran?.result?.account;
  if (account) return [{ adapter: line.adapter, account, key }];
  return (await everyEntry()).filter((entry) => entry.adapter === line.adapter && entry.key === key && !entry.use);
}

/** The repository's stacks with the key. Once the run has expired, those of lines with the same id count. */
async function stacksOf(ports: Ports, scope: string, line: LineReport, key: string | undefined): Promise<Identity[]> {
  const lines = await linesOf(ports, await liveScopes(ports, scopeAddress(scope).repository));
  return lines.flatMap(({ line: id, entries }) =>
    entries.filter((entry) => traitsOfKind(entry).isWhole && (key === undefined ? id === line.id : entry.key === key)),
  );
}

/** Entry first, then the claim, as in any use. It needs no lease: the ledger write is conditional on the version, like the holder's. */
async function recordUse(ports: Ports, scope: string, reliance: Reliance, identity: Identity): Promise<void> {
  const { line } = reliance;
  const claim = await readClaim(ports, identity);
  const holder = { scope, line: line.id };
  if (!claim || claim.scope === scope || isUser(claim, holder)) return;
  const [head, owner] = await together([
    readHead(ports.table, scope),
    readLedgerLine(ports.table, claim.scope, claim.line),
  ]);
  const owned = entryOf(owner, identity);
  if (!owned || !head || head.tombstone) return;
  if (traitsOfKind(owned).hasObjects) await recordUseEntry(ports, scope, reliance, owned, head.fence);
  const saved = await saveClaim(ports, identity, claim, { ...claim, users: [...(claim.users ?? []), holder] });
  if (!saved) await recordUse(ports, scope, reliance, identity);
}

async function recordUseEntry(
  ports: Ports,
  scope: string,
  { receipt, line }: Reliance,
  owned: Entry,
  fence: number,
): Promise<void> {
  const facts = receipt.ledger.find((one) => one.line === line.id);
  const empty = {
    line: line.id,
    adapter: line.adapter,
    op: line.op,
    needs: facts?.needs ?? [],
    ...(facts?.protected && { protected: true }),
  };
  await createLedgerLine(ports, scope, { fence, deadline: 0 }, receipt.run, empty);
  const ledger = (await readLedgerLine(ports.table, scope, line.id)) as LedgerLine;
  const { adapter, op, opVersion, provider, account, key, id, label, fingerprint, recall, parent } = owned;
  const located = {
    ...(id !== undefined && { id }),
    ...(fingerprint && { fingerprint }),
    ...(recall && { recall }),
    ...(parent !== undefined && { parent }),
  };
  const use = {
    createdBy: 'adopted',
    use: true,
    run: receipt.run,
    fence: receipt.fence,
    sequence: ports.ids.fresh(),
  } as const;
  const entries: Entry[] = [
    ...ledger.entries,
    { kind: 'resource', adapter, op, opVersion, provider, account, key, label, ...located, ...use },
  ];
  if (!entryOf(ledger, owned))
    await saveLedgerLine(ports, scope, { fence: ledger.fence, deadline: 0 }, receipt.run, ledger, { entries });
}
