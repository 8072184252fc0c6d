import { isUnreadable, problemOf } from '../../errors/error.ts';
import { jsonEquals } from '../../json/json-value.ts';
import { type Needs, needsAfterApply, needsAfterRemoval } from '../../model/kinds/former-needs.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { HeldLease } from '../../model/ledger/held-lease.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { isOutsideSelection } from '../../model/run/purpose/selection.ts';
import type { Run } from '../../model/run/run.ts';
import { runAddress, runScope } from '../../model/run/run-scope.ts';
import { isFullyApplied } from '../../reporting/report/unfinished-users.ts';
import type { Ports } from '../../runtime/ports.ts';
import { saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { readLatestReceipt } from '../../store/receipts/chain.ts';
import { inBatches } from '../../table/in-batches.ts';
import { scopePath } from '../../table/keys.ts';

/** Brings the ledger's dependencies up to date with what an apply has done. Returns the ledger. */
export async function settleNeeds(
  ports: Ports,
  run: Run,
  lease: HeldLease,
  ledger: readonly LedgerLine[],
  lines: readonly RunLine[],
): Promise<LedgerLine[]> {
  const planned = new Map(lines.flatMap(({ spec, phase }) => (phase === 'planning' ? [] : [[spec.id, spec.needs]])));
  const isDeclared = (id: string): boolean => planned.has(id) || isOutsideSelection(run.settings.coverage, id);
  const applied = new Set(lines.filter(isFullyApplied).map(({ spec }) => spec.id));
  const isBehind = ledger.some(({ line, entries }) => entries.length > 0 && !applied.has(line));
  const before = isBehind ? await readRecordedLedger(ports, run) : [];
  return saveNeeds(ports, run, lease, ledger, needsAfterApply(ledger, { planned, isDeclared, applied, before }));
}

/** If A depends on B and B on C, and a removal has emptied B, records that A depends on C. Returns the ledger. */
export function bridgeNeeds(
  ports: Ports,
  run: Run,
  lease: HeldLease,
  ledger: readonly LedgerLine[],
): Promise<LedgerLine[]> {
  return saveNeeds(ports, run, lease, ledger, needsAfterRemoval(ledger));
}

function saveNeeds(
  ports: Ports,
  run: Run,
  lease: HeldLease,
  ledger: readonly LedgerLine[],
  settled: Needs,
): Promise<LedgerLine[]> {
  return inBatches(ledger, async (line) => {
    const needs = settled.get(line.line) ?? line.needs;
    return jsonEquals(needs, line.needs) ? line : saveLedgerLine(ports, runScope(run), lease, run.id, line, { needs });
  });
}

/** A damaged receipt must not keep the run from writing a new one. */
async function readRecordedLedger({ objects }: Ports, run: Run): Promise<readonly LedgerLine[]> {
  try {
    return (await readLatestReceipt(objects, scopePath(runAddress(run))))?.ledger ?? [];
  } catch (error) {
    if (isUnreadable(problemOf(error).code)) return [];
    throw error;
  }
}
