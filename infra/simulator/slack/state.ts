import type { SimContext } from '../kit/context.ts';

/** One workspace with one app. */
export interface SlackState {
  readonly team: string;
  readonly channels: Channel[];
  /** Ephemeral messages. */
  readonly whispers: Whisper[];
}

export type Context = SimContext<SlackState>;

export interface Channel {
  readonly id: string;
  archived: boolean;
  /** Whether the app is in it. */
  joined: boolean;
  /** Ids of the people in it. */
  readonly people: string[];
  readonly messages: Message[];
}

export interface Message {
  readonly ts: string;
  /** Timestamp of the parent message. */
  readonly thread?: string;
  text: string;
  blocks: unknown[];
  /** How often it was edited. */
  edits: number;
}

interface Whisper {
  readonly channel: string;
  readonly user: string;
  readonly text: string;
}

/** A workspace whose one channel holds three people. */
export const demoSlack = (): SlackState => ({
  team: 'T0000ACME',
  channels: [
    {
      id: 'C0RELEASES',
      archived: false,
      joined: true,
      people: ['U00000KIM', 'U0000ROBIN', 'U0000ALEX', 'U0STRANGER'],
      messages: [],
    },
  ],
  whispers: [],
});
