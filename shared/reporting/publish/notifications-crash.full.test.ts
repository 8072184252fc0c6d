import { expect } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { mayFail, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { type Harness, planOf } from '../../../test/support/harness/harness.ts';
import { entryFor, plantHooks, webhookEvents } from '../../../test/support/harness/notifications.ts';
import { commitToChain } from '../../../test/support/harness/promotion.ts';

async function settle(harness: Harness): Promise<void> {
  await harness.quiet();
  for (let times = 0; times < 2; times += 1) await harness.sweep();
}

/** Only a fault between a request and its record may repeat it, and then under the same id. */
function expectSent(harness: Harness, types: readonly string[]): void {
  const events = webhookEvents(harness);
  const distinct = [...new Map(events.map(({ type, data }) => [data['id'], type])).values()];
  expect(distinct.sort()).toEqual(types);
  const mayRepeat = /receivers\.fetch|"served"/.test(harness.fates.met() ?? '');
  expect(events.length - distinct.length).toBeLessThanOrEqual(mayRepeat ? 1 : 0);
}

async function asked(harness: Harness): Promise<string | undefined> {
  commitToChain(harness, 'one', { notify: [entryFor('webhook')] }, planOf([{ id: 'a', things: { a: '1' } }]));
  const id = await harness.push('one');
  await settle(harness);
  const hasFailed = (await harness.run(id)).outcome === 'failed' && mayFail(harness);
  expectSent(harness, [hasFailed ? 'run.settled' : 'approval.requested']);
  harness.receivers.posted.length = 0;
  return hasFailed ? undefined : id;
}

async function approved(harness: Harness, id: string): Promise<void> {
  await answer(harness, await harness.run(id));
  await settle(harness);
  expectSent(harness, ['approval.approved', 'run.settled']);
}

sweepFaults(
  'loses no notification, wherever one fault falls (P12)',
  { 'an approved release': [asked, approved] },
  {
    first: async (harness) => plantHooks(harness),
    extra: { describe: ({ memory }) => memory.items(({ sk }) => sk === 'NOTIFY').map(({ status }) => status) },
  },
);
