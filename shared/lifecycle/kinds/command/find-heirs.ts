/** Decides for each removed command whether its teardowns run, or wait for a line that still needs their target. Writes nothing. */

import { scriptReader } from '../../../engine/commands/records/destroy-scripts.ts';
import type { FoundCommand } from '../../../engine/commands/records/entry.ts';
import { findProvider, type ProviderSearch } from '../../../engine/commands/teardown/find-provider.ts';
import {
  type Awaited,
  listScopes,
  type Neighbours,
  readAwaited,
  readNeighbours,
} from '../../../engine/commands/teardown/neighbours.ts';
import { findResourceUser, type RemainingUser } from '../../../engine/commands/teardown/remaining-user.ts';
import { settleCommand } from '../../../engine/commands/teardown/teardowns.ts';
import { readHold } from '../../../engine/remove/release.ts';
import { isUnreadable, type Problem, problemOf } from '../../../errors/error.ts';
import { commandEntryIn } from '../../../model/kinds/command.ts';
import type { Entry, LedgerLine } from '../../../model/ledger/entry.ts';
import { possibleTeardowns, teardownsOf } from '../../../model/ledger/teardown.ts';
import type { LiveResource } from '../../../model/op/resource.ts';
import { type Run, runScope } from '../../../model/run/run.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { holderLabel } from '../../../store/lease/uses.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { readLatestReceipt } from '../../../store/receipts/chain.ts';
import { damagedProblem } from '../../../table/damaged.ts';
import { scopeAddress, scopePartition, scopePath, scopeText } from '../../../table/keys.ts';
import { inBatches } from '../../../table/write.ts';
import { lostLines } from '../../start/verify-ledger.ts';

/** What becomes of a removed line's teardowns. `from` has its entry once an abandoned attempt has been ended. */
export type Fate = { readonly from: FoundCommand } & (
  | { readonly is: 'passed'; readonly heir: RemainingUser }
  /** They waited for something that stays for good. */
  | { readonly is: 'dropped'; readonly why: string }
  /** A line that may need their target cannot be read. */
  | { readonly is: 'refused'; readonly problem: Problem }
  /** `similar`: lines of the same ledger whose target only seems to be another. */
  | { readonly is: 'run'; readonly similar: readonly string[] }
);

export type Inheritance = Extract<Fate, { readonly is: 'passed' }>;

interface Search extends ProviderSearch {
  readonly neighbours: () => Promise<Neighbours>;
  readonly lost: () => Promise<Problem | undefined>;
}

/** @param selected the ledger lines, with only the entries to remove. */
export async function findHeirs(ports: Ports, run: Run, selected: readonly LedgerLine[]): Promise<Fate[]> {
  let found: Promise<Neighbours> | undefined;
  const neighbours = (): Promise<Neighbours> => (found ??= readNeighbours(ports, run, selected));
  let missing: Promise<Problem | undefined> | undefined;
  const lost = (): Promise<Problem | undefined> => (missing ??= findLostCommand(ports, run));
  const search = { ports, run, read: scriptReader(ports), neighbours, lost };
  const fates: Fate[] = [];
  for (const holder of selected) {
    const stored = commandEntryIn(holder);
    if (!stored || possibleTeardowns(stored.record).length === 0) continue;
    const command = await settleCommand(ports, stored.record, holder);
    fates.push(await fateOf(search, { holder, entry: { ...stored, record: command } }));
  }
  return fates;
}

async function fateOf(search: Search, from: FoundCommand): Promise<Fate> {
  const { ports, run } = search;
  const { holder, entry } = from;
  const scope = runScope(run);
  const user = await findResourceUser({ ports, run, scope, ledger: holder }, teardownsOf(entry.record));
  // The job finds and reports a user that cannot inherit.
  if (user) return user.mayInherit ? { from, is: 'passed', heir: user } : { from, is: 'run', similar: [] };
  const awaited = await readAwaited(ports, scope, entry);
  const { live, damage } = await search.neighbours();
  const { provider, similar } = await findProvider(search, { ...from, scope, awaited: awaited?.entry }, live);
  if (provider) {
    const { line } = provider;
    const where = provider.scope === scope ? '' : ` of ${holderLabel(provider, run)}`;
    const why = `line ${line}${where} may provide the same thing`;
    const heir = { scope: provider.scope, line, sequence: provider.entry.sequence, why, mayInherit: true };
    return { from, is: 'passed', heir };
  }
  const why = entry.record.inherited && (await whyItStays(search, awaited));
  if (why) return { from, is: 'dropped', why };
  const problem = damage ?? (await search.lost());
  return problem ? { from, is: 'refused', problem } : { from, is: 'run', similar };
}

/** Inherited teardowns run before their heir is removed, so one that has left the ledger was not removed. */
async function whyItStays({ ports, run }: Search, awaited: Awaited | undefined): Promise<string | undefined> {
  if (!awaited) return 'what it waited for was left in place';
  if (awaited.entry.kind === 'command') return undefined;
  const { entry } = await readHold({ ports, run, scope: runScope(run), ledger: awaited.holder }, awaited.entry);
  // What `retains` reads is recorded in the entry.
  const isRetained = ports.registry.find(entry.adapter, entry.op)?.retains?.(entry as Entry & LiveResource);
  return entry.createdBy === 'adopted' || isRetained ? `${entry.label} stays` : undefined;
}

/** Names a command that another scope's receipt has and its ledger lacks. That scope may still use a removed command's target. */
async function findLostCommand(ports: Ports, run: Run): Promise<Problem | undefined> {
  const others = (await listScopes(ports.table, run)).filter(
    ({ scope, isLeaving }) => !isLeaving && scope !== runScope(run),
  );
  // A run in that scope may delete entries between our reads of its receipt and its ledger. That looks like a loss, so check again.
  const found = await inBatches(others, async ({ scope }) => (await lostIn(ports, scope)) && lostIn(ports, scope));
  return found.find(Boolean);
}

async function lostIn({ objects, table }: Ports, scope: string): Promise<Problem | undefined> {
  try {
    const receipt = await readLatestReceipt(objects, scopePath(scopeAddress(scope)));
    if (!receipt?.ledger.some(commandEntryIn)) return undefined;
    const lost = lostLines(receipt, await readLedger(table, scope)).find(commandEntryIn);
    const what = lost && `Ledger line ${lost.line} of ${scopeText(scopePartition(scope))}`;
    return what === undefined ? undefined : { ...damagedProblem(what), details: { scope } };
  } catch (error) {
    // The search for an heir reports a damaged command, and other damage is no reason to refuse.
    if (isUnreadable(problemOf(error).code)) return undefined;
    throw error;
  }
}
