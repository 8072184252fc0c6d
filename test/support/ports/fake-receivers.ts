import type { Fetch, FetchResponse } from '../../../shared/http/exchange.ts';
import { directResponse } from './direct-response.ts';

interface Posted {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  readonly status: number;
}

interface ReceiverAnswer {
  readonly status: number;
  readonly headers?: Record<string, string>;
  readonly text?: string;
}

/** The receivers of notifications. */
export interface FakeReceivers {
  readonly fetch: Fetch;
  /** Every request, also the refused ones. */
  readonly posted: Posted[];
  answer: (url: URL) => ReceiverAnswer;
  keep(): () => void;
}

/** Discord documents that it may block a User-Agent that is not `DiscordBot (<url>, <version>)`. */
const isBlockedByDiscord = ({ pathname }: URL, headers: Readonly<Record<string, string>>): boolean =>
  pathname.startsWith('/discord/') && !/^DiscordBot \(https:\S+, \S+\)/.test(headers['user-agent'] ?? '');

export function fakeReceivers(): FakeReceivers {
  const self: FakeReceivers = {
    posted: [],
    answer: () => ({ status: 200 }),
    async fetch(input, { headers = {}, body = '' } = {}) {
      const url = new URL(input);
      const answer = isBlockedByDiscord(url, headers) ? { status: 403, text: 'error code: 1010' } : self.answer(url);
      self.posted.push({ url: url.href, headers, body, status: answer.status });
      return directResponse(url, answer.status, answer.headers ?? {}, answer.text ?? '') as FetchResponse;
    },
    keep() {
      const kept = [...self.posted];
      return () => void self.posted.splice(0, Infinity, ...kept);
    },
  };
  return self;
}
