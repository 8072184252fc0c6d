/** Malformed webhooks and Slack clicks, with valid and invalid signatures. */
import { readdirSync, readFileSync } from 'node:fs';
import type { APIGatewayProxyEventV2, Context } from 'aws-lambda';
import { webhook } from '../../../../functions/github-webhook/webhook.ts';
import { allowList } from '../../../../functions/runtime/allow-list.ts';
import { handleInteraction } from '../../../../functions/slack-interaction/interaction.ts';
import { deliveryHeaders } from '../../../../infra/simulator/github/deliver.ts';
import { signed } from '../../../../infra/simulator/slack/press.ts';
import type { Random } from '../../../simulation/interleaving/random.ts';
import { createHarness } from '../../../support/harness/harness.ts';
import { signingSecret } from '../../../support/harness/slack.ts';
import { canaryIn, webhookSecret } from './canaries.ts';
import { damagedText, damagedValue } from './damage.ts';
import type { EntryPoint, InputResult } from './entry-point.ts';

const folder = new URL('../../../../events/samples/', import.meta.url);
const samples = readdirSync(folder).map((file) => ({
  file,
  value: JSON.parse(readFileSync(new URL(file, folder), 'utf8')) as unknown,
}));
const hooks = samples.filter(({ file }) => file.startsWith('github-'));
const click = samples.find(({ file }) => file === 'slack-block-actions.json')?.value as object;

const harness = createHarness('installation');
const handleHook = webhook({ ...harness.world(), secret: async () => webhookSecret, allows: allowList('*') });

const eventName = (file: string): string =>
  file
    .replace(/^github-(.*)\.json$/, '$1')
    .replace(/-(edited|pressed)$/, '')
    .replaceAll('-', '_');

/** A request body, sometimes base64-encoded as by API Gateway. */
function bodyOf(value: unknown, random: Random): Buffer {
  const text = JSON.stringify(value) ?? '';
  return random.chance(0.15) ? damagedText(text, random) : Buffer.from(text);
}

const requestOf = (
  bytes: Buffer,
  headers: Record<string, string | undefined>,
  random: Random,
): APIGatewayProxyEventV2 => {
  // API Gateway encodes non-UTF-8 bodies as base64.
  const isBase64Encoded = random.chance(0.2) || !Buffer.from(bytes.toString()).equals(bytes);
  const shown = Object.fromEntries(Object.entries(headers).filter(([, value]) => value !== undefined));
  return {
    headers: shown,
    body: bytes.toString(isBase64Encoded ? 'base64' : 'utf8'),
    isBase64Encoded,
  } as unknown as APIGatewayProxyEventV2;
};

/** The status must be an expected one, and rejected requests must store nothing. */
async function checkResponse(
  statuses: readonly number[],
  taking: readonly number[],
  send: () => Promise<{ statusCode?: number | undefined; body?: string | undefined }>,
): Promise<InputResult> {
  const [written, queued, said] = [harness.memory.writes.length, harness.queues.sent.length, harness.logged.length];
  const { statusCode = 0, body = '' } = await send();
  const stored = harness.memory.writes.length > written || harness.queues.sent.length > queued;
  const outputText = JSON.stringify(harness.logged.slice(said)) + body;
  harness.memory.writes.length = 0;
  harness.memory.calls.length = 0;
  harness.queues.sent.length = 0;
  harness.logged.length = 0;
  for (let mail = harness.queues.take(); mail; mail = harness.queues.take());
  if (!statuses.includes(statusCode)) return { answer: String(statusCode), wrong: `answered ${statusCode} ${body}` };
  if (stored && !taking.includes(statusCode))
    return { answer: String(statusCode), wrong: `answered ${statusCode}, and something was stored` };
  const leaked = canaryIn(outputText);
  return { answer: String(statusCode), ...(leaked ? { wrong: leaked } : {}) };
}

export const webhooks: EntryPoint = {
  name: 'webhook',
  count: 1_500,
  async send(random) {
    const { file, value } = random.one(hooks);
    const bytes = bodyOf(random.chance(0.9) ? damagedValue(value, random) : value, random);
    const headers: Record<string, string | undefined> = deliveryHeaders(
      eventName(file),
      bytes,
      webhookSecret,
      random.chance(0.05) ? '../x' : `d-${random.below(1e9)}`,
    );
    if (random.chance(0.1))
      headers['x-hub-signature-256'] = random.one([
        '',
        'sha256=',
        'sha1=00',
        `sha256=${'0'.repeat(64)}`,
        'sha256=é',
        undefined,
      ]);
    if (random.chance(0.1))
      headers['x-github-event'] = random.one(['', 'push', 'no_such_event', '__proto__', 'constructor', undefined]);
    const request = requestOf(bytes, headers, random);
    return checkResponse([200, 202, 204, 400, 401, 403, 413], [202], () => handleHook(request, {} as Context));
  },
};

export const clicks: EntryPoint = {
  name: 'slack',
  count: 700,
  async send(random) {
    const payload = damagedValue(click, random);
    const { headers, body } = signed(
      (payload ?? {}) as object,
      signingSecret,
      harness.clock.now() + random.one([0, 0, 0, 0, 0, 0, 0, 0, -400_000, 400_000]),
    );
    const bytes = random.chance(0.15) ? damagedText(body, random) : Buffer.from(body);
    const shown: Record<string, string | undefined> = { ...headers };
    if (random.chance(0.1)) shown['x-slack-signature'] = random.one(['', 'v0=', `v0=${'0'.repeat(64)}`, undefined]);
    if (random.chance(0.1)) shown['x-slack-request-timestamp'] = random.one(['', 'now', '1e99', '-1', undefined]);
    const { table, queues, ids, log } = harness.world();
    const request = requestOf(bytes, shown, random);
    return checkResponse([200, 400, 401, 404, 413], [200], () =>
      handleInteraction(
        { table, queues, ids, log, clock: harness.clock, signingSecret: async () => signingSecret },
        request,
      ),
    );
  },
};

/** Sample queue messages. */
export const messageSamples = samples.filter(({ file }) => /^(control|line)-message/.test(file));
