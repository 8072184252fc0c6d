import { describe, expect, test, vi } from 'vitest';
import { commitOf, type Harness, planOf, repository } from '../../../../test/support/harness/harness.ts';
import { changeOf, lineOf, reportOf } from '../../../../test/support/reports/report.ts';
import { commentMarker } from '../../../render/github/comment.ts';
import { mergeSectionOf, renderJoinedComment } from '../../../render/github/joined-comment.ts';
import { mergeRenderer } from '../../../render/github/merge-section.ts';
import { renderPlanSection } from '../../../render/github/plans-comment.ts';
import { channelsOf, commentsOn, harnessWith, outage, policyOf, refuse, things } from '../releases.fixture.ts';
import { showSection } from './plans-comment.ts';

const plannable = { read_credentials: { EXAMPLE_TOKEN: 'READ_TOKEN' } };
const onlyProduction = { events: { pull_request: [] } };

function installation(more: object = {}, production: object = plannable): Harness {
  const harness = harnessWith(policyOf({ environments: { production }, ...more }));
  harness.secrets.set('READ_TOKEN', 'token-that-can-only-read');
  return harness;
}

const lines = ['preview', 'production'].map((id) => ({ id, environments: [id], things: { [id]: '1' } }));

/** Sends the event without delivering it. */
async function push(harness: Harness, commit: string, changes: readonly object[] = lines): Promise<void> {
  harness.clock.advance(1000);
  const action = harness.code.pulls.has(7) ? 'synchronize' : 'opened';
  harness.pull(7, commit, changes, { environments: ['preview', 'staging', 'production'] });
  await harness.event(action, 7, commit);
}

async function pushed(harness: Harness, commit: string, changes?: readonly object[]): Promise<void> {
  await push(harness, commit, changes);
  await harness.quiet();
}

const deliverOne = (harness: Harness): Promise<void> => harness.deliver(harness.queues.take() as never);

function theComment(harness: Harness): string {
  const comments = commentsOn(harness, 7);
  expect(comments).toHaveLength(1);
  return comments[0] as string;
}

const headlines = (harness: Harness): string[] => [...(theComment(harness).match(/(?<=^### ).*/gm) ?? [])];
const short = (commit: string): string => commitOf(commit).slice(0, 7);
const planned = '🔎 Lockkeeper, `production` after merge: 1 to create.';
const invalid = [{ id: 'a', op: 'unknown' }];

test('production leads the preview, under the marker that the preview’s comment always had', async () => {
  const harness = installation();
  await pushed(harness, 'one');
  expect(headlines(harness)).toEqual([planned, '✅ Lockkeeper, `preview`: Applied: 1 created.']);
  expect(theComment(harness).startsWith(commentMarker('main', 'preview'))).toBe(true);
});

test('a failure leads, and a fix replaces it', async () => {
  const harness = installation(onlyProduction);
  await pushed(harness, 'one', invalid);
  expect(headlines(harness)).toEqual([expect.stringMatching(/^❌ Lockkeeper, `production` after merge: Plan failed/)]);
  expect(theComment(harness)).toMatch(/release\.plan\.yaml:\d+/);
  await pushed(harness, 'two');
  expect(headlines(harness)).toEqual([planned]);
});

test('a push hides the plan of the commit before it at once', async () => {
  const harness = installation(onlyProduction);
  await pushed(harness, 'one');
  await push(harness, 'two');
  await deliverOne(harness);
  expect(headlines(harness)).toEqual(['⏳ Lockkeeper, `production` after merge: Not planned yet.']);
  expect(theComment(harness)).toContain(short('two'));
});

test('the result and the event of an older push change nothing', async () => {
  const harness = installation(onlyProduction);
  await push(harness, 'one', invalid);
  await deliverOne(harness);
  const slowRun = harness.queues.take();
  await pushed(harness, 'two');
  harness.clock.advance(1000);
  await harness.deliver(slowRun as never);
  await harness.event('synchronize', 7, 'one');
  await harness.quiet();
  expect(harness.code.checks.get(`${commitOf('one')} lockkeeper / production after merge`)?.conclusion).toBe('failure');
  expect(headlines(harness)).toEqual([planned]);
  expect(theComment(harness)).toContain(`Commit \`${short('two')}\``);
});

test('an older push that takes long to handle does not take the comment back', async () => {
  const harness = installation(onlyProduction);
  await push(harness, 'one', invalid);
  const [slowEvent, seen] = [harness.queues.take(), harness.code.pulls.get(7)];
  await pushed(harness, 'two');
  harness.clock.advance(1000);
  vi.spyOn(harness.code.host, 'pullRequest').mockResolvedValueOnce(seen);
  await harness.deliver(slowEvent as never);
  await harness.quiet();
  expect(harness.code.checks.get(`${commitOf('one')} lockkeeper / production after merge`)?.conclusion).toBe('failure');
  expect(headlines(harness)).toEqual([planned]);
});

test('several plans and environments share a headline with the most urgent state', async () => {
  const plans = ['api', 'web'].map((name) => ({ name, path: `${name}.yaml` }));
  const environments = { production: plannable, staging: { protected: true } };
  const harness = installation({ plans, environments, events: { pull_request: [], push: ['staging', 'production'] } });
  const settings = { environments: ['staging', 'production'] };
  harness.code.commit(commitOf('one'), 'api.yaml', planOf(things(), settings));
  harness.code.commit(
    commitOf('one'),
    'web.yaml',
    planOf([{ id: 'b', things: { b: { secret: 'env://B' } } }], settings),
  );
  await pushed(harness, 'one');
  expect(headlines(harness)).toEqual([
    '⚠️ Lockkeeper, after merge: 3 plans, 1 incomplete, 1 not planned.',
    '⚠️ Lockkeeper, `production` (plan `web`) after merge: Not planned: 1 line pending.',
    '❔ Lockkeeper, `staging` after merge: Not planned.',
    '🔎 Lockkeeper, `production` (plan `api`) after merge: 1 to create.',
  ]);
});

describe('if the policy allows no planning', () => {
  const unplanned = '❔ Lockkeeper, `production` after merge: Not planned.';

  test('the comment says so, without a write of its own', async () => {
    const harness = installation({}, {});
    const writes = vi.spyOn(channelsOf(harness), 'upsertComment');
    await pushed(harness, 'one');
    await pushed(harness, 'two', things('2'));
    expect(headlines(harness)[0]).toBe(unplanned);
    expect(theComment(harness)).toContain('`plan_on_pull_request`');
    expect(writes).toHaveBeenCalledTimes(2);
  });

  test('a plan without production lines is not mentioned', async () => {
    const harness = installation({}, {});
    await pushed(harness, 'one', [{ ...things()[0], environments: ['preview'] }]);
    expect(theComment(harness)).not.toContain('production');
  });

  test('an invalid plan file still fails, and the comment goes when production is no longer affected', async () => {
    const harness = installation(onlyProduction, {});
    await pushed(harness, 'one', invalid);
    expect(headlines(harness)).toEqual(['❌ Lockkeeper, `production` after merge: The release would fail.']);
    await pushed(harness, 'two');
    expect(headlines(harness)).toEqual([unplanned]);
    await pushed(harness, 'three', [{ ...things()[0], environments: ['preview'] }]);
    expect(commentsOn(harness, 7)).toEqual([]);
  });
});

test('a push under an invalid policy does not keep the last plan', async () => {
  const harness = installation(onlyProduction);
  await pushed(harness, 'one');
  harness.code.commit(commitOf('base'), 'lockkeeper.yaml', 'version: 1\nunknown: true');
  await pushed(harness, 'two');
  expect(headlines(harness)).toEqual(['❌ Lockkeeper, `production` after merge: Not planned.']);
  expect(theComment(harness)).toContain('POLICY_INVALID');
});

test('a result that comes after the pull request was closed is not shown', async () => {
  const harness = installation(onlyProduction);
  await push(harness, 'one');
  await deliverOne(harness);
  const slowRun = harness.queues.take();
  harness.code.pulls.set(7, { ...harness.code.pulls.get(7), open: false } as never);
  await harness.event('closed', 7, 'one');
  await harness.quiet();
  await harness.deliver(slowRun as never);
  await harness.quiet();
  expect(headlines(harness)).toEqual(['⏹️ Lockkeeper, `production` after merge: Closed without merging.']);
});

test.each([
  ['beside a preview', {}],
  ['without previews', onlyProduction],
])('the denial that an older version posted is replaced, %s', async (_name, events) => {
  const harness = installation(events);
  const place = { repository, pullRequest: 7, topic: 'result', environment: 'production' } as const;
  const text = `${commentMarker('main', 'production')}\n### ⛔ Lockkeeper, \`production\`: Denied by a rule.\n`;
  const section = { plan: 'main', commit: commitOf('old'), glyph: '⛔', title: 'Denied by a rule', texts: [text] };
  const at = new Date(harness.clock.now()).toISOString();
  await showSection(harness.world(), place, section, { run: section.commit, startedAt: at, progress: 0, at });
  await pushed(harness, 'one');
  expect(headlines(harness)[0]).toBe(planned);
  expect(theComment(harness)).not.toContain('Denied');
});

test('the result is shown once GitHub is back', async () => {
  const harness = installation();
  const recover = refuse(harness, outage);
  await pushed(harness, 'one');
  recover();
  await harness.sweep(15);
  expect(headlines(harness)[0]).toBe(planned);
});

test.each([1, 3, 100])('%d long merge previews and a long preview fit, with the failure first', (n) => {
  const changes = Array.from({ length: 60 }, (_, at) => changeOf(`r${at}`, { kind: 'delete' }));
  const many = Array.from({ length: 40 }, (_, at) => lineOf(`line-${at}`, { status: 'delete', changes }));
  const report = reportOf({ kind: 'plan', environment: 'production', lines: many });
  const long = mergeSectionOf(mergeRenderer(report));
  const problem = { code: 'PLAN_INVALID', message: 'It is wrong.' } as const;
  const failed = mergeSectionOf(mergeRenderer({ ...report, status: 'failed', problem }));
  const { body } = renderJoinedComment('result', 'preview', [
    renderPlanSection('result', reportOf({ lines: many })),
    ...Array.from({ length: n - 1 }, (_, at) => ({ ...long, plan: `a${at}` })),
    failed,
  ]);
  expect(body.length).toBeLessThanOrEqual(60_000);
  expect(/^### (\S+)/m.exec(body)?.[1]).toBe('❌');
  for (const part of ['It is wrong.', '**delete** `r0`', 'Lockkeeper, `preview`']) expect(body).toContain(part);
});
