/**
 * Before a removal starts, copies the teardowns that must wait to the ledger of the line that they wait for (P10). The
 * removal's own job then drops the originals.
 *
 *     removed:  take both leases ─▶ find the heir again ─▶ copy ─▶ release the heir's ─▶ remove ─▶ release its own
 *
 * Of two scopes that leave together, the second therefore finds that the first is gone, and runs the teardowns of both.
 */

import { isSameTeardown } from '../../../engine/commands/records/opened-teardown.ts';
import { notRunNote } from '../../../engine/commands/teardown/remaining-user.ts';
import { recreateStep } from '../../../engine/inspect/values/recreate-advice.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { sha256 } from '../../../json/sha256.ts';
import { reachable } from '../../../model/config/reachable.ts';
import { commandEntryIn } from '../../../model/kinds/command.ts';
import type { CommandEntry, Teardown } from '../../../model/ledger/command-entry.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import { teardownsOf } from '../../../model/ledger/teardown.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import { type Run, runScope } from '../../../model/run/run.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger, saveLedgerLine } from '../../../store/ledger/ledger-line.ts';
import type { PhaseLine } from '../../../store/runs/phase.ts';
import { listed } from '../../../text/quoted.ts';
import { releaseAndWake } from '../../control/run-lease.ts';
import { takeBothLeases } from '../../transfer/between-plans.ts';
import { ensureTargetLine, type Transfer } from '../../transfer/transfer-line.ts';
import { type Fate, findHeirs, type Inheritance } from './find-heirs.ts';

/**
 * Safe to repeat.
 * @returns what becomes of each line's teardowns, or undefined if a lease is held. The step is then repeated later.
 */
export async function passTeardowns(
  ports: Ports,
  run: Run,
  selected: readonly LedgerLine[],
): Promise<Fate[] | undefined> {
  const passed = new Map<string, Inheritance>();
  const findRest = async (): Promise<Fate[]> =>
    (await findHeirs(ports, run, selected)).filter(({ from }) => !passed.has(from.holder.line));
  let rest = await findRest();
  for (let due = rest.find(isPassed); due; due = rest.find(isPassed)) {
    const { scope } = due.heir;
    const transfers = await takeBothLeases(ports, run, scope);
    if (!transfers) return undefined;
    const found = await findRest();
    const together = found.filter(isPassed).filter(({ heir }) => heir.scope === scope);
    for (const inheritance of together) {
      await copyToHeir(transfers.toOther, run, inheritance, neededCopies(inheritance, together, selected));
      passed.set(inheritance.from.holder.line, inheritance);
    }
    if (scope !== runScope(run)) await releaseAndWake(ports, run, scope);
    rest = found.filter(({ from }) => !passed.has(from.holder.line));
  }
  return [...passed.values(), ...rest];
}

const isPassed = (fate: Fate): fate is Inheritance => fate.is === 'passed';

const markOf = ({ from, heir }: Inheritance): string => sha256(`${from.entry.sequence} ${heir.sequence}`).slice(0, 6);

const copyIdOf = (inheritance: Inheritance): string =>
  `${inheritance.from.entry.record.inherited?.line ?? inheritance.from.holder.line}-${markOf(inheritance)}`;

/** When several `destroy` commands move to another scope, their copies there depend on each other as the originals did. */
function neededCopies(
  inheritance: Inheritance,
  together: readonly Inheritance[],
  ledger: readonly LedgerLine[],
): string[] {
  const needed = reachable(inheritance.from.holder.needs, (id) => ledger.find(({ line }) => line === id)?.needs);
  return together.filter((other) => other !== inheritance && needed.has(other.from.holder.line)).map(copyIdOf);
}

/** The copy is a line of its own, which is removed before the heir. A teardown that the heir has already is left out. */
async function copyToHeir(transfer: Transfer, run: Run, passed: Inheritance, needs: readonly string[]): Promise<void> {
  const { from, heir } = passed;
  const { ports, to, guard } = transfer;
  const { entry, holder } = from;
  const ledger = await readLedger(ports.table, to.scope);
  const isOwn = to.scope === runScope(run);
  const held = ledger.flatMap((line): readonly Teardown[] => {
    const other = commandEntryIn(line);
    const isLeaving = isOwn && (other?.orphan || line.line === holder.line);
    return other && !isLeaving ? teardownsOf(other.record) : [];
  });
  const teardowns = teardownsOf(entry.record).filter(
    (teardown) => !held.some((other) => isSameTeardown(ports, teardown, other)),
  );
  if (teardowns.length === 0) return;
  const origin = entry.record.inherited ?? { line: holder.line, scope: run.scope };
  const { adapter, op, writes, wrote } = holder;
  const line = await ensureTargetLine(transfer, {
    line: copyIdOf(passed),
    adapter,
    op,
    needs: [heir.line, ...needs],
    ...definedFields({ writes, wrote, protected: holder.protected }),
  });
  const { orphan: _orphan, takenFrom: _takenFrom, ...kept } = entry;
  // No line declares this key, so the entry is never taken for a moved one.
  const key = `command:inherited:${markOf(passed)}`;
  const copy: CommandEntry = {
    ...kept,
    ...(ledger.some(({ entries }) =>
      entries.some((candidate) => candidate.sequence === heir.sequence && candidate.orphan),
    ) && {
      orphan: true,
    }),
    key,
    id: key,
    label: entry.record.inherited ? entry.label : `${entry.label} (left by line ${origin.line} of ${origin.scope})`,
    record: {
      ...entry.record,
      teardowns: [...teardownsOf(commandEntryIn(line)?.record ?? {}), ...teardowns],
      inherited: { line: origin.line, scope: origin.scope, heir: heir.sequence },
    },
  };
  guard.beforeWrite(ports.timing.storeTimeout);
  await saveLedgerLine(ports, to.scope, to.lease, run.id, line, { entries: [copy] });
}

/** Tells each line what becomes of its teardowns. */
export const withPassedTeardowns = (run: Run, lines: readonly PhaseLine[], fates: readonly Fate[]): PhaseLine[] =>
  lines.map((line) => {
    const fate = fates.find(({ from }) => from.holder.line === line.spec.id);
    return fate ? { ...line, spec: { ...line.spec, ...specFor(run, line.spec, fate) } } : line;
  });

function specFor(run: Run, spec: LineSpec, fate: Fate): Pick<LineSpec, 'passed' | 'refusal' | 'warnings'> {
  const { entry } = fate.from;
  switch (fate.is) {
    case 'passed':
      return { passed: notRunNote(entry, fate.heir) };
    case 'dropped':
      return { passed: notRunNote(entry, { why: fate.why, mayInherit: false }) };
    case 'refused': {
      const message = `The \`destroy\` command was not run, because a line that may need its target cannot be read. ${fate.problem.message}`;
      return { refusal: spec.refusal ?? { ...fate.problem, message } };
    }
    case 'run': {
      if (fate.similar.length === 0) return {};
      const message = `Line ${spec.id} is similar to ${listed(fate.similar, 'and')}.`;
      const when = 'If its `destroy` command removes something that is still needed';
      const next = [{ ...recreateStep(fate.similar, run), when }];
      return { warnings: [...(spec.warnings ?? []), { code: 'TOOL_WARNING', message, next }] };
    }
  }
}
