/** A release that takes two hours on an installation, through its handlers and with its timing. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type ClockedCloud, openCloud } from '../../test/support/harness/cloud.ts';
import { createCloudHarness } from '../../test/support/harness/cloud-harness.ts';
import { pass } from '../../test/support/harness/deliver-until.ts';
import { stackLine, stacksPolicy } from '../../test/support/harness/stacks.ts';
import { sweep } from './sweep.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud();
});
afterAll(() => cloud.stop());

const minute = 60_000;

test('each quarter of a two-hour apply has one queued message and a bounded number of requests', async () => {
  const house = createCloudHarness(cloud);
  const { sim, stacks, queues, memory, bucket } = house;
  const { control } = sim;
  const files = {
    'lockkeeper.yaml': stacksPolicy({ time_limit: '3h' }, { approvers: [{ github: 'robin' }] }),
    'release.plan.yaml': JSON.stringify({ version: 1, changes: [stackLine('net', { a: '1' })] }),
    'infra/net/main.tf': '',
  };
  control.edit('github.push', { branch: 'net', files });
  const { number } = control.edit('github.open', { branch: 'net' });
  control.edit('github.merge', { number });
  await house.webhook(control.webhook('push', { branch: 'main' }));
  await house.quiet();
  stacks.instead = (work) => (work.do === 'apply' ? 'works' : undefined);
  const body = `/lockkeeper approve ${house.runs().at(-1)?.approval.request?.digest}`;
  await house.webhook(control.webhook('issue_comment.created', { number, body, sender: 'robin' }));
  await pass(house, 5 * minute);

  const totals = () => [queues.sent.length, memory.calls.length, bucket.calls.length, sim.requests().length];
  for (let quarter = 0; quarter < 8; quarter++) {
    const before = totals();
    await sweep(house.world());
    await pass(house, 15 * minute);
    const [messages, table, objects, github] = totals().map((total, at) => total - (before[at] as number));
    expect(queues.waiting()).toHaveLength(1);
    // The check shows progress every minute at first, and every five in the end.
    expect(github).toBeGreaterThan(0);
    expect(github).toBeLessThanOrEqual(quarter < 2 ? 13 : 6);
    // 90 polls, the sweep's wake and one for each update of the check.
    expect(messages).toBeLessThanOrEqual(106);
    expect(table).toBeLessThanOrEqual(900);
    expect(objects).toBeLessThanOrEqual(470);
  }

  stacks.instead = undefined;
  await house.quiet();
  expect([house.runs().at(-1)?.outcome, stacks.jobs()]).toEqual(['complete', ['plan', 'apply']]);
  expect([...stacks.state().live]).toEqual([['thing.a', '1']]);
});
