import { entryEffect } from '../../engine/remove/removal-effects.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { LineFacts } from '../../model/approval/plan-facts.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { isLeftOut } from '../../model/run/on-failure.ts';
import { isRemoval } from '../../model/run/purpose/run-kind.ts';
import type { Run } from '../../model/run/run.ts';
import { environmentsOf } from '../../model/run/run-scope.ts';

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
  };
}

function whyUnplanned(result: LineResult | undefined): string | undefined {
  if (result && isLeftOut(result)) return 'it could not be planned';
  if (result?.status !== 'pending' || result.effects?.length) return undefined;
  return `it cannot be planned before ${result.waitingFor ?? 'another line'}`;
}
