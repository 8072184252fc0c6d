/**
 * Before a removal starts, copies the teardowns that must wait to the ledger of the line that they wait for (P10). The
 * removal's own job then drops the originals.
 *
 *     leaver:  take both leases ─▶ find the heir again ─▶ copy ─▶ release the heir's ─▶ remove ─▶ release its own
 *
 * Of two scopes that leave together, the second therefore finds that the first is gone, and runs the teardowns of both.
 */

import { commandOf } from '../../engine/commands/entry.ts';
import { notRunNote } from '../../engine/commands/remaining-user.ts';
import { isSameTeardown } from '../../engine/commands/same-target.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { type Teardown, teardownsOf } from '../../model/ledger/teardown.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger, saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { releaseAndWake } from '../control/run-lease.ts';
import { takeBothLeases } from './between-plans.ts';
import { findHeirs, type Inheritance } from './find-heirs.ts';
import { ensureTargetLine, type Transfer } from './transfer-line.ts';

/**
 * Safe to repeat.
 * @returns what has passed, or undefined if a lease is held. The step is then repeated later.
 */
export async function passTeardowns(
  ports: Ports,
  run: Run,
  selected: readonly LedgerLine[],
): Promise<Inheritance[] | undefined> {
  const passed: Inheritance[] = [];
  const rest = (): LedgerLine[] => selected.filter(({ line }) => !passed.some(({ from }) => from.holder.line === line));
  let due = await findHeirs(ports, run, selected);
  while (due[0]) {
    const { scope } = due[0].heir;
    const transfers = await takeBothLeases(ports, run, scope);
    if (!transfers) return undefined;
    const found = await findHeirs(ports, run, rest());
    for (const one of found.filter(({ heir }) => heir.scope === scope)) {
      await copyToHeir(transfers.toOther, run, one);
      passed.push(one);
    }
    if (scope !== runScope(run)) await releaseAndWake(ports, run, scope);
    due = found.filter(({ heir }) => heir.scope !== scope);
  }
  return passed;
}

/** The copy is a line of its own, which is removed before the heir. A teardown that the heir has already is left out. */
async function copyToHeir(transfer: Transfer, run: Run, { from, heir }: Inheritance): Promise<void> {
  const { ports, to, guard } = transfer;
  const { entry, holder } = from;
  const ledger = await readLedger(ports.table, to.scope);
  const isOwn = to.scope === runScope(run);
  const held = ledger.flatMap((line): readonly Teardown[] => {
    const other = commandOf(line);
    return other && !(isOwn && other.orphan) ? teardownsOf(other.command) : [];
  });
  const teardowns = teardownsOf(entry.command).filter(
    (one) => !held.some((other) => isSameTeardown(ports, one, other)),
  );
  if (teardowns.length === 0) return;
  const mark = sha256(`${entry.sequence} ${heir.sequence}`).slice(0, 6);
  const origin = entry.command.inherited ?? { line: holder.line, scope: run.scope };
  const { adapter, op, writes, wrote } = holder;
  const line = await ensureTargetLine(transfer, {
    line: `${origin.line}-${mark}`,
    adapter,
    op,
    needs: [heir.line],
    ...definedFields({ writes, wrote, protected: holder.protected }),
  });
  const { orphan: _orphan, takenFrom: _takenFrom, ...kept } = entry;
  const { left: _left, ...command } = entry.command;
  // No line declares this key, so the entry is never taken for a moved one.
  const key = `command:inherited:${mark}`;
  const copy: Entry = {
    ...kept,
    key,
    id: key,
    label: entry.command.inherited ? entry.label : `${entry.label} (left by line ${origin.line} of ${origin.scope})`,
    command: {
      ...command,
      teardowns: [...teardownsOf(commandOf(line)?.command ?? {}), ...teardowns],
      inherited: { line: origin.line, scope: origin.scope, heir: heir.sequence },
    },
  };
  guard.beforeWrite(ports.timing.storeTimeout);
  await saveLedgerLine(ports, to.scope, to.lease, run.id, line, { entries: [copy] });
}

/** Tells each line whose teardowns pass to another what to report instead of running them. */
export const withPassedTeardowns = (lines: readonly PhaseLine[], passed: readonly Inheritance[]): PhaseLine[] =>
  lines.map((line) => {
    const one = passed.find(({ from }) => from.holder.line === line.spec.id);
    return one ? { ...line, spec: { ...line.spec, passed: notRunNote(one.from.entry, one.heir) } } : line;
  });
