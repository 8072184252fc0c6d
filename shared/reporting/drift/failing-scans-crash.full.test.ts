/** Injects a fault at each call of the scan that completes a streak. */
import { expect } from 'vitest';
import { runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { commitOf, type Harness, planPath } from '../../../test/support/harness/harness.ts';
import { fire, hour, policyAt, quarter, released, scanned } from '../../../test/support/harness/scans.ts';
import { channel } from '../../../test/support/harness/slack.ts';

const drift = { enabled: true, schedule: '1h', notify_after_failures: 1 };
const policy = { ...scanned, environments: { preview: { drift, slack: { channel } } } };

async function notifiedOnce(harness: Harness): Promise<void> {
  for (const later of [0, quarter, hour]) {
    harness.clock.advance(later);
    await fire(harness);
    await runUntilIdle(harness);
  }
  expect(harness.slack.cards().map(({ text }) => text)).toEqual([expect.stringContaining('Drift scans are failing')]);
}

const breaks: Readonly<Record<string, (harness: Harness) => void>> = {
  'An invalid plan file': ({ code }) => code.commit(commitOf('c1'), planPath, 'version: 1\nchanges: 3'),
  'An invalid policy': (harness) => policyAt(harness, 'c1', { ...policy, unknown: 1 }),
};

for (const [name, cause] of Object.entries(breaks))
  sweepFaults(
    'is notified once, with one fault at each call',
    { [name]: [notifiedOnce] },
    { first: (harness) => released(harness, 'c1', policy).then(() => cause(harness)) },
  );
