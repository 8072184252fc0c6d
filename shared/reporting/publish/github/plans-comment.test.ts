import { describe, expect, test, vi } from 'vitest';
import { commitOf, type Harness, planOf, repository } from '../../../../test/support/harness/harness.ts';
import { lineOf, reportOf } from '../../../../test/support/reports/report.ts';
import { commentMarker, renderComment } from '../../../render/github/comment.ts';
import { renderPlanSection, renderPlansComment } from '../../../render/github/plans-comment.ts';
import { channelsOf, commentsOn, harnessWith, outage, policyOf, refuse } from '../releases.fixture.ts';
import { showSection } from './plans-comment.ts';

const names = (n: number) => Array.from({ length: n }, (_, at) => `service-${at}`);
const reportFor = (name: string, more: object = {}) =>
  reportOf({ plan: { name, path: `${name}.yaml` }, lines: [lineOf('a')], ...more });
const place = { repository, pullRequest: 7, topic: 'result', environment: 'preview' } as const;

function show(harness: Harness, name: string, more: object = {}, at = harness.clock.now()) {
  const time = new Date(at).toISOString();
  return showSection(harness.world(), place, renderPlanSection('result', reportFor(name, more)), {
    run: `${name} ${at}`,
    startedAt: time,
    progress: 3,
    at: time,
  });
}

describe('the plans of an environment share one comment', () => {
  test('when a push runs them', async () => {
    const harness = harnessWith(policyOf({ plans: names(3).map((name) => ({ name, path: `${name}.yaml` })) }));
    harness.pull(7, 'one', []);
    for (const name of names(3))
      harness.code.commit(commitOf('one'), `${name}.yaml`, planOf([{ id: 'a', things: { [name]: '1' } }]));
    await harness.event('opened', 7, 'one');
    await harness.quiet();
    expect(commentsOn(harness, 7)).toEqual([expect.stringContaining('### ✅ Lockkeeper, `preview`: 3 plans.')]);
    for (const name of names(3))
      expect(harness.code.checks.get(`${commitOf('one')} lockkeeper / ${name} / preview`)?.conclusion).toBe('success');
  });

  test.each([0, 1, 10, 60])('in few writes, when thirty finish %d seconds apart', async (seconds) => {
    const harness = harnessWith();
    const writes = vi.spyOn(channelsOf(harness), 'upsertComment');
    if (seconds === 0) await Promise.all(names(30).map((name) => show(harness, name)));
    for (const name of seconds === 0 ? [] : names(30)) {
      harness.clock.advance(seconds * 1000);
      for (let due = harness.queues.take(); due; due = harness.queues.take()) await harness.deliver(due);
      await show(harness, name);
    }
    await harness.quiet();
    expect(commentsOn(harness, 7)).toEqual([expect.stringContaining('30 plans.')]);
    expect(writes.mock.calls.length).toBeLessThanOrEqual(seconds < 60 ? 10 : 22);
    expect(writes.mock.calls.filter(([, , , , known]) => known === undefined)).toHaveLength(1);
  });

  test('in which an older run does not replace a newer one', async () => {
    const harness = harnessWith();
    await show(harness, 'web');
    await show(harness, 'web', { status: 'failed' }, harness.clock.now() - 1000);
    expect(commentsOn(harness, 7)).toEqual([expect.stringContaining('✅')]);
  });

  test.each([
    ['main', 'web', 'api'],
    ['web', 'api'],
  ])('which replaces the comments of older versions, and keeps their text (%s)', async (...plans) => {
    const harness = harnessWith();
    for (const plan of plans)
      harness.code.comments.set(
        `7 ${commentMarker(plan, 'preview')}`,
        renderComment(reportFor(plan, { status: 'failed' })).body,
      );
    const other = renderComment(reportFor('web', { environment: 'qa' }));
    harness.code.comments.set(`7 ${other.marker}`, other.body);
    let calls = 0;
    // The first deletion is refused.
    refuse(harness, outage, (call) => call === 'channels' && ++calls === 3);
    await show(harness, 'web');
    await harness.quiet();
    const [shared, ...more] = commentsOn(harness, 7).filter((body) => body !== other.body);
    expect(more).toEqual([]);
    expect(shared).toContain(`${plans.length} plans, ${plans.length - 1} failed.`);
    expect(shared).toMatch(/\| ❌ \| `api` \| Apply failed.* \| `\w{7}` \|/);
    expect(commentsOn(harness, 7)).toContain(other.body);
  });
});

test.each([2, 30, 1000])('a comment of %d long reports fits, and shows the failure first', (n) => {
  const lines = names(1500).map((id) => lineOf(id));
  const long = renderPlanSection('result', reportFor('long', { lines }));
  const failed = renderPlanSection('result', reportFor('zebra', { status: 'failed', lines }));
  const { body } = renderPlansComment('result', 'preview', [
    ...names(n - 1).map((plan) => ({ ...long, plan })),
    failed,
  ]);
  expect(body.length).toBeLessThanOrEqual(60_000);
  expect(body).toContain('|---|\n| ❌ | `zebra` |');
  expect(body).toContain('(plan `zebra`): Apply failed');
});
