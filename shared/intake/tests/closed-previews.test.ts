import { expect, test } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import { hintOf } from '../../advice/sentences.ts';
import {
  commentRetry,
  editPull,
  limitPreviews,
  openPreview,
  openRival,
  sweepAll,
  thingsOf,
} from './previews.fixture.ts';

/** Pull request 1 has a preview, and no webhook reports its close. */
async function afterLostClose(): Promise<Harness> {
  const harness = createHarness('installation');
  await openRival(harness, 1, 'topic');
  await harness.quiet();
  editPull(harness, 1, { open: false });
  return harness;
}

const ended = ({ logged }: Harness): string[] =>
  logged
    .filter(({ message, fields }) => message === 'run ended' && fields?.['environment'] === 'preview')
    .map(({ fields = {} }) => `${fields['scope']} ${fields['kind']} ${fields['status']}`)
    .slice(1);

test.each([
  ['topic', ['pr-1 destroy complete', 'pr-2 apply complete']],
  ['other', ['pr-2 apply failed', 'pr-1 destroy complete', 'pr-2 apply complete']],
])('a pull request from branch %s replaces the closed preview, and survives its late close', async (branch, runs) => {
  const harness = await afterLostClose();
  await openRival(harness, 2, branch);
  await harness.quiet();
  expect(ended(harness)).toEqual(runs);
  expect([...harness.code.checks.values()].filter(({ conclusion }) => conclusion === 'failure')).toEqual([]);
  await harness.close(1, 'pr1');
  await sweepAll(harness);
  expect(thingsOf(harness)).toEqual(['pr2', 'shared']);
});

test.each<[string, (harness: Harness) => unknown]>([
  ['is open', (harness) => editPull(harness, 1, { open: true })],
  ['is unknown to the host', (harness) => harness.code.pulls.delete(1)],
])('a preview stays if its pull request %s, and the hint says how to remove it [MUT-866]', async (_state, change) => {
  const harness = await afterLostClose();
  change(harness);
  const id = await openRival(harness, 2, 'topic');
  await harness.quiet();
  expect([ended(harness), thingsOf(harness)]).toEqual([['pr-2 apply failed'], ['pr1', 'shared']]);
  const problem = (await harness.report(id)).lines[0]?.problem;
  expect(problem && hintOf(problem)).toContain('If pull request 1 is closed');
});

test('a pull request that is reopened before its removal starts keeps its preview [MUT-867]', async () => {
  const harness = await afterLostClose();
  const { host } = harness.code;
  const { pullRequest } = host;
  host.pullRequest = async (repository, number) => {
    const found = await pullRequest(repository, number);
    if (number === 1) editPull(harness, 1, { open: true });
    return found;
  };
  await openRival(harness, 2, 'topic');
  await harness.quiet();
  expect(ended(harness)).toEqual([expect.stringMatching(/^pr-1 .* superseded/), 'pr-2 apply failed']);
  expect(thingsOf(harness)).toEqual(['pr1', 'shared']);
});

test('a reopened pull request replaces its successor’s preview only once that is closed', async () => {
  const harness = await afterLostClose();
  await openRival(harness, 2, 'topic');
  await harness.quiet();
  editPull(harness, 1, { open: true });
  await harness.event('reopened', 1, 'pr1');
  await harness.quiet();
  expect(thingsOf(harness)).toEqual(['pr2', 'shared']);
  editPull(harness, 2, { open: false });
  await commentRetry(harness, 1);
  await harness.quiet();
  expect(thingsOf(harness)).toEqual(['pr1', 'shared']);
});

test('a closed preview gives up its place, and an open one does not', async () => {
  const harness = createHarness('installation');
  limitPreviews(harness, { max: 2 });
  for (const number of [1, 2, 3, 4]) {
    if (number === 3) editPull(harness, 1, { open: false });
    await openPreview(harness, number);
    await harness.quiet();
  }
  expect(thingsOf(harness)).toEqual(['pr2', 'pr3']);
});

test('a removal that fails starts no loop', async () => {
  const { harness, commands } = createCommandHarness();
  const app = commandLine('app', { destroy: './remove', depends_on: ['a'] });
  await harness.release(1, 'pr1', [{ id: 'a', things: { shared: '1' } }, app]);
  editPull(harness, 1, { open: false });
  commands.next = ['apply-failed', 'apply-failed'];
  await openRival(harness, 2, 'other');
  await harness.quiet();
  expect(ended(harness)).toEqual(['pr-2 apply failed', 'pr-1 destroy failed', 'pr-2 apply failed']);
});

test('no removal starts for a closed preview with a protected resource [MUT-868]', async () => {
  const harness = createHarness('installation');
  const flag = { id: 'flag', things: { flag: '1' }, environment: 'production' };
  await answer(harness, await harness.release(1, 'pr1', [{ id: 'a', things: { shared: '1' } }, flag]));
  editPull(harness, 1, { open: false });
  await openRival(harness, 2, 'other');
  await harness.quiet();
  expect([ended(harness), thingsOf(harness)]).toEqual([['pr-2 apply failed'], ['flag', 'shared']]);
});
