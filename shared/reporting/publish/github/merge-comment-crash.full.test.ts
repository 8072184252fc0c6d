import { expect } from 'vitest';
import { putPolicy } from '../../../../test/support/harness/approvals.ts';
import { mayFail, sweepFaults } from '../../../../test/support/harness/fault-sweep.ts';
import { commitOf, type Harness } from '../../../../test/support/harness/harness.ts';
import { commentsOn, things } from '../releases.fixture.ts';

async function settledComments(harness: Harness): Promise<string[]> {
  await harness.quiet();
  for (let times = 0; times < 2; times += 1) await harness.sweep();
  return commentsOn(harness, 7);
}

async function opened(harness: Harness): Promise<string> {
  harness.pull(7, 'one', things());
  await harness.event('opened', 7, 'one');
  const comments = await settledComments(harness);
  expect(comments).toEqual([expect.stringContaining(`Commit \`${commitOf('one').slice(0, 7)}\` · run`)]);
  if (!mayFail(harness)) expect(comments[0]).toContain('after merge: 1 to create.');
  return '';
}

async function closed(harness: Harness): Promise<void> {
  harness.code.pulls.set(7, { ...harness.code.pulls.get(7), open: false } as never);
  await harness.event('closed', 7, 'one');
  expect(await settledComments(harness)).toEqual([expect.stringContaining('Closed without merging')]);
}

const production = { read_credentials: { EXAMPLE_TOKEN: 'EXAMPLE_READ' } };

sweepFaults(
  'ends in one current comment, wherever one fault falls (P12)',
  { 'a merge preview': [opened, closed] },
  {
    async first(harness) {
      putPolicy(harness, JSON.stringify({ version: 1, events: { pull_request: [] }, environments: { production } }));
      harness.secrets.set('EXAMPLE_READ', 'token-that-can-only-read');
    },
  },
);
