/** Reads what stays in a removal's environment. Others have other secrets and roles, so the same command can mean something else there. */

import { isUnreadable, type Problem, problemOf } from '../../errors/error.ts';
import { ledgerLineOf } from '../../model/ledger/codec.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { scopeOwner } from '../../plan/scope.ts';
import type { Item } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { Holder } from '../../store/lease/claim.ts';
import { listHeads } from '../../store/ledger/head.ts';
import { inBatches } from '../../table/in-batches.ts';
import { ledgerPrefix, type ScopeAddress, scopeAddress, scopeKey, scopePartition } from '../../table/keys.ts';
import { shellQuote } from '../../text/shell-quote.ts';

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
  const skip = (error: unknown, scope: string, item?: Item): [] => {
    const problem = problemOf(error);
    if (!isUnreadable(problem.code)) throw error;
    const op = item && registry.find(String(item['adapter']), String(item['op']));
    if (!op || op.command) damage ??= scope === own ? problem : withScopeInHint(problem, scopeAddress(scope), run);
    return [];
  };
  const decode = (scope: string, item: Item): LedgerLine[] => {
    try {
      return [ledgerLineOf(item)];
    } catch (error) {
      return skip(error, scope, item);
    }
  };
  const found = await inBatches([...new Set([own, ...others])], async (scope) =>
    (await table.query(scopePartition(scope), ledgerPrefix).catch((error) => skip(error, scope)))
      .flatMap((item) => decode(scope, item))
      .flatMap((holder) =>
        holder.entries
          .filter((one) => !one.orphan && !one.command?.inherited && !(scope === own && removed.has(one.sequence)))
          .map((entry) => ({ scope, line: holder.line, holder, entry })),
      ),
  );
  return { live: found.flat(), damage };
}

/** A command that names no scope would get the flags of the run's own. */
function withScopeInHint(problem: Problem, { scope, plan }: ScopeAddress, run: Run): Problem {
  const found = scopeOwner(scope);
  const owner = typeof found === 'object' ? found : { branch: run.repository.defaultBranch };
  const flags = [
    ...(run.environment === 'preview' ? [] : ['--env', run.environment]),
    ...('branch' in owner ? ['--branch', owner.branch] : ['--pr', String(owner.pullRequest)]),
    ...(plan === run.plan.name ? [] : ['--plan', plan]),
  ];
  const command = 'lockkeeper recover';
  const hint = problem.hint?.replace(`\`${command}\``, () => `\`${[command, ...flags.map(shellQuote)].join(' ')}\``);
  return hint === undefined ? problem : { ...problem, hint };
}
