import { describe, expect, test, vi } from 'vitest';
import { answer } from '../../../../test/support/harness/approvals.ts';
import { commitOf, type Harness, repository } from '../../../../test/support/harness/harness.ts';
import type { Problem } from '../../../errors/error.ts';
import type { CheckRun } from '../../../ports/code-host.ts';
import { bodyNow, harnessWithDashboard, pushed } from '../../dashboard/dashboard.fixture.ts';
import {
  cardsOf,
  channelsOf,
  checkOn,
  commentsOn,
  harnessWith,
  merge,
  outage,
  refuse,
  things,
} from '../releases.fixture.ts';
import { postCheck } from './outbox-check.ts';
import { postComment } from './outbox-comment.ts';

const shown = ({ code }: Harness) => ({
  checks: [...code.checks].map(([key, { status, conclusion, title }]) => [key, status, conclusion, title]).sort(),
  comments: [...code.comments].map(([key, body]) => [key, body.split('\n')[1]]).sort(),
});

const stories: Record<string, (harness: Harness) => Promise<unknown>> = {
  'a preview and its merge preview': (harness) => harness.release(7, 'one', things()),
  'a removed preview': (harness) => harness.release(7, 'one', things()).then(() => harness.close(7, 'one')),
  'two pushes': (harness) =>
    harness.release(7, 'one', things()).then(() => harness.release(7, 'two', things({ secret: 'env://ABSENT' }))),
  'a request and the one that replaces it': async (harness) => {
    for (const number of [1, 2]) await merge(harness, number, things(String(number))).then(() => harness.quiet());
  },
  'an approved release': async (harness) => {
    const id = await merge(harness, 1, things());
    await harness.quiet();
    await answer(harness, await harness.run(id));
  },
  'an invalid policy': (harness) => merge(harness, 1, things(), 'version: 9').then(() => harness.quiet()),
};

describe.each(Object.entries(stories))('after %s', (_name, story) => {
  test('one sweep shows what GitHub refused for hours', async () => {
    const [healthy, harness] = [harnessWith(), harnessWith()];
    await story(healthy);
    const recover = refuse(harness, outage, (call) => call === 'channels' || call === 'mergedPullRequest');
    await story(harness);
    await harness.sweep(180);
    expect(shown(harness)).toEqual({ checks: [], comments: [] });
    recover();
    await harness.sweep();
    expect(shown(harness)).toEqual(shown(healthy));
    expect(cardsOf(harness)).toHaveLength(cardsOf(healthy).length);
    expect(harness.memory.items().filter(({ status }) => status === 'unsent' || status === 'untold')).toEqual([]);
  });
});

const check = (title: string, externalId = 'x'): CheckRun => ({
  name: 'lockkeeper / x',
  commit: commitOf('c'),
  externalId,
  status: 'completed',
  conclusion: 'neutral',
  title,
  summary: title,
});

describe('the outbox', () => {
  test('sends nothing before a rate limit ends', async () => {
    const harness = harnessWith();
    const at = harness.clock.now() + 50 * 60_000;
    const limited: Problem = { code: 'PROVIDER_AGAIN', message: 'rate limit', details: { at } };
    const recover = refuse(harness, limited);
    await postCheck(harness.world(), repository, check('first'));
    recover();
    await postCheck(harness.world(), repository, check('second'));
    await harness.sweep(45);
    expect(checkOn(harness, 'c', 'x')).toBeUndefined();
    await harness.sweep();
    expect(checkOn(harness, 'c', 'x')?.title).toBe('second');
  });

  test('creates no check behind a later one of the same name', async () => {
    const harness = harnessWith();
    const recover = refuse(harness, outage);
    await postCheck(harness.world(), repository, check('older', 'a'));
    recover();
    harness.clock.advance(1000);
    await postCheck(harness.world(), repository, check('newer', 'b'));
    await harness.sweep();
    expect(checkOn(harness, 'c', 'x')?.title).toBe('newer');
  });

  test('repairs what a stalled writer overwrote', async () => {
    const harness = harnessWith();
    const { upsertCheck } = channelsOf(harness);
    vi.spyOn(channelsOf(harness), 'upsertCheck').mockImplementationOnce(async (...call) => {
      harness.clock.advance(60_000);
      await postCheck(harness.world(), repository, check('newer'));
      return upsertCheck(...call);
    });
    await postCheck(harness.world(), repository, check('older'));
    expect(checkOn(harness, 'c', 'x')?.title).toBe('older');
    await harness.quiet();
    expect(checkOn(harness, 'c', 'x')?.title).toBe('newer');
  });

  test('skips unchanged content, and searches GitHub only after a write that may have arrived', async () => {
    const harness = harnessWith();
    const calls = vi.spyOn(channelsOf(harness), 'upsertCheck');
    for (const title of ['one', 'one']) await postCheck(harness.world(), repository, check(title));
    const recover = refuse(harness, outage);
    await postCheck(harness.world(), repository, check('two'));
    recover();
    await harness.quiet();
    expect(calls.mock.calls.map(([, { title }, known, how]) => [title, known, how?.exact])).toEqual([
      ['one', undefined, true],
      ['two', 1, true],
      ['two', 1, false],
    ]);
  });

  test('gives up after thirty days', async () => {
    const harness = harnessWith();
    const recover = refuse(harness, { code: 'PROVIDER_NOT_FOUND', message: 'GitHub returned 404' });
    await postComment(harness.world(), repository, 7, { marker: 'm', body: 'm' }, undefined);
    await harness.sweep(31 * 24 * 60);
    recover();
    await harness.sweep();
    expect(commentsOn(harness, 7)).toEqual([]);
    expect(harness.logged).toContainEqual(
      expect.objectContaining({ level: 'error', message: 'gave up publishing to GitHub or Slack' }),
    );
  });
});

test('a dashboard that could not be written for lack of access is written when access returns', async () => {
  const harness = harnessWithDashboard();
  await pushed(harness, 'one', things());
  const before = bodyNow(harness);
  const { repository: find } = harness.code.host;
  const lookUp = vi.spyOn(harness.code.host, 'repository').mockResolvedValue(undefined).mockImplementationOnce(find);
  await pushed(harness, 'two', things({ secret: 'env://ABSENT' }));
  expect(bodyNow(harness)).toBe(before);
  lookUp.mockRestore();
  await harness.sweep();
  expect(bodyNow(harness)).not.toBe(before);
});
