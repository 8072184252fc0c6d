import type { Effect } from '../../model/approval/effect.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { asKind } from '../../model/op/line-kind.ts';
import type { LineResult } from '../../model/run/run-line.ts';
import { confirmCommand } from '../../model/run/suggested-commands.ts';
import { undoIdempotencyKey } from '../apply/action.ts';
import type { LedgerContext } from '../apply/intents.ts';
import { confirmsText, fingerprintOfStep, readConfirmation } from '../apply/manual-step.ts';
import { undoRequestEffect } from './removal-effects.ts';

/** Empty if there was nothing to undo. */
export interface OneTimeUndoResult {
  /** Display text for what was undone. */
  readonly undone?: string;
  readonly waitsFor?: NonNullable<LineResult['manual']>;
  /** The undo request was not approved and was not sent. */
  readonly planStale?: true;
}

/** Undoes a manual step or one-time action that defines `undo`. A step waits for a user's confirmation; an action's undo request is sent at least once. */
export async function undoOneTime(
  context: LedgerContext & { readonly ledger: LedgerLine },
  entry: Entry,
  mayWrite: (effect: Effect) => boolean = () => true,
): Promise<OneTimeUndoResult> {
  if (entry.manual?.undo !== undefined) return undoStep(context, entry, entry.manual.title, entry.manual.undo);
  if (entry.action?.undo === undefined) return {};
  if (!mayWrite(undoRequestEffect(context.ports, entry))) return { planStale: true };
  const { op, call } = await context.callOf(entry);
  await asKind('action', op).action.sendUndo(entry.action.undo, call, undoIdempotencyKey(context.scope, entry));
  return { undone: entry.label };
}

async function undoStep(
  { ports, scope, run, ledger }: LedgerContext,
  entry: Entry,
  title: string,
  instructions: string,
): Promise<OneTimeUndoResult> {
  const todo = undoTodo(ports, run, ledger.line, title, instructions);
  const confirmation = await readConfirmation(ports, scope, run.id, ledger.line);
  return confirmation && confirmsText(confirmation, todo.shown)
    ? { undone: `${entry.label}, confirmed by ${confirmation.by.name}` }
    : { waitsFor: todo };
}

/** The undo instructions to show before a manual step is removed. */
export function undoTodo(
  ports: LedgerContext['ports'],
  run: LedgerContext['run'],
  line: string,
  title: string,
  instructions: string,
): NonNullable<LineResult['manual']> {
  const shown = fingerprintOfStep(ports, 'undo', title, instructions);
  return { title, action: 'undo', instructions, observable: false, confirm: confirmCommand(line, run), shown };
}
