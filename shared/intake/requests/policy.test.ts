import { describe, expect, test } from 'vitest';
import { commitOf, createHarness, type Harness, mona, planOf } from '../../../test/support/harness/harness.ts';
import { LockkeeperError } from '../../errors/error.ts';

const things = (name: string, value = '1') => [{ id: 'a', things: { [name]: value } }];

/** Puts a policy on the default branch's tip. */
function policy(harness: Harness, text: string, tip = 'tip'): void {
  harness.code.tips.set('main', commitOf(tip));
  harness.code.commit(commitOf(tip), 'lockkeeper.yaml', text);
}

const twoPlans = `version: 1
plans:
  - { name: site, path: site/release.plan.yaml }
  - { name: docs, path: docs/release.plan.yaml, events: { pull_request: [staging] } }
environments: { staging: {} }
`;
const broken = `version: 1
events:
  push: [prodution]
environments:
  staging: { protected: perhaps }
`;

/** Opens a pull request whose commit holds both plans. */
async function openBoth(harness: Harness): Promise<void> {
  harness.pull(7, 'one', things('root'));
  harness.code.commit(commitOf('one'), 'site/release.plan.yaml', planOf(things('site')));
  harness.code.commit(
    commitOf('one'),
    'docs/release.plan.yaml',
    planOf(things('docs')).replace('{', '{"environments":["staging"],'),
  );
  await harness.event('opened', 7, 'one');
  await harness.quiet();
}

const runs = (harness: Harness) =>
  harness.memory
    .items()
    .filter((item) => item['item'] === 'run')
    .map(
      (item) => `${(item['plan'] as { name: string }).name} ${item['environment']} ${item['kind']} ${item['outcome']}`,
    )
    .sort();

async function close(harness: Harness, commit = 'one'): Promise<void> {
  const pull = harness.code.pulls.get(7);
  if (pull) harness.code.pulls.set(7, { ...pull, open: false });
  await harness.event('closed', 7, commit);
  await harness.quiet();
}

describe('the policy of the default branch', () => {
  test('decides which plans a pull request runs, and in which environments', async () => {
    const harness = createHarness();
    policy(harness, twoPlans);
    await openBoth(harness);
    expect(runs(harness)).toEqual(['docs staging apply complete', 'site preview apply complete']);
    expect(harness.provider.names()).toEqual(['docs=1', 'site=1']);
  });

  test('ignores a plan file that it does not list', async () => {
    const harness = createHarness();
    policy(harness, 'version: 1\nevents: { pull_request: [] }\n');
    await openBoth(harness);
    expect(runs(harness)).toEqual([]);
    expect(harness.provider.writes).toEqual([]);
  });

  test('does not limit cleanup: closing also removes the resources of unlisted plans', async () => {
    const harness = createHarness();
    policy(harness, twoPlans);
    await openBoth(harness);
    policy(harness, 'version: 1\n', 'later');
    await close(harness);
    expect(harness.provider.names()).toEqual([]);
    expect(runs(harness).filter((run) => run.includes('destroy'))).toEqual([
      'docs staging destroy complete',
      'site preview destroy complete',
    ]);
  });
});

describe('an invalid policy', () => {
  test('starts nothing and fails a check that lists every error with its position', async () => {
    const harness = createHarness();
    policy(harness, broken);
    harness.pull(7, 'one', things('x'));
    await harness.event('opened', 7, 'one');
    await harness.quiet();
    expect(runs(harness)).toEqual([]);
    expect([...harness.code.checks.values()]).toMatchObject([
      {
        name: 'lockkeeper / policy',
        commit: commitOf('one'),
        externalId: `policy-${commitOf('one')}`,
        status: 'completed',
        conclusion: 'failure',
      },
    ]);
    const [check] = harness.code.checks.values();
    expect(check?.title).toBe('2 errors in lockkeeper.yaml');
    expect(check?.summary).toContain('lockkeeper.yaml:3:10');
    expect(check?.summary).toContain('lockkeeper.yaml:5:25');
    expect(harness.logged.filter(({ level }) => level === 'thrown')).toEqual([]);
    expect(harness.memory.items().filter((item) => item['kind'] === 'intake')).toMatchObject([{ status: 'done' }]);
  });

  test('is shown on a pushed commit, too', async () => {
    const harness = createHarness();
    policy(harness, broken, 'two');
    await harness.push('two', things('x'));
    await harness.quiet();
    expect(runs(harness)).toEqual([]);
    expect([...harness.code.checks.values()]).toMatchObject([{ commit: commitOf('two'), conclusion: 'failure' }]);
  });

  test('is not shown on a former head commit', async () => {
    const harness = createHarness();
    policy(harness, broken);
    harness.pull(7, 'two', things('x'));
    await harness.event('synchronize', 7, 'one');
    await harness.quiet();
    expect([...harness.code.checks.values()]).toEqual([]);
  });

  test('does not block cleanup of a closed pull request (I8)', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', things('x'));
    expect(harness.provider.names()).toEqual(['x=1']);
    policy(harness, broken);
    await close(harness);
    expect(harness.provider.names()).toEqual([]);
    expect(runs(harness)).toEqual(['main preview apply complete', 'main preview destroy complete']);
  });

  test('or an unreadable default branch only delays cleanup', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', things('x'));
    harness.code.onAsk = (question) => {
      if (question === 'defaultTip')
        throw new LockkeeperError({ code: 'CODE_HOST', message: 'there is no default branch' });
    };
    const pull = harness.code.pulls.get(7);
    if (pull) harness.code.pulls.set(7, { ...pull, open: false });
    const id = await harness.event('closed', 7, 'one');
    await harness.deliver(harness.queues.take() as NonNullable<ReturnType<typeof harness.queues.take>>);
    expect(await harness.run(id)).toMatchObject({ phase: 'preparing' });
    harness.code.onAsk = undefined;
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ kind: 'destroy', outcome: 'complete' });
    expect(harness.provider.names()).toEqual([]);
  });

  test('once fixed, lets "Re-run" start the commit’s runs and pass the check', async () => {
    const harness = createHarness();
    policy(harness, broken);
    harness.pull(7, 'one', things('x'));
    await harness.event('opened', 7, 'one');
    await harness.quiet();
    const rerun = { sha: commitOf('one'), externalId: `policy-${commitOf('one')}` };
    await harness.happens({ format: 2, event: 'check_run', action: 'rerequested', ...mona, check: rerun });
    await harness.quiet();
    expect(harness.provider.writes).toEqual([]);

    policy(harness, 'version: 1\n', 'mended');
    await harness.happens({ format: 2, event: 'check_run', action: 'rerequested', ...mona, check: rerun });
    await harness.quiet();
    expect(harness.provider.names()).toEqual(['x=1']);
    expect(harness.code.checks.get(`${commitOf('one')} lockkeeper / policy`)).toMatchObject({ conclusion: 'success' });
  });
});
