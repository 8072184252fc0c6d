/** Receivers in the policy's `notify`, and what they got. */
import { expect } from 'vitest';
import { faultsOfEvent } from './event-schema.ts';
import type { Harness } from './harness.ts';

export const signingSecret = `whsec_${Buffer.from('canary-signing-secret-0123456789').toString('base64')}`;
const everything = ['approval', 'released', 'failed', 'drift'];

/** An entry whose URL is in the secret `HOOK_<format>`. */
export const entryFor = (format: string, more: object = {}): object => ({
  on: everything,
  format,
  url: { secret: `env://HOOK_${format}` },
  ...(format === 'webhook' && { signing_secret: { secret: 'env://HOOK_KEY' } }),
  ...more,
});

/** The secrets of {@link entryFor}. */
export const hookSecrets = (base = 'https://canary-host.example.test'): Record<string, string> => ({
  ...Object.fromEntries(
    ['slack', 'teams', 'discord', 'webhook'].map((format) => [`HOOK_${format}`, `${base}/${format}/canary-path`]),
  ),
  HOOK_KEY: signingSecret,
});

export function plantHooks({ secrets }: Harness): void {
  for (const [name, value] of Object.entries(hookSecrets())) secrets.set(name, value);
}

export const acceptedBy = ({ receivers }: Harness, format: string): string[] =>
  receivers.posted.filter(({ url, status }) => url.includes(`/${format}/`) && status < 300).map(({ body }) => body);

/** The second line of each message in Slack, which says what happened. */
export const slackSaid = (harness: Harness): string[] =>
  acceptedBy(harness, 'slack').map((body) => JSON.parse(body).text.split('\n')[1]);

export interface WebhookEvent {
  readonly type: string;
  readonly timestamp: string;
  readonly data: Readonly<Record<string, unknown>>;
}

/** Each is checked against the published schema. */
export function webhookEvents(harness: Harness): WebhookEvent[] {
  const events = acceptedBy(harness, 'webhook').map((body): WebhookEvent => JSON.parse(body));
  const faults = events.flatMap(({ type, data }) =>
    faultsOfEvent({ source: 'lockkeeper', 'detail-type': type, detail: data }),
  );
  expect(faults).toEqual([]);
  return events;
}
