/** Removes an action by sending its undo requests. */

import { failedRequest } from '../../errors/details.ts';
import { isRetryableError, LockkeeperError } from '../../errors/error.ts';
import type { Effect } from '../../model/approval/effect.ts';
import type { ActionEntry, ActionRecord } from '../../model/ledger/action-entry.ts';
import { lacksUndo, shownRequest, undoRequestsOf } from '../../model/ledger/action-entry.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { asKind } from '../../model/op/line-kind.ts';
import { hashOfValue } from '../../model/op/value.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { type LedgerContext, replaceEntry } from '../apply/intents.ts';
import { addedField, changeOfEntry, type EntryRemoval, type LedgerReadContext } from '../remove/removal.ts';
import { entryEffect } from '../remove/removal-effects.ts';
import type { OneTimeUndoResult, UndoContext } from '../remove/undo-line.ts';
import { undoIdempotencyKey } from './action.ts';

/** An approval covers only these exact undo requests. A single one has the fingerprint that 0.2.0 gave it. */
function undoRequestEffect({ keys }: Pick<WorkerPorts, 'keys'>, entry: ActionEntry): Effect {
  const requests = entry.record.earlier ? undoRequestsOf(entry.record) : (entry.record.undo ?? null);
  return { ...entryEffect(entry, 'run'), after: fingerprint(keys.fingerprint, hashOfValue(JSON.stringify(requests))) };
}

export function previewActionRemoval({ ports }: LedgerReadContext, entry: ActionEntry): EntryRemoval {
  const { undo, earlier, removal } = entry.record;
  if (undo === undefined) return {};
  const unsent = earlier ? undoRequestsOf(entry.record).slice(removal?.sent ?? 0) : [];
  const fields = unsent.map((request, at) => addedField(`undo ${at + 1}`, shownRequest(request)));
  return { effect: undoRequestEffect(ports, entry), change: { ...changeOfEntry(entry, 'delete'), fields } };
}

/** Sends each undo request at least once. */
export async function undoAction(context: UndoContext, entry: ActionEntry): Promise<OneTimeUndoResult> {
  const kept = lacksUndo(entry.record)
    ? { kept: `${entry.label} (no \`undo\` is recorded for one of its requests: check for anything that it left)` }
    : {};
  if (entry.record.undo === undefined) return kept;
  if (!context.mayWrite(undoRequestEffect(context.ports, entry))) return { planStale: true };
  return { ...kept, ...(await sendUndos(context, entry)) };
}

/** Saves its progress between requests. Once one is sent, the entry loses its trigger, so that a later apply sends the action again. */
async function sendUndos(context: LedgerContext, entry: ActionEntry): Promise<OneTimeUndoResult> {
  const { record: action } = entry;
  const { op, call } = await context.callOf(entry);
  const { fingerprint: _trigger, ...withoutTrigger } = entry;
  const requests = undoRequestsOf(action);
  let { ledger } = context;
  let isNotFound = false;
  const save = (removal: NonNullable<ActionRecord['removal']>): Promise<LedgerLine> =>
    replaceEntry({ ...context, ledger }, entry, {
      ...(removal.sent > 0 ? withoutTrigger : entry),
      record: { ...action, removal },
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
