/** Decides for each removed command whether its teardowns run, or wait for a line that still needs their target. Writes nothing. */

import { type ScriptReader, scriptReader } from '../../engine/commands/destroy-scripts.ts';
import { commandOf, type FoundCommand } from '../../engine/commands/entry.ts';
import { findResourceUser, type RemainingUser } from '../../engine/commands/remaining-user.ts';
import { compareWithCommand, namesResource, openTeardown } from '../../engine/commands/same-target.ts';
import { settleCommand } from '../../engine/commands/teardowns.ts';
import { readHold } from '../../engine/remove/release.ts';
import type { Problem } from '../../errors/error.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { possibleTeardowns, teardownsOf } from '../../model/ledger/teardown.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { holderLabel, rankOf } from '../../store/lease/uses.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { scopeAddress } from '../../table/keys.ts';
import { type LiveEntry, type Neighbours, readNeighbours } from './neighbours.ts';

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

interface Search {
  readonly ports: Ports;
  readonly run: Run;
  readonly read: ScriptReader;
  readonly neighbours: () => Promise<Neighbours>;
}

/** @param selected the ledger lines, with only the entries to remove. */
export async function findHeirs(ports: Ports, run: Run, selected: readonly LedgerLine[]): Promise<Fate[]> {
  let found: Promise<Neighbours> | undefined;
  const neighbours = (): Promise<Neighbours> => (found ??= readNeighbours(ports, run, selected));
  const search = { ports, run, read: scriptReader(ports), neighbours };
  const fates: Fate[] = [];
  for (const holder of selected) {
    const stored = commandOf(holder);
    if (!stored || possibleTeardowns(stored.command).length === 0) continue;
    const command = await settleCommand(ports, stored.command, holder);
    fates.push(await fateOf(search, { holder, entry: { ...stored, command } }));
  }
  return fates;
}

async function fateOf(search: Search, from: FoundCommand): Promise<Fate> {
  const { ports, run } = search;
  const { holder, entry } = from;
  const scope = runScope(run);
  const user = await findResourceUser({ ports, run, scope, ledger: holder }, teardownsOf(entry.command));
  // The job finds and reports a user that cannot inherit.
  if (user) return user.mayInherit ? { from, is: 'passed', heir: user } : { from, is: 'run', similar: [] };
  const awaited = await readAwaited(search, entry);
  const { provider, similar } = await findProvider(search, from, awaited?.entry);
  if (provider) {
    const { line } = provider;
    const where = provider.scope === scope ? '' : ` of ${holderLabel(provider, run)}`;
    const why = `line ${line}${where} may provide the same thing`;
    const heir = { scope: provider.scope, line, sequence: provider.entry.sequence, why, mayInherit: true };
    return { from, is: 'passed', heir };
  }
  const why = entry.command.inherited && (await whyItStays(search, awaited));
  if (why) return { from, is: 'dropped', why };
  const { damage } = await search.neighbours();
  return damage ? { from, is: 'refused', problem: damage } : { from, is: 'run', similar };
}

interface Awaited {
  readonly holder: LedgerLine;
  readonly entry: Entry;
}

/** For inherited teardowns: the entry that they wait for, if it is still in the ledger. */
async function readAwaited({ ports, run }: Search, { command }: Entry): Promise<Awaited | undefined> {
  const ledger = command?.inherited ? await readLedger(ports.table, runScope(run)) : [];
  return ledger
    .flatMap((holder) => holder.entries.map((entry) => ({ holder, entry })))
    .find(({ entry }) => entry.sequence === command?.inherited?.heir);
}

/** Inherited teardowns run before their heir is removed, so one that has left the ledger was not removed. */
async function whyItStays({ ports, run }: Search, awaited: Awaited | undefined): Promise<string | undefined> {
  if (!awaited) return 'what it waited for was left in place';
  if (awaited.entry.command) return undefined;
  const { entry } = await readHold({ ports, run, scope: runScope(run), ledger: awaited.holder }, awaited.entry);
  // What `retains` reads is recorded in the entry.
  const isRetained = ports.registry.find(entry.adapter, entry.op)?.retains?.(entry as Entry & LiveResource);
  return entry.createdBy === 'adopted' || isRetained ? `${entry.label} stays` : undefined;
}

/** Prefers the teardowns' own scope. Inherited ones follow the entry that they waited for through a move or another rename. */
async function findProvider(
  { ports, run, read, neighbours }: Search,
  { entry, holder }: FoundCommand,
  awaited: Entry | undefined,
): Promise<{ readonly provider?: LiveEntry; readonly similar: readonly string[] }> {
  const scope = runScope(run);
  const isOwn = (one: LiveEntry): boolean => scopeAddress(one.scope).scope === run.scope;
  const peers = (await neighbours()).live
    .filter((one) => rankOf(one.scope, one.holder, run) === rankOf(scope, holder, run))
    .filter((one) => one.entry.command || (isOwn(one) && mayReplace(one.entry, entry)))
    .sort((a, b) => Number(isOwn(b)) - Number(isOwn(a)));
  const moved = peers.find((one) => one.entry.sequence === entry.command.inherited?.heir);
  if (moved) return { provider: moved, similar: [] };
  const similar = new Set<string>();
  const teardowns = [...teardownsOf(entry.command), ...possibleTeardowns(awaited?.command)];
  for (const teardown of peers.length > 0 ? teardowns : []) {
    const ours = await openTeardown(ports, teardown, read);
    for (const one of peers) {
      const how = { isSameScope: isOwn(one), read, ownLabel: (awaited ?? entry).label };
      const likeness = one.entry.command && (await compareWithCommand(ports, ours, one.entry, how));
      if (likeness ? likeness === 'same' : namesResource(ports, ours, one.entry)) return { provider: one, similar: [] };
      if (likeness === 'similar' && one.scope === scope) similar.add(one.line);
    }
  }
  return { similar: [...similar] };
}

/** A resource, stack or action that existed when the command first ran is not what the command made. */
const mayReplace = (resource: Entry, command: Entry): boolean =>
  !resource.manual && resource.run !== command.run && resource.sequence > command.sequence;
