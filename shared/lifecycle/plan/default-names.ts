/** A default name contains the scope. When a pull request takes over its branch's scope, the resources keep the names that they have. */

import { declarationOf, declaresKey, matchesPattern } from '../../engine/inspect/ownership/declaration.ts';
import type { PlanLocation } from '../../engine/plan-file/plan-lines.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { scopeName } from '../../plan/scope.ts';
import { contextOf, opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';

/** The line with the default name of its pull request's branch. Other defaults, such as a flag's context key, are read by the app and follow the scope. */
export function withBranchName(
  ports: Pick<Ports, 'registry'>,
  run: PlanLocation,
  line: ActiveLine,
): ActiveLine | undefined {
  if (line.defaultName !== 'name' || run.pullRequest === undefined || run.branch === run.repository.defaultBranch)
    return undefined;
  const { name: _default, ...given } = line.params;
  return {
    ...line,
    params: opOf(ports, line).defaults(given, { ...contextOf(run), scope: branchScopeOf(run), pullRequest: undefined }),
  };
}

export const branchScopeOf = ({ branch, repository }: PlanLocation): string =>
  scopeName({ pullRequest: undefined, branch, defaultBranch: repository.defaultBranch });

/**
 * Gives a line its branch's default name if the scope, or the branch's scope before the transfer, has that resource and none with the new name.
 * @param known the scope's ledger, if the caller has read it.
 */
export async function keepDefaultNames(
  ports: Pick<Ports, 'registry' | 'table'>,
  run: Run,
  lines: readonly ActiveLine[],
  known: readonly LedgerLine[] | undefined,
): Promise<readonly ActiveLine[]> {
  if (run.pullRequest === undefined || !lines.some(({ defaultName }) => defaultName)) return lines;
  const holds = (ledger: readonly LedgerLine[], line: ActiveLine): boolean => {
    const declaration = declarationOf(ports, contextOf(run), line);
    return ledger.some(({ entries }) =>
      entries.some((entry) => declaresKey(declaration, entry) || matchesPattern(declaration, entry)),
    );
  };
  const own = known ?? (await readLedger(ports.table, runScope(run)));
  const open = new Set(lines.filter((line) => line.defaultName && !holds(own, line)));
  if (open.size === 0) return lines;
  const earlier = [...own, ...(await readLedger(ports.table, runScope({ ...run, scope: branchScopeOf(run) })))];
  if (!earlier.some(({ entries }) => entries.length > 0)) return lines;
  return lines.map((line) => {
    const named = open.has(line) ? withBranchName(ports, run, line) : undefined;
    return named && holds(earlier, named) ? named : line;
  });
}
