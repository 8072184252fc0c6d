/**
 * Reads the entries that stay in a removal's environment. Other environments do not count: with their secrets and
 * roles, the same command can have another target.
 */

import { isUnreadable, type Problem, problemOf } from '../../../errors/error.ts';
import { describeEntry } from '../../../model/kinds/entry-kinds.ts';
import { ledgerLineOf } from '../../../model/ledger/codec.ts';
import { type CommandEntry, hasDestroyCommand } from '../../../model/ledger/command-entry.ts';
import type { Entry, LedgerLine } from '../../../model/ledger/entry.ts';
import { type Run, runScope } from '../../../model/run/run.ts';
import type { Item, Table } from '../../../ports/table.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import type { Holder } from '../../../store/lease/claim.ts';
import { listHeads } from '../../../store/ledger/head.ts';
import { ledgerPrefix, type ScopeAddress, scopeKey, scopePartition } from '../../../table/keys.ts';
import { inBatches } from '../../../table/write.ts';

export interface LiveEntry extends Holder {
  readonly holder: LedgerLine;
  readonly entry: Entry;
}

export interface Neighbours {
  readonly live: readonly LiveEntry[];
  /** Why a ledger line that may hold a command cannot be read. */
  readonly damage: Problem | undefined;
}

type Reader = Pick<WorkerPorts, 'table' | 'registry'>;

/** The scopes of the run's environment that may have resources. `isLeaving`: its destroy has begun. */
export async function listScopes(
  table: Table,
  run: Run,
): Promise<{ readonly scope: string; readonly isLeaving: boolean }[]> {
  return (await listHeads(table, run.repository.id)).flatMap(({ address, tombstone }) => {
    const at = address as ScopeAddress | undefined;
    return at?.environment === run.environment ? [{ scope: scopeKey(at), isLeaving: Boolean(tombstone) }] : [];
  });
}

/** Leaves out the lines that cannot be read. */
export async function readIntactLedger(
  { table, registry }: Reader,
  scope: string,
): Promise<Pick<Neighbours, 'damage'> & { readonly lines: readonly LedgerLine[] }> {
  let damage: Problem | undefined;
  const skip = (error: unknown, item?: Item): [] => {
    const problem = problemOf(error);
    if (!isUnreadable(problem.code)) throw error;
    const op = item && registry.find(String(item['adapter']), String(item['op']));
    if (!op || op.command) damage ??= problem;
    return [];
  };
  const decode = (item: Item): LedgerLine[] => {
    try {
      return [ledgerLineOf(item)];
    } catch (error) {
      return skip(error, item);
    }
  };
  const lines = (await table.query(scopePartition(scope), ledgerPrefix).catch(skip)).flatMap(decode);
  return { lines, damage };
}

/** @param selected the ledger lines, with only the entries to remove. */
export async function readNeighbours(ports: Reader, run: Run, selected: readonly LedgerLine[]): Promise<Neighbours> {
  const own = runScope(run);
  const others = (await listScopes(ports.table, run)).flatMap(({ scope, isLeaving }) => (isLeaving ? [] : scope));
  const removed = new Set(selected.flatMap(({ entries }) => entries.map(({ sequence }) => sequence)));
  const found = await inBatches([...new Set([own, ...others])], async (scope) => {
    const { lines, damage } = await readIntactLedger(ports, scope);
    const stays = (entry: Entry): boolean =>
      describeEntry(entry).awaits === undefined &&
      (scope === own ? !entry.orphan && !removed.has(entry.sequence) : isHeld(entry));
    const live = lines.flatMap((holder) =>
      holder.entries.filter(stays).map((entry) => ({ scope, line: holder.line, holder, entry })),
    );
    return { live, damage };
  });
  return { live: found.flatMap(({ live }) => live), damage: found.find(({ damage }) => damage)?.damage };
}

/** Another scope's orphaned command still counts as having run, so a revert there would not bring its app back. */
const isHeld = (entry: Entry): boolean =>
  !entry.orphan || (entry.kind === 'command' && hasDestroyCommand(entry.record));

export interface Awaited {
  readonly holder: LedgerLine;
  readonly entry: Entry;
}

/** For inherited teardowns: the entry that they wait for, if it is still in the ledger. */
export async function readAwaited(
  ports: Reader,
  scope: string,
  { record: command }: CommandEntry,
): Promise<Awaited | undefined> {
  const ledger = command.inherited ? (await readIntactLedger(ports, scope)).lines : [];
  return ledger
    .flatMap((holder) => holder.entries.map((entry) => ({ holder, entry })))
    .find(({ entry }) => entry.sequence === command.inherited?.heir);
}
