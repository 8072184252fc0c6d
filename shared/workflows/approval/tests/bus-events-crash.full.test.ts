import { expect, test } from 'vitest';
import { createFaultInjector } from '../../../../test/support/faults/injector.ts';
import { wake, writeDecision } from '../../../../test/support/harness/approvals.ts';
import { eventTypesOf } from '../../../../test/support/harness/bus-events.ts';
import { mayFail, sweepFaults } from '../../../../test/support/harness/fault-sweep.ts';
import { gatedReleases } from '../../../../test/support/harness/gated-releases.ts';
import { createHarness, type Harness } from '../../../../test/support/harness/harness.ts';

async function settle(harness: Harness): Promise<void> {
  await harness.quiet();
  for (let times = 0; times < 2; times += 1) await harness.sweep();
}

async function asked(harness: Harness): Promise<string | undefined> {
  const id = await harness.push('one', [{ id: 'a', things: { a: '1' } }]);
  await settle(harness);
  return (await harness.run(id)).outcome === 'failed' && mayFail(harness) ? undefined : id;
}

const recordsOf = ({ bucket }: Harness): string[] =>
  bucket
    .keys()
    .filter((key) => key.includes('/ended/'))
    .flatMap(bucket.bodies);

const outboxOf = ({ memory }: Harness): number => memory.items(({ pk }) => pk.startsWith('OUTBOX#')).length;

const decided = (verdict: 'approve' | 'reject', event: string) => async (harness: Harness, id: string) => {
  const run = await harness.run(id);
  await writeDecision(harness, run, verdict);
  await wake(harness, run);
  await settle(harness);
  expect(eventTypesOf(harness).sort()).toEqual([
    event,
    'approval.requested',
    ...(verdict === 'reject' ? ['hold.set'] : []),
  ]);
  expect(recordsOf(harness)).toHaveLength(verdict === 'reject' ? 1 : 0);
};

sweepFaults(
  'loses no event and no audit record, wherever one fault falls (P5, P12)',
  {
    'an approved release': [asked, decided('approve', 'approval.approved')],
    'a rejected release': [asked, decided('reject', 'approval.rejected')],
  },
  {
    // Only a harness with its own injector has faults in the bus.
    fates: createFaultInjector(),
    extra: { describe: (harness) => [eventTypesOf(harness), recordsOf(harness).length, outboxOf(harness)] },
  },
);

test.each(['before', 'after', 'unsent'] as const)(
  'no type of event is lost or counted twice if its publication meets the fault %s',
  async (fault) => {
    const undisturbed = await gatedReleases();
    const published = undisturbed.logged.filter(({ level }) => level === 'bus').map(({ message }) => message);
    for (const type of new Set(eventTypesOf(undisturbed))) {
      const fates = createFaultInjector();
      fates.plan(published.indexOf(type), fault, (call) => call === 'bus.publish');
      const harness = await gatedReleases(createHarness('installation', { fates }));
      expect(fates.met()).toContain(type);
      expect(eventTypesOf(harness).sort()).toEqual(eventTypesOf(undisturbed).sort());
    }
  },
  300_000,
);
