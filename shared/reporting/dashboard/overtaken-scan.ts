/** A row takes nothing from a scan that began before its last read. If that read was a run's, the scan's findings would be lost. */

import { isScan } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { isOlder, type Row } from '../../store/dashboard/row.ts';
import { readRowsOfPlan, updateRow } from '../../store/dashboard/row-store.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import type { Findings, LineFinding } from '../../store/scans/findings.ts';
import { rowAddressOf } from './record-run.ts';
import { rescanRow } from './rescan-after-run.ts';

/** Marks such rows as not scanned, and scans again. The run may have reverted the drift, so the findings cannot simply be added. Idempotent. */
export async function rescanIfOvertaken(
  ports: BasePorts & Pick<Ports, 'codeHost'>,
  run: Run,
  { asOf, lines }: Findings,
): Promise<void> {
  const drifted = lines.filter(({ looked, resources }) => looked === 'yes' && resources.some((one) => one.drifted));
  if (!run.scan.onDashboard || drifted.length === 0) return;
  const at = rowAddressOf(run);
  for (const row of await readRowsOfPlan(ports.table, at)) {
    const { line, lastRead } = row;
    if (!lastRead || !isOlder(asOf, lastRead.asOf) || !drifted.some((one) => lacksDriftOf(row, one))) continue;
    const reader = await readIntactRun(ports.table, lastRead.run);
    if (!reader || isScan(reader.kind)) continue;
    await updateRow(ports, line === undefined ? at : { ...at, line }, (before) =>
      before.lastRead?.run === lastRead.run ? { ...before, unsure: true } : undefined,
    );
    await rescanRow(ports, run);
  }
}

function lacksDriftOf({ line, drift, pending }: Row, { id, stack, resources }: LineFinding): boolean {
  if (line !== (stack && id)) return false;
  const isListed = (label: string): boolean =>
    (drift?.resources ?? []).some((one) => one.line === id && one.label === label) ||
    (pending?.changes ?? []).some((one) => one.line === id && one.change.label === label && one.drifted);
  return resources.some(({ drifted, label }) => drifted && !isListed(label));
}
