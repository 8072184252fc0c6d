import { Cloud } from '../../../infra/simulator/cloud.ts';
import type { SimRequest, SimResponse } from '../../../infra/simulator/kit/message.ts';
import { route } from '../../../infra/simulator/kit/router.ts';
import { refuseSlack, slackRoutes } from '../../../infra/simulator/slack/routes.ts';
import type { Message, SlackState } from '../../../infra/simulator/slack/state.ts';
import { slackChat } from '../../../shared/platform/slack/chat.ts';
import type { Chat } from '../../../shared/ports/chat.ts';
import { copyOf } from './copy.ts';
import { keepLogs } from './keep-logs.ts';
import type { ManualClock } from './manual-clock.ts';

/** The real Slack client, connected in process to the simulator's routes. */
export interface FakeSlack {
  readonly chat: Chat;
  readonly state: SlackState;
  /** Every method that was called, in order. */
  readonly calls: string[];
  /** Overrides a response. `hang` times out, and undefined uses the simulator. */
  answer: ((method: string) => SimResponse | 'hang' | undefined) | undefined;
  /** Top-level messages, oldest first. */
  cards(): Message[];
  below(ts: string): Message[];
  /** Takes a snapshot of the messages, and returns a reusable restore function. */
  keep(): () => void;
}

export const fakeBotToken = 'xoxb-0000-the-bot-token-of-the-fake';

export function fakeSlack(clock: ManualClock): FakeSlack {
  const cloud = new Cloud({ now: () => clock.now() });
  const [channel] = cloud.state.slack.channels;
  const fake: FakeSlack = {
    state: cloud.state.slack,
    calls: [],
    answer: undefined,
    cards: () => (channel?.messages ?? []).filter(({ thread }) => thread === undefined),
    below: (ts) => (channel?.messages ?? []).filter(({ thread }) => thread === ts),
    keep() {
      const { source } = cloud.state;
      const [messages, { moment }, logs] = [copyOf(channel?.messages ?? []), source, keepLogs(fake.calls)];
      return () => {
        channel?.messages.splice(0, Infinity, ...copyOf(messages));
        source.moment = moment;
        logs();
      };
    },
    chat: slackChat({
      baseUrl: 'https://slack.example/api',
      botToken: fakeBotToken,
      clock,
      redact: (text) => text,
      deadline: () => given.signal,
      fetch: async (url, init = {}) => {
        const method = new URL(String(url)).pathname.slice('/api/'.length);
        fake.calls.push(method);
        const said = fake.answer?.(method);
        if (said === 'hang') return hang();
        return responseOf(said ?? perform(`/${method}`, init));
      },
    }),
  };
  let given = new AbortController();

  /** Times out immediately. */
  function hang(): never {
    const { signal } = given;
    given.abort();
    given = new AbortController();
    throw signal.reason;
  }

  function perform(path: string, init: RequestInit): SimResponse {
    const headers = Object.fromEntries(new Headers(init.headers));
    const text = String(init.body ?? '');
    const request: SimRequest = {
      method: 'POST',
      path,
      query: new URLSearchParams(),
      headers,
      text,
      body: jsonOf(text),
      params: {},
    };
    const at = cloud.context('slack');
    return (
      refuseSlack(request) ??
      route(slackRoutes, 'POST', path)?.handler(request, at) ?? {
        status: 200,
        body: { ok: false, error: 'unknown_method' },
      }
    );
  }

  return fake;
}

const responseOf = ({ status, body, headers }: SimResponse): Response =>
  new Response(JSON.stringify(body), headers === undefined ? { status } : { status, headers });

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
