import { describe, expect, test } from 'vitest';
import {
  commitOf,
  createHarness,
  type Harness,
  mona,
  planOf,
  planPath,
  scopeOf,
} from '../../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../../test/support/invariants/consistency.ts';
import { submitDecision } from '../../../approvals/decisions/submit-decision.ts';
import type { Run } from '../../../model/run/run.ts';
import type { RequestedApproval } from '../../../model/run/run-approval.ts';
import { decodeRun } from '../../../model/run/run-codec.ts';
import { readHead } from '../../../store/ledger/head.ts';

const lines = [{ id: 'a', things: { x: '1' } }];
const production = scopeOf('main', 'production');
const runsOf = (harness: Harness): Run[] =>
  harness.memory
    .items()
    .filter((item) => item['item'] === 'run')
    .map(decodeRun);
const checkOf = (harness: Harness, commit: string) =>
  harness.code.checks.get(`${commitOf(commit)} lockkeeper / production`);
const commentOn = (harness: Harness, pullRequest: number): string | undefined =>
  [...harness.code.comments].find(([key]) => key.startsWith(`${pullRequest} `) && key.includes('after the merge'))?.[1];

/** Pushes a commit to the default branch and returns its run. */
async function pushed(harness: Harness, commit: string, changes: readonly object[] = lines): Promise<Run> {
  const id = await harness.push(commit, changes);
  await harness.quiet();
  return harness.run(id);
}

async function decide(harness: Harness, run: Run, verdict: 'approve' | 'reject' = 'approve'): Promise<Run> {
  const question = run.approval.request as RequestedApproval;
  await submitDecision(harness.world(), run, question, { verdict, person: { name: 'kim', through: 'github' } });
  await harness.quiet();
  return harness.run(run.id);
}

const released = async (harness: Harness, commit: string, changes: readonly object[] = lines) =>
  decide(harness, await pushed(harness, commit, changes));

describe('a push to the default branch', () => {
  test('is planned for production and applied after approval', async () => {
    const harness = createHarness();
    const asked = await pushed(harness, 'one');
    expect(asked).toMatchObject({
      phase: 'awaiting',
      environment: 'production',
      scope: 'main',
      branch: 'main',
      commit: commitOf('one'),
      request: { triggeredBy: 'mona' },
    });
    expect(asked.pullRequest).toBeUndefined();
    expect(harness.provider.names()).toEqual([]);
    expect(checkOf(harness, 'one')).toMatchObject({
      status: 'completed',
      conclusion: 'action_required',
      externalId: asked.id,
    });

    expect(await decide(harness, asked)).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(harness.provider.names()).toEqual(['x=1']);
    expect(checkOf(harness, 'one')).toMatchObject({ conclusion: 'success' });
    expect(harness.code.comments.size).toBe(0);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('fails its check and writes nothing if rejected (I7)', async () => {
    const harness = createHarness();
    expect(await decide(harness, await pushed(harness, 'one'), 'reject')).toMatchObject({ outcome: 'rejected' });
    expect(checkOf(harness, 'one')).toMatchObject({ conclusion: 'failure' });
    expect(harness.provider.writes).toEqual([]);
  });

  test('starts nothing if only the payload claims that it is the default branch [SEC-80]', async () => {
    const harness = createHarness();
    harness.code.repository = { defaultBranch: 'trunk' };
    await harness.push('one', lines);
    await harness.quiet();
    expect(runsOf(harness)).toEqual([]);
    expect(harness.memory.items().filter((item) => item['kind'] === 'intake')).toMatchObject([{ status: 'done' }]);
  });

  test('delivered under two ids requests approval once and applies once (I10)', async () => {
    const harness = createHarness();
    const first = await harness.push('one', lines);
    const second = await harness.push('one', lines);
    await harness.quiet();
    const asking = (await Promise.all([first, second].map(harness.run))).filter((run) => run.phase === 'awaiting');
    expect(asking.length).toBeGreaterThan(0);
    const done = await decide(harness, asking.at(-1) as Run);
    expect(done.outcome).toBe('complete');
    for (const run of runsOf(harness).filter(({ phase }) => phase === 'awaiting')) await decide(harness, run);
    expect(harness.provider.names()).toEqual(['x=1']);
    expect(harness.provider.writes).toHaveLength(1);
  });

  test('starts no second run on redelivery', async () => {
    const harness = createHarness();
    const run = await pushed(harness, 'one');
    const [intake] = harness.memory.items().filter((item) => item['kind'] === 'intake');
    for (const message of [intake?.['id'], run.id])
      harness.queues.deliver({
        queue: 'control',
        at: harness.clock.now(),
        message: { format: 1, run: message as string, group: '7101' },
      });
    await harness.quiet();
    expect(runsOf(harness)).toHaveLength(1);
    expect((await harness.run(run.id)).approval.request?.q).toBe(1);
  });

  test('is superseded by a newer push before planning (P6)', async () => {
    const harness = createHarness();
    const first = await harness.push('one', lines);
    const second = await harness.push('two', [{ id: 'a', things: { x: '2' } }]);
    await harness.quiet();
    expect(await harness.run(first)).toMatchObject({ phase: 'done', outcome: 'superseded' });
    expect(checkOf(harness, 'one')).toBeUndefined();
    expect((await decide(harness, await harness.run(second))).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual(['x=2']);
  });

  test('delivered after a newer push changes nothing', async () => {
    const harness = createHarness();
    harness.code.commit(commitOf('one'), planPath, planOf(lines));
    await released(harness, 'two', [{ id: 'a', things: { x: '2' } }]);
    await harness.happens({ format: 2, event: 'push', ...mona, push: { branch: 'main', sha: commitOf('one') } });
    await harness.quiet();
    expect(runsOf(harness).find(({ commit }) => commit === commitOf('one'))).toMatchObject({ outcome: 'superseded' });
    expect(harness.provider.names()).toEqual(['x=2']);
  });

  test('is superseded while awaiting approval, and its check says so', async () => {
    const harness = createHarness();
    const first = await pushed(harness, 'one');
    harness.clock.advance(1000);
    const second = await pushed(harness, 'two');
    expect(await harness.run(first.id)).toMatchObject({ outcome: 'superseded' });
    expect(checkOf(harness, 'one')).toMatchObject({ status: 'completed', conclusion: 'neutral' });
    expect(checkOf(harness, 'two')).toMatchObject({ conclusion: 'action_required' });
    expect(harness.code.checks.get(`${commitOf('two')} lockkeeper / production`)).toMatchObject({
      externalId: second.id,
    });
    expect((await decide(harness, second)).outcome).toBe('complete');
  });

  test('writes nothing if superseded between approval and the approval check (I7)', async () => {
    const harness = createHarness();
    const asked = await pushed(harness, 'one');
    harness.code.tips.set('main', commitOf('two'));
    expect(await decide(harness, asked)).toMatchObject({ outcome: 'superseded' });
    expect(harness.provider.writes).toEqual([]);
  });

  test('applies an older commit after a force push', async () => {
    const harness = createHarness();
    harness.code.history.push(commitOf('one'), commitOf('two'));
    await released(harness, 'one');
    await released(harness, 'two', [{ id: 'a', things: { x: '2' } }]);
    expect((await released(harness, 'one')).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual(['x=1']);
  });

  test('without a plan file keeps managed resources and lists them in a check', async () => {
    const harness = createHarness();
    await released(harness, 'one');
    const writes = harness.provider.writes.length;
    await harness.push('two');
    await harness.quiet();
    expect(harness.provider.writes).toHaveLength(writes);
    expect(checkOf(harness, 'two')).toMatchObject({
      conclusion: 'neutral',
      title: 'No plan file; 1 resource still managed',
    });
    expect(checkOf(harness, 'two')?.summary).not.toContain('close the pull request');
  });

  test('publishes nothing if the repository never had a plan file', async () => {
    const harness = createHarness();
    await harness.push('one');
    await harness.quiet();
    expect([runsOf(harness), harness.code.checks.size]).toEqual([[], 0]);
  });

  test('is retried by the schedule after being dead-lettered', async () => {
    const harness = createHarness();
    const id = await harness.push('one', lines);
    let asked = 0;
    harness.code.onAsk = (question) => {
      if (question === 'branchTip' && runsOf(harness).length > 0 && ++asked < 40)
        throw new Error('GitHub is unavailable');
    };
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'failed' });
    harness.code.onAsk = undefined;
    await harness.sweep(20);
    expect(await harness.run(id)).toMatchObject({ phase: 'awaiting' });
  });
});

describe('a pushed commit’s approval request', () => {
  /** A merged pull request whose merge is commit `one`. */
  function merged(): Harness {
    const harness = createHarness();
    harness.code.pulls.set(7, {
      number: 7,
      open: false,
      head: { sha: commitOf('head'), branch: 'feat-7', fork: false },
    });
    harness.code.merged.set(commitOf('one'), 7);
    return harness;
  }

  test('is posted on the merged pull request and updated after the decision', async () => {
    const harness = merged();
    const asked = await pushed(harness, 'one');
    expect(commentOn(harness, 7)).toContain('Waiting for approval');
    await decide(harness, asked);
    expect(commentOn(harness, 7)).toContain('Applied: 1 created');
    expect(harness.code.comments.size).toBe(1);
  });

  test.each([
    ['rejected', 'Rejected', (harness: Harness, run: Run) => decide(harness, run, 'reject')],
    ['expired', 'Expired without approval', (harness: Harness) => harness.sweep(25 * 60)],
    [
      'superseded',
      'Superseded',
      async (harness: Harness) => {
        harness.clock.advance(1000);
        await pushed(harness, 'two');
      },
    ],
  ])('is reported as %s', async (_, text, end) => {
    const harness = merged();
    await end(harness, await pushed(harness, 'one'));
    expect(commentOn(harness, 7)).toContain(text);
    expect(commentOn(harness, 7)).not.toContain('Waiting for approval');
  });

  test('does not turn into a destroy when the pull request’s close event arrives late', async () => {
    const harness = merged();
    const done = await decide(harness, await pushed(harness, 'one'));
    expect(done.pullRequest).toBeUndefined();
    await harness.happens({
      format: 1,
      event: 'pull_request',
      action: 'closed',
      ...mona,
      pullRequest: { number: 7, headSha: commitOf('head'), headBranch: 'feat-7', fork: false },
    });
    await harness.quiet();
    expect(harness.provider.names()).toEqual(['x=1']);
    expect((await readHead(harness.memory.table, production))?.tombstone).toBeUndefined();
  });

  test('is not posted if the plan has no changes', async () => {
    const harness = merged();
    await decide(harness, await pushed(harness, 'zero'));
    expect(await pushed(harness, 'one')).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(commentOn(harness, 7)).toBeUndefined();
    expect(checkOf(harness, 'one')).toMatchObject({ conclusion: 'success' });
  });

  test('skips only the comment if the pull request lookup fails', async () => {
    const harness = merged();
    harness.code.onAsk = (question) => {
      if (question === 'mergedPullRequest') throw new Error('GitHub is unavailable');
    };
    expect(await pushed(harness, 'one')).toMatchObject({ phase: 'awaiting' });
    expect(checkOf(harness, 'one')).toMatchObject({ conclusion: 'action_required' });
  });
});

describe('a run that waits in production for a deployment', () => {
  const site = [
    { id: 'a', things: { a: '1' } },
    { id: 'b', things: { b: { from: 'a.url' } } },
  ];

  test('resumes under its approval when the tip’s deployment finishes', async () => {
    const harness = createHarness();
    const run = await released(harness, 'one', site);
    expect(run).toMatchObject({ phase: 'waiting', outcome: 'partial' });
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({
      phase: 'done',
      outcome: 'complete',
      round: 2,
      approval: { request: { q: 1 } },
    });
    expect(harness.provider.names()).toHaveLength(2);
  });

  test('is not woken by deployments of other commits', async () => {
    const harness = createHarness();
    const run = await released(harness, 'one', site);
    await harness.deployed('elsewhere', 'success');
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'waiting', round: run.round });
    expect((await readHead(harness.memory.table, production))?.notes).toEqual([]);
  });

  test('is superseded when its deployment finishes after a newer push', async () => {
    const harness = createHarness();
    const run = await released(harness, 'one', site);
    expect(run.phase).toBe('waiting');
    harness.code.tips.set('main', commitOf('two'));
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
  });

  test('does not wait for a deployment that already finished', async () => {
    const harness = createHarness();
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect(await released(harness, 'one', site)).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(harness.provider.names()).toHaveLength(2);
  });
});
