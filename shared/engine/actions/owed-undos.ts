/** How an action's requests change the undo requests that its removal owes. */

import { type ActionUndos, isSameRequest, shownRequest, undoRequestsOf } from '../../model/ledger/action-entry.ts';
import type { StoredRequest } from '../../model/op/kinds.ts';
import { compareFingerprints, type Fingerprint } from '../../secrets/fingerprint.ts';
import { foreignText } from '../../text/quoted.ts';

export interface OwedUndos {
  readonly undos: ActionUndos;
  /** Undo requests that a removal would have sent before this change, and no longer sends. */
  readonly dropped: readonly StoredRequest[];
}

/** The requests share a ledger item with the line's other entries. */
const [maxRequests, maxBytes] = [50, 64 * 1024];

/**
 * Adds the undo of a request that ran, or may have.
 * @param key fingerprint of the request's idempotency key.
 * @param undo `unbuilt` if it lacks an output, and undefined if the request made nothing.
 */
export function afterRequest(
  before: ActionUndos,
  key: Fingerprint,
  undo: StoredRequest | 'unbuilt' | undefined,
): OwedUndos {
  const own = undo === 'unbuilt' ? undefined : undo;
  const unsent = unsentOf(before);
  // An undo that the provider refused is dropped, or a mistake in `undo` could never be corrected.
  const wanted = distinct([...(own ? [own] : []), ...unsent.slice(before.removal?.refused ? 1 : 0)]);
  const kept = withinLimits(wanted);
  const dropped = unsent.filter((request) => !kept.some((other) => isSameRequest(request, other)));
  const isRepeat = before.unbuilt !== undefined && compareFingerprints(before.unbuilt, key) === 'same';
  // Without an idempotency header, a repeated request makes a second object. Only a built undo shows whether there is one.
  const isOpen = before.unbuilt !== undefined && !(isRepeat && (undo === 'unbuilt' || own?.keyHeader !== undefined));
  const incomplete = before.incomplete || isOpen || dropped.length > 0;
  const undos = { ...stored(kept), ...(undo === 'unbuilt' && { unbuilt: key }), ...(incomplete && { incomplete }) };
  return { undos, dropped };
}

/** Replaces the undo of the last request after an edit that did not send a new one. */
export function afterEdit(before: ActionUndos, undo: StoredRequest | undefined): OwedUndos {
  const { undo: last, earlier = [], unbuilt, incomplete } = before;
  const older = unbuilt && last ? [last, ...earlier] : earlier;
  const wanted = undo ? distinct([undo, ...older]) : undoRequestsOf(before);
  const kept = withinLimits(wanted);
  const dropped = wanted.slice(kept.length);
  const flags = {
    ...(unbuilt && !undo && { unbuilt }),
    ...((incomplete || dropped.length > 0) && { incomplete: true as const }),
  };
  return { undos: { ...stored(kept), ...flags }, dropped };
}

/** A line that no longer has `undo` owes nothing. */
export const withoutUndo = (before: ActionUndos): OwedUndos => ({ undos: {}, dropped: unsentOf(before) });

/** What is still owed once another entry has taken over these requests. */
export function afterHandOver(
  { unbuilt, incomplete, ...before }: ActionUndos,
  taken: readonly StoredRequest[],
): ActionUndos {
  const kept = unsentOf(before).filter((request) => !taken.includes(request));
  return { ...stored(kept), ...(unbuilt && { unbuilt }), ...(incomplete && { incomplete }) };
}

export function droppedNote({ dropped }: OwedUndos): { readonly notes?: Readonly<Record<string, string>> } {
  if (dropped.length === 0) return {};
  const shown = dropped.map((request) => `\`${foreignText(shownRequest(request))}\``).join(', ');
  return { notes: { undo: `A removal no longer sends ${shown}. Undo by hand anything that still needs it.` } };
}

const unsentOf = (undos: ActionUndos): StoredRequest[] => undoRequestsOf(undos).slice(undos.removal?.sent ?? 0);

const distinct = (requests: readonly StoredRequest[]): StoredRequest[] =>
  requests.filter((request, at) => requests.findIndex((other) => isSameRequest(request, other)) === at);

function withinLimits(requests: readonly StoredRequest[]): readonly StoredRequest[] {
  const fits = requests.length <= maxRequests && Buffer.byteLength(JSON.stringify(requests)) <= maxBytes;
  return fits || requests.length === 1 ? requests : withinLimits(requests.slice(0, -1));
}

const stored = ([undo, ...earlier]: readonly StoredRequest[]): ActionUndos => ({
  ...(undo && { undo }),
  ...(earlier.length > 0 && { earlier }),
});
