import { commandOf } from '../../advice/command.ts';
import { failedRequest } from '../../errors/details.ts';
import { isRetryableError, LockkeeperError } from '../../errors/error.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { type ActionEntry, lacksUndo, undoRequestsOf } from '../../model/ledger/action-entry.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { asKind } from '../../model/op/line-kind.ts';
import type { LineResult } from '../../model/run/run-line.ts';
import { undoIdempotencyKey } from '../apply/action.ts';
import { type LedgerContext, replaceEntry } from '../apply/intents.ts';
import { confirmStep, confirmsText, fingerprintOfStep, readConfirmation } from '../apply/manual-step.ts';
import { withOtherShown } from '../apply/one-time-entry.ts';
import { undoRequestEffect } from './removal-effects.ts';

/** Empty if there was nothing to undo. */
export interface OneTimeUndoResult {
  /** Display text for what was undone. */
  readonly undone?: string;
  readonly waitsFor?: NonNullable<LineResult['manual']>;
  /** The undo request was not approved and was not sent. */
  readonly planStale?: true;
  /** Display text for what may remain. */
  readonly kept?: string;
  /** An undo request found nothing to undo. */
  readonly isNotFound?: boolean;
  /** The provider refused an undo request. */
  readonly error?: LockkeeperError;
  /** The line after its progress was saved. */
  readonly ledger?: LedgerLine;
}

/** Undoes a manual step or one-time action that defines `undo`. A step waits for a user's confirmation; each undo request of an action is sent at least once. */
export async function undoOneTime(
  context: LedgerContext & { readonly ledger: LedgerLine },
  entry: Entry,
  mayWrite: (effect: Effect) => boolean,
): Promise<OneTimeUndoResult> {
  if (entry.manual?.undo !== undefined) return undoStep(context, entry, entry.manual.title, entry.manual.undo);
  const kept = lacksUndo(entry.action)
    ? { kept: `${entry.label} (no \`undo\` is recorded for one of its requests: check for anything that it left)` }
    : {};
  if (entry.action?.undo === undefined) return kept;
  if (!mayWrite(undoRequestEffect(context.ports, entry))) return { planStale: true };
  return { ...kept, ...(await sendUndos(context, entry, entry.action)) };
}

/** Saves its progress between requests. Once one is sent, the entry loses its trigger, so that a later apply sends the action again. */
async function sendUndos(context: LedgerContext, entry: Entry, action: ActionEntry): Promise<OneTimeUndoResult> {
  const { op, call } = await context.callOf(entry);
  const { fingerprint: _trigger, ...withoutTrigger } = entry;
  const requests = undoRequestsOf(action);
  let { ledger } = context;
  let isNotFound = false;
  const save = (removal: NonNullable<ActionEntry['removal']>): Promise<LedgerLine> =>
    replaceEntry({ ...context, ledger }, entry, {
      ...(removal.sent > 0 ? withoutTrigger : entry),
      action: { ...action, removal },
    });
  for (const [at, request] of [...requests.entries()].slice(action.removal?.sent ?? 0)) {
    try {
      const key = undoIdempotencyKey(context.scope, entry, request);
      if ((await asKind('action', op).action.sendUndo(request, call, key)) === 'not-found') isNotFound = true;
    } catch (error) {
      if (!(error instanceof LockkeeperError) || isRetryableError(error)) throw error;
      // A bad credential says nothing about the request.
      const isRefused = ![401, 403].includes(failedRequest(error).status ?? 0);
      return { error, ledger: isRefused ? await save({ sent: at, refused: true }) : ledger };
    }
    if (at + 1 < requests.length) ledger = await save({ sent: at + 1 });
  }
  return { undone: entry.label, ledger, isNotFound };
}

async function undoStep(
  context: LedgerContext,
  entry: Entry,
  title: string,
  instructions: string,
): Promise<OneTimeUndoResult> {
  const { ports, scope, run, ledger } = context;
  const todo = undoTodo(ports, run, ledger.line, title, instructions);
  const confirmation = await readConfirmation(ports, scope, run.id, ledger.line);
  if (confirmation && confirmsText(confirmation, todo.shown))
    return { undone: `${entry.label}, confirmed by ${confirmation.by.name}` };
  const shown = withOtherShown(entry);
  return { waitsFor: todo, ...(shown !== entry && { ledger: await replaceEntry(context, entry, shown) }) };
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
  return { title, action: 'undo', instructions, observable: false, confirm: commandOf(confirmStep(line, run)), shown };
}
