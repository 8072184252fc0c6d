import type { RuleAction } from '../../model/config/rule.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import type { OpRegistry } from '../../model/op/op.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';

/**
 * What a new line will do, told from the ledger alone, for a line that cannot be planned before the merge. Undefined for a stack, whose
 * state may exist, and if the line could be a renamed one.
 * @param ids the lines of the plan.
 */
export function firstAction(
  registry: OpRegistry,
  line: Pick<LineSpec, 'id' | 'adapter' | 'op'>,
  ids: ReadonlySet<string>,
  ledger: readonly LedgerLine[],
): RuleAction | undefined {
  const op = registry.find(line.adapter, line.op);
  const mayExist = ledger.some(
    (held) =>
      (held.line === line.id || !ids.has(held.line)) &&
      held.entries.some((entry) => entry.adapter === line.adapter && entry.op === line.op),
  );
  return op && !mayExist ? lineTraitsOf(op).firstAction : undefined;
}
