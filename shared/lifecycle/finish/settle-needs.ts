import { jsonEquals } from '../../json/json-value.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { needsAfterApply } from '../../model/ledger/former-needs.ts';
import type { HeldLease } from '../../model/ledger/held-lease.ts';
import type { Run } from '../../model/run/run.ts';
import type { RunLine } from '../../model/run/run-line.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { isOutsideSelection } from '../../model/run/selection.ts';
import { isFullyApplied } from '../../reporting/report/unfinished-users.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { inBatches } from '../../table/in-batches.ts';

/** Drops the former dependencies of the lines that were applied without them. Returns the ledger. */
export function settleNeeds(
  ports: BasePorts,
  run: Run,
  lease: HeldLease,
  ledger: readonly LedgerLine[],
  lines: readonly RunLine[],
): Promise<LedgerLine[]> {
  const specs = lines.flatMap(({ spec, phase }) => (phase === 'planning' ? [] : [spec]));
  const planned = new Set(specs.map(({ id }) => id));
  const isDeclared = (id: string): boolean => planned.has(id) || isOutsideSelection(run.settings.coverage, id);
  const applied = new Set(lines.filter(isFullyApplied).map(({ spec }) => spec.id));
  const settled = needsAfterApply(ledger, specs, isDeclared, applied);
  return inBatches(ledger, async (line) => {
    const needs = settled.get(line.line) ?? line.needs;
    return jsonEquals(needs, line.needs) ? line : saveLedgerLine(ports, runScope(run), lease, run.id, line, { needs });
  });
}
