import type { Effect } from '../approvals/effect.ts';
import type { Entry, LedgerLine } from '../ledger/entry.ts';
import type { LineResult } from '../run/items.ts';
import { undoKey } from './action.ts';
import type { Holding } from './intents.ts';
import { undoRequest } from './removal-effects.ts';
import { fingerprintOfStep, isAbout, readConfirmation } from './step.ts';
import { confirmCommand } from './ways-on.ts';

/** Empty if there was nothing to undo. */
export interface TakenBack {
  /** Display text for what was undone. */
  readonly undone?: string;
  readonly waitsFor?: NonNullable<LineResult['manual']>;
  /** The undo request was not approved and was not sent. */
  readonly moved?: true;
}

/** Undoes a manual step or one-time action that defines `undo`. A step waits for a user's confirmation; an action's undo request is sent at least once. */
export async function takeBack(
  holding: Holding & { readonly ledger: LedgerLine },
  entry: Entry,
  mayWrite: (effect: Effect) => boolean = () => true,
): Promise<TakenBack> {
  if (entry.manual?.undo !== undefined) return undoStep(holding, entry, entry.manual.title, entry.manual.undo);
  if (entry.action?.undo === undefined) return {};
  if (!mayWrite(undoRequest(holding.world, entry))) return { moved: true };
  const { op, call } = await holding.callOf(entry);
  await op.action?.sendUndo(entry.action.undo, call, undoKey(holding.scope, entry));
  return { undone: entry.label };
}

async function undoStep({ world, scope, run, ledger }: Holding, entry: Entry, title: string, instructions: string): Promise<TakenBack> {
  const todo = undoTodo(world, run, ledger.line, title, instructions);
  const word = await readConfirmation(world, scope, run.id, ledger.line);
  return word && isAbout(word, todo.shown) ? { undone: `${entry.label}, confirmed by ${word.by.name}` } : { waitsFor: todo };
}

/** The undo instructions to show before a manual step is removed. */
export function undoTodo(world: Holding['world'], run: Holding['run'], line: string, title: string, instructions: string): NonNullable<LineResult['manual']> {
  const shown = fingerprintOfStep(world, 'undo', title, instructions);
  return { title, action: 'undo', instructions, observable: false, confirm: confirmCommand(line, run), shown };
}
