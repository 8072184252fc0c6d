import { canonicalJson } from '../../json/canonical-json.ts';
import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { StoredRequest } from '../op/kinds.ts';
import type { Outputs } from '../op/resource.ts';
import type { RecordEntry } from './resource-entry.ts';

export type ActionEntry = RecordEntry<'action', ActionRecord>;

/** What a removal owes for the requests of an action. Up to 0.2.0 there was only `undo`. */
export interface ActionUndos {
  /** The newest undo request. */
  readonly undo?: StoredRequest;
  /** The different ones of earlier requests, newest first. */
  readonly earlier?: readonly StoredRequest[];
  /** Fingerprint of the last request's idempotency key, if its undo could not be built. A repeat with that key can still provide it. */
  readonly unbuilt?: Fingerprint;
  /** The undo of an earlier request was dropped, or could not be built. */
  readonly incomplete?: true;
  /** How many of the requests an unfinished removal has sent, and whether the provider refused the next one. */
  readonly removal?: { readonly sent: number; readonly refused?: true };
}

/** The ledger's record of a one-time action. */
export interface ActionRecord extends ActionUndos {
  /** When it last succeeded. */
  readonly at?: string;
  readonly run: string;
  readonly outputs?: Outputs;
}

/** In the order of sending. Includes those that an unfinished removal has sent, so that its approval still matches. */
export const undoRequestsOf = ({ undo, earlier = [] }: ActionUndos = {}): StoredRequest[] =>
  undo ? [undo, ...earlier] : [];

/** Whether a request may have made something that no recorded undo removes. */
export const lacksUndo = ({ unbuilt, incomplete }: ActionUndos = {}): boolean => (unbuilt ?? incomplete) !== undefined;

export const isSameRequest = (a: StoredRequest, b: StoredRequest): boolean => canonicalJson(a) === canonicalJson(b);

export const shownRequest = ({ method, path, body }: StoredRequest): string =>
  [method, path, body].filter(Boolean).join(' ').slice(0, 200);
