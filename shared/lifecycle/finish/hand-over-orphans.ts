/** Ends an orphan whose object a declared entry now manages under another key, so that no prune deletes it. */

import { afterHandOver } from '../../engine/actions/owed-undos.ts';
import { replaceEntry } from '../../engine/apply/intents.ts';
import { readHold } from '../../engine/remove/release.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Successor, Successors } from '../../model/kinds/successor.ts';
import { successorsIn } from '../../model/kinds/successor.ts';
import type { ActionEntry } from '../../model/ledger/action-entry.ts';
import { undoRequestsOf } from '../../model/ledger/action-entry.ts';
import { type Entry, isOrphan, type LedgerLine } from '../../model/ledger/entry.ts';
import type { HeldLease } from '../../model/ledger/held-lease.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { orphaned } from '../../reporting/report/orphans.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { dropClaim } from '../../store/lease/claim.ts';

interface HandOver {
  readonly successors: readonly Successor[];
  /** What is left of the orphan. */
  readonly rest: Entry | undefined;
}

/** The successor is written first, so that a repeat after a crash finds the same pair. */
export async function handOverOrphans(
  ports: WorkerPorts,
  run: Run,
  lease: HeldLease,
  initial: readonly LedgerLine[],
): Promise<LedgerLine[]> {
  if (!initial.some(({ entries }) => entries.some(isOrphan))) return [...initial];
  const scope = runScope(run);
  const declared = successorsIn(ports.registry, initial);
  const lines = new Map(initial.map((line) => [line.line, line]));
  const contextOf = (line: string) => ({ ports, run, scope, lease, ledger: lines.get(line) as LedgerLine });
  const replace = async (line: string, entry: Entry, next: Entry | undefined): Promise<void> =>
    void lines.set(line, await replaceEntry(contextOf(line), entry, next));
  for (const { line, entries } of initial)
    for (const orphan of entries.filter(isOrphan)) {
      const { successors, rest } = orphan.kind === 'action' ? ofAction(declared, orphan) : ofResource(declared, orphan);
      if (successors.length === 0) continue;
      const hold = orphan.kind === 'action' ? undefined : await readHold(contextOf(line), orphan);
      // Other scopes know the object by the orphan's key.
      if (hold && (!hold.owns || hold.users.length > 0)) continue;
      for (const { line: to, entry } of successors)
        if (entry.createdBy === 'adopted') await replace(to, entry, asCreatedBy(orphan, entry));
      await replace(line, orphan, rest);
      if (hold?.claim) await dropClaim(ports, orphan, hold.claim);
    }
  return [...lines.values()];
}

/** An adopted orphan's original value and a once-only output are encrypted for its key, and would be lost. */
function ofResource(declared: Successors, orphan: Entry): HandOver {
  const isPlain = orphan.createdBy === 'lockkeeper' && !orphan.onceOutputs;
  const found = isPlain ? declared.certain(orphan) : undefined;
  return { successors: found && !found.entry.use ? [found] : [], rest: undefined };
}

function ofAction(declared: Successors, orphan: ActionEntry): HandOver {
  const action = orphan.record;
  const taken = undoRequestsOf(action).flatMap((undo) => {
    const successor = declared.certain(orphan, undo);
    return successor && !successor.entry.use ? [{ undo, successor }] : [];
  });
  const { at, run, outputs } = action;
  const owed = afterHandOver(
    action,
    taken.map(({ undo }) => undo),
  );
  const [rest] = orphaned({ ...orphan, record: { run, ...definedFields({ at, outputs }), ...owed } });
  return { successors: taken.map(({ successor }) => successor), rest };
}

/** It keeps the run that created the object, so that a rollback or undo of the adopting run does not delete it. */
function asCreatedBy({ run, fence }: Entry, { original: _original, ...entry }: Entry): Entry {
  return { ...entry, createdBy: 'lockkeeper', run, fence };
}
