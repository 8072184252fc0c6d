import { expect, test } from 'vitest';
import {
  answer,
  mergeCommits,
  principalOf,
  putPolicy,
  runAwaitingApproval,
  throughAws,
} from '../../../../test/support/harness/approvals.ts';
import { createHarness, type Harness } from '../../../../test/support/harness/harness.ts';
import type { RunReport } from '../../../model/run/report.ts';

type Changes = Parameters<typeof runAwaitingApproval>[1];

/** An installation whose rule allows updates by line `banner`, after an approved release of `first`. */
async function released(first: Changes): Promise<Harness> {
  const harness = createHarness('installation');
  const approvers = `[{ github: ada, aws: "${principalOf('ada')}" }]`;
  const rule = '{ name: banners, match: { line: banner, action: update }, then: allow }';
  putPolicy(harness, `{ version: 1, environments: { production: { approvers: ${approvers}, rules: [${rule}] } } }`);
  harness.secrets.set('ONE', 'the first secret');
  harness.secrets.set('TWO', 'the second secret');
  await answer(harness, await runAwaitingApproval(harness, first), 'approve', throughAws('ada'));
  return harness;
}

async function release(harness: Harness, commit: string, changes: NonNullable<Changes>): Promise<RunReport> {
  harness.clock.advance(1000);
  harness.pull(7, commit, changes);
  await mergeCommits(harness, 'one', commit);
  const id = await harness.command({ commit, environment: 'production', scope: 'main' });
  await harness.quiet();
  return harness.report(id);
}

const reasonOf = ({ ruling }: RunReport): string | undefined => ruling?.effects[0]?.reason;

test('[SEC-353] a release without changes cannot hand a resource to an allowed line', async () => {
  const harness = await released([{ id: 'api', things: { url: 'ours' } }]);
  const renamed = await release(harness, 'two', [{ id: 'banner', things: { url: 'ours' } }]);
  const changed = await release(harness, 'three', [{ id: 'banner', things: { url: 'theirs' } }]);

  expect([renamed.status, changed.status]).toEqual(['complete', 'awaiting']);
  expect(reasonOf(changed)).toContain('line banner has not written this resource in a finished release');
});

test('[SEC-354] a line may keep its secrets, but not move one to another parameter', async () => {
  const [one, two] = [{ secret: 'env://ONE' }, { secret: 'env://TWO' }];
  const harness = await released([{ id: 'banner', things: { text: '1', shown: one, hidden: two } }]);
  const kept = await release(harness, 'two', [{ id: 'banner', things: { text: '2', shown: one, hidden: two } }]);
  const moved = await release(harness, 'three', [{ id: 'banner', things: { text: '2', shown: two, hidden: two } }]);

  expect([kept.status, moved.status]).toEqual(['complete', 'awaiting']);
  expect(reasonOf(moved)).toContain('a new or changed `secret` reference');
});
