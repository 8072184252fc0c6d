export const notifyTopics = ['approval', 'released', 'failed', 'drift'] as const;
export type NotifyTopic = (typeof notifyTopics)[number];

export const chatFormats = ['slack', 'teams', 'discord'] as const;
export type ChatFormat = (typeof chatFormats)[number];

/** Where notifications go. `url` and `signingSecret` are secret addresses. */
export type Receiver =
  | { readonly format: ChatFormat; readonly url: string }
  | { readonly format: 'webhook'; readonly url: string; readonly signingSecret: string };

/** One entry of the policy's `notify`. */
export type NotifyEntry = Receiver & {
  readonly on: readonly NotifyTopic[];
  /** Absent: all. */
  readonly environments?: readonly string[];
};
