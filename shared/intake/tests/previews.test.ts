import { describe, expect, test } from 'vitest';
import { commitOf, createHarness, type Harness, planOf, planPath } from '../../../test/support/harness/harness.ts';
import { always } from '../../ports/table.ts';
import {
  commentRetry,
  editPull,
  limitPreviews,
  openPreview,
  queueSweep,
  setLabel,
  sweepAll,
  thingsOf,
} from './previews.fixture.ts';

const day = 24 * 60;

function limited(previews: object, more?: object): Harness {
  const harness = createHarness();
  limitPreviews(harness, previews, more);
  return harness;
}

async function opened(harness: Harness, ...numbers: number[]): Promise<void> {
  for (const number of numbers) {
    await openPreview(harness, number);
    await harness.quiet();
  }
}

/** Delivers all due messages at once, so that their requests interleave. */
async function deliverTogether(harness: Harness): Promise<void> {
  const due = [];
  for (let message = harness.queues.take(); message; message = harness.queues.take()) due.push(message);
  await Promise.all(due.map(harness.deliver));
}

const commentsOf = ({ code }: Harness): string => [...code.comments.values()].join('\n');

const twoPlans = {
  plans: [
    { name: 'main', path: planPath },
    { name: 'api', path: 'api.yaml' },
  ],
};
const addApiPlan = ({ code }: Harness, number: number): void =>
  code.commit(commitOf(`pr${number}`), 'api.yaml', planOf([{ id: 'b', things: { [`api${number}`]: '1' } }]));

describe('the limit on previews', () => {
  test('[MUT-250] holds when pull requests ask for a place at the same time', async () => {
    const harness = limited({ max: 2 });
    for (const number of [1, 2, 3, 4, 5]) await openPreview(harness, number);
    await deliverTogether(harness);
    await deliverTogether(harness);
    await harness.quiet();
    expect(thingsOf(harness)).toHaveLength(2);
  });

  test('[MUT-251] counts earlier previews, and evicts none when it is lower than their number', async () => {
    const harness = createHarness();
    await opened(harness, 1, 2);
    limitPreviews(harness, { max: 1 });
    await opened(harness, 3);
    await sweepAll(harness);
    expect(thingsOf(harness)).toEqual(['pr1', 'pr2']);
    await harness.close(1, 'pr1');
    expect(thingsOf(harness)).toEqual(['pr2']);
    await harness.close(2, 'pr2');
    expect(thingsOf(harness)).toEqual(['pr3']);
  });

  test('gives a pull request one place for all its plans', async () => {
    const harness = limited({ max: 1 }, twoPlans);
    for (const number of [1, 2]) addApiPlan(harness, number);
    await opened(harness, 1, 2);
    expect(thingsOf(harness)).toEqual(['api1', 'pr1']);
    await harness.close(1, 'pr1');
    expect(thingsOf(harness)).toEqual(['api2', 'pr2']);
  });

  test('keeps a free place for the pull request that has waited, not for a new one', async () => {
    const harness = limited({ max: 1 });
    await opened(harness, 1, 2);
    limitPreviews(harness, { max: 2 });
    await opened(harness, 3);
    await sweepAll(harness);
    expect(thingsOf(harness)).toEqual(['pr1', 'pr2']);
  });

  test('passes over a waiting pull request that lost its plan file or was closed unreported', async () => {
    const harness = limited({ max: 1 });
    await opened(harness, 1, 2, 3, 4);
    editPull(harness, 2, { head: { sha: commitOf('no plan'), branch: 'feat-2', fork: false } });
    editPull(harness, 3, { open: false });
    await harness.close(1, 'pr1');
    for (let sweeps = 0; sweeps < 2; sweeps += 1) await sweepAll(harness);
    expect(thingsOf(harness)).toEqual(['pr4']);
  });

  test('is freed by expiry and by a manual destroy', async () => {
    const harness = limited({ max: 1, idle: '1d' });
    await opened(harness, 1, 2, 3);
    await sweepAll(harness, day + 1);
    expect(thingsOf(harness)).toEqual(['pr2']);
    await harness.command({ intent: 'destroy', commit: 'pr2', scope: 'pr-2', branch: 'feat-2', pullRequest: 2 });
    await harness.quiet();
    expect(thingsOf(harness)).toEqual(['pr3']);
  });
});

describe('expiry', () => {
  test('[MUT-252] is checked again under the lease, where a retry may have come first', async () => {
    const harness = limited({ idle: '1d' });
    await opened(harness, 1);
    await queueSweep(harness, day + 1);
    await deliverTogether(harness);
    const held = [];
    for (let message = harness.queues.take(); message; message = harness.queues.take()) held.push(message);
    await commentRetry(harness, 1);
    await harness.quiet();
    expect(held).not.toEqual([]);
    for (const message of held) await harness.deliver(message);
    await harness.quiet();
    expect(harness.provider.writes.map(({ method }) => method)).toEqual(['POST']);
  });

  test('[MUT-253] is not undone by a repeated event, nor by a renamed plan', async () => {
    const harness = limited({ idle: '1d' });
    await opened(harness, 1);
    await sweepAll(harness, day + 1);
    await harness.event('synchronize', 1, 'pr1');
    await harness.quiet();
    limitPreviews(harness, { idle: '1d' }, { plans: [{ name: 'web', path: planPath }] });
    harness.code.updated.set(1, harness.clock.now());
    for (let sweeps = 0; sweeps < 2; sweeps += 1) await sweepAll(harness);
    expect(thingsOf(harness)).toEqual([]);
  });

  test('is undone by a retry even if the pull request’s runs are too old to be listed', async () => {
    const harness = limited({ idle: '1d' });
    await opened(harness, 1);
    await sweepAll(harness, day + 1);
    for (const { pk, sk } of harness.memory.items((item) => item['item'] === 'run'))
      await harness.memory.table.write({ pk, sk }, { delete: true }, always);
    await commentRetry(harness, 1);
    await harness.quiet();
    expect(thingsOf(harness)).toEqual(['pr1']);
  });

  test('of every plan is postponed by a retry that repeats only the failed one', async () => {
    const harness = limited({ idle: '1d' }, twoPlans);
    harness.code.commit(commitOf('pr1'), 'api.yaml', 'nonsense');
    await opened(harness, 1);
    await sweepAll(harness, day - 60);
    expect(commentsOf(harness)).toMatch(/`main` \| Applied: 1 created · ⚠️ \*\*expires soon/);
    await commentRetry(harness, 1);
    await harness.quiet();
    await sweepAll(harness, 120);
    expect(thingsOf(harness)).toEqual(['pr1']);
    expect(commentsOf(harness)).not.toMatch(/expires soon/i);
  });

  test('[SEC-250] and a missing label leave resources of a protected environment alone', async () => {
    const harness = createHarness();
    const environments = (staging: object) => ({ preview: { previews: { idle: '1d', label: 'preview' } }, staging });
    limitPreviews(harness, {}, { environments: environments({}) });
    harness.pull(1, 'pr1', [{ id: 'a', environment: 'staging', things: { pr1: '1' } }]);
    await setLabel(harness, 1, 'labeled');
    await harness.quiet();
    limitPreviews(harness, {}, { environments: environments({ protected: true }) });
    await sweepAll(harness, 2 * day);
    await setLabel(harness, 1, 'unlabeled');
    await harness.quiet();
    expect(thingsOf(harness)).toEqual(['pr1']);
    expect(harness.memory.items((item) => item['kind'] === 'destroy')).toEqual([]);
    expect(commentsOf(harness)).not.toContain('will be removed');
  });
});

describe('a label', () => {
  test('[SEC-251] counts only if GitHub shows it, whatever the event says', async () => {
    const harness = limited({ label: 'preview' });
    await opened(harness, 1);
    await openPreview(harness, 2, { labels: ['preview'] });
    await harness.quiet();
    await setLabel(harness, 1, 'labeled');
    await setLabel(harness, 2, 'unlabeled');
    editPull(harness, 1, { labels: [] });
    editPull(harness, 2, { labels: ['preview'] });
    await harness.quiet();
    expect(harness.provider.writes.map(({ method, name }) => `${method} ${name}`)).toEqual(['POST pr2']);
  });

  test('gives an excluded bot no preview', async () => {
    const harness = limited({ label: 'preview' }, { exclude_bots: true });
    await openPreview(harness, 1, { openedBy: { login: 'dependabot[bot]', bot: true } });
    await setLabel(harness, 1, 'labeled');
    await harness.quiet();
    expect(thingsOf(harness)).toEqual([]);
  });
});

test('[MUT-254] a plan with paths runs if the changed files are unknown', async () => {
  const harness = limited({}, { plans: [{ name: 'main', path: planPath, paths: ['web'] }] });
  await opened(harness, 1);
  expect(thingsOf(harness)).toEqual(['pr1']);
});

test('a local run ignores the rules', async () => {
  const harness = createHarness('local');
  limitPreviews(harness, { label: 'preview' });
  await opened(harness, 1);
  expect(thingsOf(harness)).toEqual(['pr1']);
});
