import type { ActiveLine, Plan } from '../../model/config/plan.ts';
import { reachable } from '../../model/config/reachable.ts';
import { allOps, type OpRegistry } from '../../model/op/op.ts';

/**
 * Where a rehearsal looks for a line's database: in the accounts of the lines that it depends on, then in the plan's provider blocks.
 * Each is returned as a line without parameters, so that the policy can judge it like any other.
 */
export function copyAccountsOf(
  registry: OpRegistry,
  { lines, providers = {} }: { readonly lines: readonly ActiveLine[]; readonly providers?: Plan['providers'] },
  { id, needs }: Pick<ActiveLine, 'id' | 'needs'>,
): ActiveLine[] {
  const upstream = reachable(needs, (needed) => lines.find((line) => line.id === needed)?.needs);
  const ofLines = lines.filter((line) => upstream.has(line.id) && registry.find(line.adapter, line.op)?.copies);
  const ofPlan = allOps(registry).flatMap(({ adapter, name, copies, provider: schema }) => {
    const provider = providers[adapter];
    return copies && provider && schema.safeParse(provider).success ? { adapter, op: name, provider } : [];
  });
  const accounts = [...ofLines, ...ofPlan].map(({ adapter, op, provider }) => ({ adapter, op, provider }));
  const distinct = new Map(accounts.map((account) => [JSON.stringify(account), account]));
  return [...distinct.values()].map((account) => ({ ...account, id, params: {}, needs: [], secrets: [] }));
}
