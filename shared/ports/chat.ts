/** A chat message: blocks for display, and fallback text for notifications and screen readers. */
export interface ChatMessage {
  /** In Slack markup, with untrusted text already escaped. */
  readonly text: string;
  /** Block Kit blocks. If absent, only the text is shown. */
  readonly blocks?: readonly ChatBlock[];
}

/** A Block Kit block. `block_id` is used to find the message again. */
export type ChatBlock = { readonly type: string; readonly block_id?: string } & Readonly<Record<string, unknown>>;

/** Identifies a posted message. */
export interface ChatMessageRef {
  readonly channel: string;
  /** Slack's timestamp, which is the message's id within its channel. */
  readonly ts: string;
}

/**
 * Slack. The table is the source of truth, so a lost or late message never changes a decision.
 * @throws LockkeeperError with a PROVIDER_* code (PROVIDER_AGAIN with `details.at`), or SECRET_UNRESOLVED if Slack is not configured.
 */
export interface Chat {
  /** The workspace the credential belongs to. */
  team(): Promise<string>;
  /** Posts a message, optionally in a thread. Not safe to retry: the message may have been posted even if this throws. */
  post(channel: string, message: ChatMessage, thread?: string): Promise<ChatMessageRef>;
  /** Replaces the content of one of our messages. Safe to retry. */
  update(place: ChatMessageRef, message: ChatMessage): Promise<void>;
  /** Shows a temporary message to one member of the channel. */
  postEphemeral(channel: string, user: string, text: string): Promise<void>;
  /** Finds our message with the given block id in a channel or thread, within a time range. */
  find(channel: string, blockId: string, within: TimeRange, thread?: string): Promise<ChatMessageRef | undefined>;
}

/** Epoch milliseconds. */
export interface TimeRange {
  readonly since: number;
  readonly until: number;
}
