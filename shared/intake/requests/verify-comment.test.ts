import { describe, expect, test } from 'vitest';
import type { InboundEventOf } from '../../../events/inbound-event.ts';
import { createHarness, type Harness, mona } from '../../../test/support/harness/harness.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';

/** A pull request whose run failed, because the provider refused its one write. */
async function failed(): Promise<Harness> {
  const harness = createHarness();
  harness.code.people.set('mona', 'write').set('eve', 'write');
  harness.provider.faults.fail((call) => call.method === 'POST', new Error('refused'), 40);
  expect((await harness.release(7, 'one', [{ id: 'a', things: { x: '1' } }])).outcome).toBe('failed');
  harness.provider.faults.clear();
  return harness;
}

const runsIn = (harness: Harness): Run[] =>
  harness.memory
    .items()
    .filter((item) => item['item'] === 'run')
    .map(decodeRun);

/** Delivers a comment event. `written` is the comment that GitHub returns. */
async function deliverComment(
  harness: Harness,
  what: Partial<InboundEventOf<'issue_comment'>['comment']>,
  written?: { login: string; body: string; issue?: number; edited?: true },
): Promise<void> {
  if (written) harness.code.written.set(3, written);
  const format = Object.keys(what).length === 0 ? 2 : 3;
  await harness.happens({
    format,
    event: 'issue_comment',
    action: 'created',
    ...mona,
    comment: { pullRequest: 7, id: 3, ...what },
  });
  await harness.quiet();
}

describe.each([
  ['/lockkeeper retry', {}],
  ['/lockkeeper prune', { prune: {} }],
  ['/lockkeeper reconcile a', { lineCommand: { verb: 'reconcile', line: 'a' } }],
] as const)('%s (P6)', (body, what) => {
  test('starts a run if GitHub confirms the comment', async () => {
    const harness = await failed();
    await deliverComment(harness, what, { login: 'mona', body: `${body}\nand more` });
    expect(runsIn(harness)).toHaveLength(2);
  });

  test.each([
    ['its author differs', { login: 'eve', body }],
    ['its text has changed', { login: 'mona', body: 'never mind' }],
    ['its command has changed', { login: 'mona', body: '/lockkeeper prune other' }],
    ['it is on another pull request', { login: 'mona', body, issue: 8 }],
    ['it was deleted', undefined],
  ])('starts nothing if %s [SEC-84]', async (_, written) => {
    const harness = await failed();
    await deliverComment(harness, what, written);
    expect(runsIn(harness)).toHaveLength(1);
    expect([...harness.code.comments.keys()].filter((key) => key.includes('answer to'))).toEqual([]);
  });

  test('gets one reply and starts nothing if it was edited since', async () => {
    const harness = await failed();
    for (const _ of [1, 2])
      await deliverComment(harness, what, { login: 'mona', body: '/lockkeeper prune other', edited: true });
    expect(runsIn(harness)).toHaveLength(1);
    expect([...harness.code.comments].filter(([key]) => key.includes('answer to')).map(([, text]) => text)).toEqual([
      expect.stringContaining('as a new comment'),
    ]);
  });
});

test('a comment that an older version stored without its id is still processed', async () => {
  const harness = await failed();
  await harness.happens({ format: 2, event: 'issue_comment', action: 'created', ...mona, comment: { pullRequest: 7 } });
  await harness.quiet();
  expect(runsIn(harness)).toHaveLength(2);
});
