/** Removes a manual step. One that has an `undo` waits until a user confirms that. */

import { commandOf } from '../../advice/command.ts';
import type { ManualEntry } from '../../model/ledger/manual-entry.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import { type LedgerContext, replaceEntry } from '../apply/intents.ts';
import type { EntryRemoval, LedgerReadContext } from '../remove/removal.ts';
import { entryEffect } from '../remove/removal-effects.ts';
import type { OneTimeUndoResult } from '../remove/undo-line.ts';
import { confirmStep, confirmsText, fingerprintOfStep, readConfirmation, withOtherShown } from './manual-step.ts';

export function previewStepRemoval({ ports, run, ledger }: LedgerReadContext, entry: ManualEntry): EntryRemoval {
  const { title, undo } = entry.record;
  if (undo === undefined) return {};
  const manual = undoTodo(ports, run, ledger.line, title, undo);
  return { effect: { ...entryEffect(entry, 'todo'), after: manual.shown }, manual };
}

export async function undoManualStep(context: LedgerContext, entry: ManualEntry): Promise<OneTimeUndoResult> {
  const { title, undo: instructions } = entry.record;
  if (instructions === undefined) return {};
  const { ports, scope, run, ledger } = context;
  const todo = undoTodo(ports, run, ledger.line, title, instructions);
  const confirmation = await readConfirmation(ports, scope, run.id, ledger.line);
  if (confirmation && confirmsText(confirmation, todo.shown))
    return { undone: `${entry.label}, confirmed by ${confirmation.by.name}` };
  const shown = withOtherShown(entry);
  return { waitsFor: todo, ...(shown !== entry && { ledger: await replaceEntry(context, entry, shown) }) };
}

/** The undo instructions to show before a manual step is removed. */
function undoTodo(
  ports: LedgerContext['ports'],
  run: LedgerContext['run'],
  line: string,
  title: string,
  instructions: string,
): NonNullable<LineResult['manual']> {
  const shown = fingerprintOfStep(ports, 'undo', title, instructions);
  return { title, action: 'undo', instructions, observable: false, confirm: commandOf(confirmStep(line, run)), shown };
}
