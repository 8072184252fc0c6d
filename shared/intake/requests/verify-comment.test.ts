import { describe, expect, test } from 'vitest';
import { parseLineCommand, parsePruneComment } from '../../../events/comment-commands.ts';
import type { InboundEventOf } from '../../../events/inbound-event.ts';
import { mona, openWorkbench, type Workbench } from '../../../test/support/ports/workbench.ts';
import type { Run } from '../../model/run/run.ts';

/** A pull request whose run failed, because the provider refused its one write. */
async function failed(): Promise<Workbench> {
  const bench = openWorkbench();
  bench.code.people.set('mona', 'write').set('eve', 'write');
  bench.provider.faults.fail((call) => call.method === 'POST', new Error('refused'), 40);
  expect((await bench.release(7, 'one', [{ id: 'a', things: { x: '1' } }])).outcome).toBe('failed');
  bench.provider.faults.clear();
  return bench;
}

const runsIn = (bench: Workbench): Run[] => bench.memory.items().filter((item) => item['item'] === 'run') as unknown as Run[];

/** Delivers a comment event. `written` is the comment that GitHub returns. */
async function deliverComment(
  bench: Workbench,
  what: Partial<InboundEventOf<'issue_comment'>['comment']>,
  written?: { login: string; body: string },
): Promise<void> {
  if (written) bench.code.written.set(3, written);
  const format = Object.keys(what).length === 0 ? 2 : 3;
  await bench.happens({ format, event: 'issue_comment', action: 'created', ...mona, comment: { pullRequest: 7, id: 3, ...what } });
  await bench.quiet();
}

describe.each([
  ['/lockkeeper retry', {}],
  ['/lockkeeper prune', { prune: parsePruneComment('/lockkeeper prune') ?? {} }],
  ['/lockkeeper reconcile a', { said: parseLineCommand('/lockkeeper reconcile a') as NonNullable<ReturnType<typeof parseLineCommand>> }],
] as const)('%s (P6)', (body, what) => {
  test('starts a run if GitHub confirms the comment', async () => {
    const bench = await failed();
    await deliverComment(bench, what, { login: 'mona', body: `${body}\nand more` });
    expect(runsIn(bench)).toHaveLength(2);
  });

  test.each([
    ['its author differs', { login: 'eve', body }],
    ['its text has changed', { login: 'mona', body: 'never mind' }],
    ['its command has changed', { login: 'mona', body: '/lockkeeper prune other' }],
    ['it was deleted', undefined],
  ])('starts nothing if %s [SEC-84]', async (_, written) => {
    const bench = await failed();
    await deliverComment(bench, what, written);
    expect(runsIn(bench)).toHaveLength(1);
    expect([...bench.code.comments.keys()].filter((key) => key.includes('answer to'))).toEqual([]);
  });
});

test('a comment that an older version stored without its id is still processed', async () => {
  const bench = await failed();
  await bench.happens({ format: 2, event: 'issue_comment', action: 'created', ...mona, comment: { pullRequest: 7 } });
  await bench.quiet();
  expect(runsIn(bench)).toHaveLength(2);
});
