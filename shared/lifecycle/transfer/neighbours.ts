/** Reads what stays in a removal's environment. Others have other secrets and roles, so the same command can mean something else there. */

import { isUnreadable, type Problem, problemOf } from '../../errors/error.ts';
import { ledgerLineOf } from '../../model/ledger/codec.ts';
import { hasDestroyCommand } from '../../model/ledger/command-entry.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Item } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { Holder } from '../../store/lease/claim.ts';
import { listHeads } from '../../store/ledger/head.ts';
import { inBatches } from '../../table/in-batches.ts';
import { ledgerPrefix, type ScopeAddress, scopeKey, scopePartition } from '../../table/keys.ts';

export interface LiveEntry extends Holder {
  readonly holder: LedgerLine;
  readonly entry: Entry;
}

export interface Neighbours {
  readonly live: readonly LiveEntry[];
  /** Why a ledger line that may hold a command cannot be read. */
  readonly damage: Problem | undefined;
}

/** @param selected the ledger lines, with only the entries to remove. */
export async function readNeighbours(
  { table, registry }: Ports,
  run: Run,
  selected: readonly LedgerLine[],
): Promise<Neighbours> {
  const own = runScope(run);
  const others = (await listHeads(table, run.repository.id)).flatMap(({ address, tombstone }) => {
    const at = address as ScopeAddress | undefined;
    return at?.environment === run.environment && !tombstone ? [scopeKey(at)] : [];
  });
  const removed = new Set(selected.flatMap(({ entries }) => entries.map(({ sequence }) => sequence)));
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
  const found = await inBatches([...new Set([own, ...others])], async (scope) =>
    (await table.query(scopePartition(scope), ledgerPrefix).catch(skip))
      .flatMap(decode)
      .flatMap((holder) =>
        holder.entries
          .filter(
            (one) =>
              !one.command?.inherited && (scope === own ? !one.orphan && !removed.has(one.sequence) : isHeld(one)),
          )
          .map((entry) => ({ scope, line: holder.line, holder, entry })),
      ),
  );
  return { live: found.flat(), damage };
}

/** Another scope's orphaned command still counts as having run, so a revert there would not bring its app back. */
const isHeld = (entry: Entry): boolean => !entry.orphan || hasDestroyCommand(entry);
