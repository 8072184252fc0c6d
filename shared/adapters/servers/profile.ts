import type { LockkeeperError, Problem } from '../../errors/error.ts';
import type { Meaning } from '../../http/classify.ts';
import type { ProviderError } from '../../http/provider-error.ts';
import type { OpCall } from '../../model/op/call.ts';

/**
 * How one server departs from the usual rules of HTTP APIs. Many servers are self-hosted, so every profile is asked about every request.
 * Each member recognizes its server by the fields, path or error that it is given, and otherwise returns nothing.
 */
export interface ServerProfile {
  /** Error responses whose status alone would mislead. They also apply to the built-in adapters. */
  readonly responses?: readonly {
    readonly statuses: readonly number[];
    readonly body: RegExp;
    readonly means: Meaning;
  }[];
  /** The scheme that replaces `Bearer` for tokens that match. A token may also be stored with the scheme in front. */
  readonly tokenScheme?: { readonly name: string; readonly tokens: RegExp };
  /** Top-level fields that are returned under a second name too, which wins if an update sends both. */
  readonly secondNames?: Readonly<Record<string, string>>;
  /** Whether a `rel="next"` link with these parameters leads to no further page. */
  endsList?(parameters: ReadonlyMap<string | undefined, string | undefined>): boolean;
  /** Whether even a PATCH of this object erases the fields that it leaves out. A delete by PATCH then sends them all, masked or not. */
  erasesOnPatch?(live: unknown): boolean;
  /** Whether the field may show an inherited value, which would become the object's own if it were sent back. */
  mayInherit?(live: unknown, pointer: string): boolean;
  /** Throws to refuse an update. It is not asked about a restore, which removes only what the undone update generated. */
  beforeUpdate?(update: ObjectUpdate): void;
  /** Throws to refuse an update or a restore. */
  beforeWrite?(update: ObjectUpdate): void;
  /** The body to send instead, if a value that was read means something else in a write. @param declared the line's own values. */
  writeForm?(body: unknown, live: unknown, declared: unknown): unknown;
  /** The body to send once more after this refusal. */
  retryForm?(error: ProviderError, body: unknown, live: unknown): unknown;
  /** The error to report instead. */
  explain?(error: ProviderError, request: FailedRequest): LockkeeperError | undefined;
  /** For a plan: what any update of this object loses. */
  updateWarning?(live: unknown, path: string): Problem | undefined;
  /** For a plan: what the line's change does to other objects, or needs of them. */
  planWarning?(object: PlannedObject, call: Reader): Promise<Problem | undefined>;
  /** Why an object does not work as before, although its fields are restored. */
  whyNotRestored?(object: FoundObject, call: Reader): Promise<string | undefined>;
  /** Throws PROVIDER_AUTH if the object may only be hidden from the credential. */
  confirmGone?(object: MissingObject, call: Reader): Promise<void>;
}

export type Reader = Pick<OpCall, 'http'>;

export interface ObjectUpdate {
  readonly live: unknown;
  /** What the line asks to send, in the shape of `live`. */
  readonly own: unknown;
}

/** Every failed write is explained as `write` first, and then as `create` or `update` if it is one. */
export type FailedRequest =
  | { readonly kind: 'write'; readonly body: unknown }
  | { readonly kind: 'update'; readonly path: string }
  | { readonly kind: 'create' | 'read-parent' };

interface FoundObject {
  /** The path that reads or lists it. May contain `{id}`. */
  readonly path: string;
  readonly id: string | undefined;
  readonly item: unknown;
}

interface PlannedObject extends FoundObject {
  /** Whether the line would change a top-level field that has this value. */
  changes(field: string, from: unknown): boolean;
}

export interface MissingObject {
  readonly baseUrl: string;
  /** Where it was not found. Undefined if the ledger does not say that it ever existed. */
  readonly path: string | undefined;
  /** The path that lists it, if the line has one. */
  readonly listPath?: string | undefined;
}
