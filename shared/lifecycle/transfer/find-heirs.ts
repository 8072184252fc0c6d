/** Finds the line that inherits a removed command's teardowns, because it still needs what they may remove. Writes nothing. */

import { commandOf, type FoundCommand } from '../../engine/commands/entry.ts';
import { findResourceUser, type RemainingUser } from '../../engine/commands/remaining-user.ts';
import { isSameTeardown, maySucceed } from '../../engine/commands/same-target.ts';
import { settleCommand } from '../../engine/commands/teardowns.ts';
import { isUnreadable, problemOf } from '../../errors/error.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { possibleTeardowns, teardownsOf } from '../../model/ledger/teardown.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { Holder } from '../../store/lease/claim.ts';
import { holderLabel, rankOf } from '../../store/lease/uses.ts';
import { listHeads } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { inBatches } from '../../table/in-batches.ts';
import { type ScopeAddress, scopeAddress, scopeKey } from '../../table/keys.ts';

export interface Inheritance {
  /** The removed line, and its entry once an abandoned attempt has been ended. */
  readonly from: FoundCommand;
  readonly heir: RemainingUser;
}

/** A command that stays in the run's environment. */
interface LiveCommand extends Holder, FoundCommand {}

/** @param selected the ledger lines, with only the entries to remove. */
export async function findHeirs(ports: Ports, run: Run, selected: readonly LedgerLine[]): Promise<Inheritance[]> {
  const scope = runScope(run);
  const found: Inheritance[] = [];
  let live: readonly LiveCommand[] | undefined;
  for (const holder of selected) {
    const stored = commandOf(holder);
    if (!stored || possibleTeardowns(stored.command).length === 0) continue;
    const from = { holder, entry: { ...stored, command: await settleCommand(ports, stored.command, holder) } };
    const user = await findResourceUser({ ports, run, scope, ledger: holder }, teardownsOf(from.entry.command));
    if (!user) live ??= await readLiveCommands(ports, run, selected);
    const heir = user ?? findProvider(ports, run, from, live ?? [], await readFormerHeir(ports, scope, stored));
    if (heir?.mayInherit) found.push({ from, heir });
  }
  return found;
}

/** For inherited teardowns: the command that they waited for, if it is still in the ledger. */
async function readFormerHeir(
  { table }: Ports,
  scope: string,
  { command: { inherited } }: FoundCommand['entry'],
): Promise<FoundCommand['entry'] | undefined> {
  const ledger = inherited ? await readLedger(table, scope) : [];
  return ledger.map(commandOf).find((entry) => entry && entry.sequence === inherited?.heir);
}

/**
 * Another scope counts only if its teardown is the same. Its commands are alike in any case, since it has the same plan.
 * Inherited teardowns follow their former heir through a move or another rename.
 */
function findProvider(
  ports: Ports,
  run: Run,
  { entry, holder }: FoundCommand,
  live: readonly LiveCommand[],
  formerHeir: FoundCommand['entry'] | undefined,
): RemainingUser | undefined {
  const scope = runScope(run);
  const isTwin = (one: LiveCommand): boolean =>
    teardownsOf(one.entry.command).some((theirs) =>
      teardownsOf(entry.command).some((ours) => isSameTeardown(ports, ours, theirs)),
    );
  const isSuccessor = (one: LiveCommand): boolean =>
    scopeAddress(one.scope).scope === run.scope &&
    (one.entry.sequence === entry.command.inherited?.heir ||
      [entry, formerHeir].some((old) => old && maySucceed(ports, old, one.entry)));
  const peers = live.filter((one) => rankOf(one.scope, one.holder, run) === rankOf(scope, holder, run));
  const provider = peers.find(isSuccessor) ?? peers.find(isTwin);
  if (!provider) return undefined;
  const { line } = provider;
  const where = provider.scope === scope ? '' : ` of ${holderLabel(provider, run)}`;
  const why = `line ${line}${where} may provide the same thing`;
  return { scope: provider.scope, line, sequence: provider.entry.sequence, why, mayInherit: true };
}

/** Other environments have other secrets and roles, so the same command can mean something else there. */
async function readLiveCommands({ table }: Ports, run: Run, selected: readonly LedgerLine[]): Promise<LiveCommand[]> {
  const own = runScope(run);
  const others = (await listHeads(table, run.repository.id)).flatMap(({ address, tombstone }) => {
    const at = address as ScopeAddress | undefined;
    return at?.environment === run.environment && !tombstone ? [scopeKey(at)] : [];
  });
  const removed = new Set(selected.filter((line) => commandOf(line)).map(({ line }) => line));
  const found = await inBatches([...new Set([own, ...others])], async (scope) =>
    (await readLedger(table, scope).catch(noneIfDamaged)).flatMap((holder): LiveCommand[] => {
      const entry = commandOf(holder);
      const stays = entry && !entry.orphan && !entry.command.inherited && !(scope === own && removed.has(holder.line));
      return stays ? [{ scope, line: holder.line, holder, entry }] : [];
    }),
  );
  return found.flat();
}

/** One damaged scope must not keep every other alive. */
function noneIfDamaged(error: unknown): LedgerLine[] {
  if (!isUnreadable(problemOf(error).code)) throw error;
  return [];
}
