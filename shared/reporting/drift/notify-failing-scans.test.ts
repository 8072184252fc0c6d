import { expect, test } from 'vitest';
import { commitOf, createHarness, type Harness, planPath } from '../../../test/support/harness/harness.ts';
import { entryFor, plantHooks, slackSaid, webhookEvents } from '../../../test/support/harness/notifications.ts';
import { fire, hour, itemsOf, policyAt, released, scanned } from '../../../test/support/harness/scans.ts';
import { channel } from '../../../test/support/harness/slack.ts';
import { codedError } from '../../errors/error.ts';

const policyWith = (drift: object, environment: object = { slack: { channel } }): object => ({
  ...scanned,
  dashboard: { enabled: true },
  notify: ['slack', 'webhook'].map((format) => entryFor(format, { on: ['drift'] })),
  environments: { preview: { drift: { enabled: true, schedule: '1h', ...drift }, ...environment } },
});

async function watched(policy = policyWith({ notify_after_failures: 2 })): Promise<Harness> {
  const harness = createHarness('installation');
  plantHooks(harness);
  await released(harness, 'c1', policy);
  await fire(harness);
  return harness;
}

const inSlack = ({ slack }: Harness): string[] =>
  slack.state.channels.flatMap(({ messages }) => messages).map(({ blocks }) => JSON.stringify(blocks));

/** Returns the number of Slack messages after each scan. */
async function scanHourly(harness: Harness, times: number): Promise<number[]> {
  const counts: number[] = [];
  for (let done = 0; done < times; done += 1) {
    harness.clock.advance(hour);
    await fire(harness);
    await fire(harness);
    counts.push(inSlack(harness).length);
  }
  return counts;
}

/** Returns the function that ends the failure. */
function refuseReads({ provider }: Harness): () => void {
  let isDown = true;
  const refusal = codedError(
    'PROVIDER_AUTH',
    'The token at https://user:canary-password@api.example.test has expired.',
  );
  provider.faults.fail(() => isDown, refusal, Infinity);
  return () => {
    isDown = false;
  };
}

test('a failing line is notified once per streak, with its code and next step', async () => {
  const harness = await watched();
  const restore = refuseReads(harness);
  expect(await scanHourly(harness, 4)).toEqual([0, 1, 1, 1]);
  expect(inSlack(harness)[0]).toMatch(
    /Line `a` failed 2 times in a row since .* `PROVIDER_AUTH`: .* Next: .*\/issues\//,
  );
  expect(slackSaid(harness)).toEqual(['Drift scans are failing in `preview`']);
  expect(webhookEvents(harness)).toMatchObject([{ type: 'scan.failed', data: { plan: 'main' } }]);
  expect([...inSlack(harness), ...harness.receivers.posted.map(({ body }) => body)].join()).not.toContain('canary');
  restore();
  await scanHourly(harness, 1);
  refuseReads(harness);
  expect(await scanHourly(harness, 2)).toEqual([1, 2]);
  expect(webhookEvents(harness)).toHaveLength(2);
});

test('a success in between restarts the count', async () => {
  const harness = await watched();
  for (let times = 0; times < 2; times += 1) {
    const restore = refuseReads(harness);
    await scanHourly(harness, 1);
    restore();
    expect(await scanHourly(harness, 1)).toEqual([0]);
  }
});

test('a policy without the setting gets no message, and stores nothing', async () => {
  const harness = await watched(policyWith({}));
  refuseReads(harness);
  expect(await scanHourly(harness, 4)).toEqual([0, 0, 0, 0]);
  expect([harness.receivers.posted, itemsOf(harness, 'FAILING#')]).toEqual([[], []]);
});

test('without Slack, the notice is a comment on the dashboard', async () => {
  const harness = await watched(policyWith({ notify_after_failures: 1, notify: false }, {}));
  refuseReads(harness);
  await scanHourly(harness, 2);
  expect([...harness.code.comments.values()]).toEqual([expect.stringContaining('Line `a` failed. `PROVIDER_AUTH`')]);
});

const policy = policyWith({ notify_after_failures: 2 });
const causes: Readonly<Record<string, (harness: Harness) => void>> = {
  PLAN_INVALID: ({ code }) => code.commit(commitOf('c1'), planPath, 'version: 1\nchanges: 3'),
  POLICY_INVALID: (harness) => policyAt(harness, 'c1', { ...policy, unknown: 1 }),
  PLAN_MISSING(harness) {
    policyAt(harness, 'c2', policy);
    harness.code.tips.set('main', commitOf('c2'));
  },
  CODE_HOST({ code }) {
    code.repository = { id: 'another' };
  },
};

test.each(Object.entries(causes))('a scan that cannot start is notified once: %s', async (code, cause) => {
  const harness = await watched();
  cause(harness);
  expect(await scanHourly(harness, 3)).toEqual([0, 1, 1]);
  expect(inSlack(harness)[0]).toMatch(new RegExp(`The scan failed 2 times .* \`${code}\`: .* Next: `));
  expect(webhookEvents(harness)).toMatchObject([{ data: { failures: [{ code, times: 2 }] } }]);
});

test('a policy that breaks again starts a new streak', async () => {
  const harness = await watched();
  for (const sent of [1, 2]) {
    causes['POLICY_INVALID']?.(harness);
    expect(await scanHourly(harness, 2)).toEqual([sent - 1, sent]);
    policyAt(harness, 'c1', policy);
    await scanHourly(harness, 1);
  }
});

test('a notice that Slack refuses follows the next failure, and receivers get it once', async () => {
  const harness = await watched();
  refuseReads(harness);
  harness.slack.answer = () => ({ status: 200, body: { ok: false, error: 'not_in_channel' } });
  expect(await scanHourly(harness, 2)).toEqual([0, 0]);
  harness.slack.answer = undefined;
  expect(await scanHourly(harness, 2)).toEqual([1, 1]);
  expect(webhookEvents(harness)).toHaveLength(1);
});
