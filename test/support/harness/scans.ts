/** A policy that scans `preview` for drift, without a dashboard. */

import type { Run } from '../../../shared/model/run/run.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';
import { queueDueScans } from '../../../shared/store/scans/queue-due-scans.ts';
import { commitOf, type Harness, repository } from './harness.ts';

export const scanned = {
  version: 1,
  dashboard: { enabled: false },
  events: { push: ['preview'] },
  environments: { preview: { drift: { enabled: true, schedule: '1h' } } },
};
export const hour = 3_600_000;
export const quarter = 900_000;

/** Commits `lockkeeper.yaml`. */
export const policyAt = (harness: Harness, commit: string, policy: object = scanned): void =>
  harness.code.commit(commitOf(commit), 'lockkeeper.yaml', JSON.stringify(policy));

/** Pushes a commit with the policy and completes its run. */
export async function released(
  harness: Harness,
  commit = 'c1',
  policy: object = scanned,
  value = 'one',
): Promise<void> {
  harness.code.history.push(commitOf(commit));
  policyAt(harness, commit, policy);
  await harness.push(commit, [
    { id: 'a', things: { a: value } },
    { id: 'b', things: { b: value }, depends_on: ['a'] },
  ]);
  await harness.quiet();
}

/** Fires the schedule for time `at`, ignoring a crash. */
export async function fire(harness: Harness, at = harness.clock.now()): Promise<void> {
  await queueDueScans(harness.world(), at).catch(() => undefined);
  await harness.quiet();
}

/** Every scan there is, oldest first. */
export const scans = (harness: Harness): Run[] =>
  harness.memory
    .items()
    .filter((item) => item['item'] === 'run' && item['intent'] === 'drift')
    .map(decodeRun)
    .toSorted((a, b) => (a.request.startedAt < b.request.startedAt ? -1 : 1));

/** Items whose sort key has this prefix. */
export const itemsOf = (harness: Harness, sk: string) =>
  harness.memory.items().filter((item) => item.sk.startsWith(sk));

export const scanItem = (harness: Harness) => harness.memory.peek(`ENV#${repository.id}#preview`, 'SCAN');

/** Ids of the published drift events. */
export const announced = (harness: Harness): unknown[] =>
  harness.logged
    .filter(({ level, message }) => level === 'bus' && message === 'drift.found')
    .map(({ fields }) => fields?.['id']);
