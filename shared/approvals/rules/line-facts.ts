import { entryEffect } from '../../engine/remove/removal-effects.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { LineFacts } from '../../model/approval/plan-facts.ts';
import type { RuleAction } from '../../model/config/rule.ts';
import { commandJobOf } from '../../model/kinds/command.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import type { OpRegistry } from '../../model/op/op.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { isLeftOut } from '../../model/run/on-failure.ts';
import { isRemoval } from '../../model/run/purpose/purpose.ts';
import { environmentsOf, type Run } from '../../model/run/run.ts';
import { factsOfForecast } from './schema-facts.ts';

export const opsOf = ({ adapter, op, recipe }: Pick<LineSpec, 'adapter' | 'op' | 'recipe'>): string[] => [
  `${adapter}.${op}`,
  ...(recipe ? [recipe.name] : []),
];

export const addressOfEntry = (entry: Entry): string => entryEffect(entry, 'no-op').address;

/** The facts that the run's line and the ledger give. They are enough for `deny` and `review` rules. */
export function lineFacts(run: Run, { spec, result }: RunLine, held: LedgerLine | undefined): LineFacts {
  const removed = isRemoval(run.kind) ? held : undefined;
  const unknown = (result?.changes ?? []).flatMap(({ key, unknown }) => (unknown ? [[key, unknown] as const] : []));
  return {
    environments: [...new Set(environmentsOf(run, removed ?? spec))],
    ops: opsOf(spec),
    ...(removed && {
      formerOps: Object.fromEntries(removed.entries.map((entry) => [addressOfEntry(entry), opsOf(entry)])),
    }),
    ...(unknown.length > 0 && { unknown: Object.fromEntries(unknown) }),
    ...definedFields({ unplanned: whyUnplanned(result), hookChanges: result?.hookChanges }),
    ...definedFields({ schema: factsOfForecast(commandJobOf(result)?.forecast) }),
  };
}

function whyUnplanned(result: LineResult | undefined): string | undefined {
  if (result && isLeftOut(result)) return 'it could not be planned';
  if (result?.status !== 'pending' || result.effects?.length) return undefined;
  return `it cannot be planned before ${result.waitingFor ?? 'another line'}`;
}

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
