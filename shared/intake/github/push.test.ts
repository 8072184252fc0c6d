import { describe, expect, test } from 'vitest';
import { disagreements } from '../../../test/support/ports/agreement.ts';
import { commitOf, mona, openWorkbench, planOf, planPath, scopeOf, type Workbench } from '../../../test/support/ports/workbench.ts';
import { submitDecision } from '../../approvals/submit-decision.ts';
import type { Run } from '../../model/run/run.ts';
import { readHead } from '../../store/ledger/head.ts';

const lines = [{ id: 'a', things: { x: '1' } }];
const production = scopeOf('main', 'production');
const runsOf = (bench: Workbench): Run[] => bench.memory.items().filter((item) => item['item'] === 'run') as unknown as Run[];
const checkOf = (bench: Workbench, commit: string) => bench.code.checks.get(`${commitOf(commit)} lockkeeper / production`);
const commentOn = (bench: Workbench, pullRequest: number): string | undefined =>
  [...bench.code.comments].find(([key]) => key.startsWith(`${pullRequest} `) && key.includes('after the merge'))?.[1];

/** Pushes a commit to the default branch and returns its run. */
async function pushed(bench: Workbench, commit: string, changes: readonly object[] = lines): Promise<Run> {
  const id = await bench.push(commit, changes);
  await bench.quiet();
  return bench.run(id);
}

async function decide(bench: Workbench, run: Run, verdict: 'approve' | 'reject' = 'approve'): Promise<Run> {
  const question = run.question as NonNullable<Run['question']>;
  await submitDecision(bench.world(), run, question, { verdict, person: { name: 'kim', through: 'machine' } });
  await bench.quiet();
  return bench.run(run.id);
}

const released = async (bench: Workbench, commit: string, changes: readonly object[] = lines) => decide(bench, await pushed(bench, commit, changes));

describe('a push to the default branch', () => {
  test('is planned for production and applied after approval', async () => {
    const bench = openWorkbench();
    const asked = await pushed(bench, 'one');
    expect(asked).toMatchObject({ phase: 'awaiting', environment: 'production', scope: 'main', branch: 'main', commit: commitOf('one'), triggeredBy: 'mona' });
    expect(asked.pullRequest).toBeUndefined();
    expect(bench.provider.names()).toEqual([]);
    expect(checkOf(bench, 'one')).toMatchObject({ status: 'completed', conclusion: 'action_required', externalId: asked.id });

    expect(await decide(bench, asked)).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(bench.provider.names()).toEqual(['x=1']);
    expect(checkOf(bench, 'one')).toMatchObject({ conclusion: 'success' });
    expect(bench.code.comments.size).toBe(0);
    expect(disagreements(bench)).toEqual([]);
  });

  test('fails its check and writes nothing if rejected (I7)', async () => {
    const bench = openWorkbench();
    expect(await decide(bench, await pushed(bench, 'one'), 'reject')).toMatchObject({ outcome: 'rejected' });
    expect(checkOf(bench, 'one')).toMatchObject({ conclusion: 'failure' });
    expect(bench.provider.writes).toEqual([]);
  });

  test('starts nothing if only the payload claims that it is the default branch [SEC-80]', async () => {
    const bench = openWorkbench();
    bench.code.repository = { defaultBranch: 'trunk' };
    await bench.push('one', lines);
    await bench.quiet();
    expect(runsOf(bench)).toEqual([]);
    expect(bench.memory.items().filter((item) => item['kind'] === 'intake')).toMatchObject([{ status: 'done' }]);
  });

  test('delivered under two ids requests approval once and applies once (I10)', async () => {
    const bench = openWorkbench();
    const first = await bench.push('one', lines);
    const second = await bench.push('one', lines);
    await bench.quiet();
    const asking = (await Promise.all([first, second].map(bench.run))).filter((run) => run.phase === 'awaiting');
    expect(asking.length).toBeGreaterThan(0);
    const done = await decide(bench, asking.at(-1) as Run);
    expect(done.outcome).toBe('complete');
    for (const run of runsOf(bench).filter(({ phase }) => phase === 'awaiting')) await decide(bench, run);
    expect(bench.provider.names()).toEqual(['x=1']);
    expect(bench.provider.writes).toHaveLength(1);
  });

  test('starts no second run on redelivery', async () => {
    const bench = openWorkbench();
    const run = await pushed(bench, 'one');
    const [intake] = bench.memory.items().filter((item) => item['kind'] === 'intake');
    for (const message of [intake?.['id'], run.id])
      bench.queues.deliver({ queue: 'control', at: bench.clock.now(), message: { format: 1, run: message as string, group: '7101' } });
    await bench.quiet();
    expect(runsOf(bench)).toHaveLength(1);
    expect((await bench.run(run.id)).question?.q).toBe(1);
  });

  test('is superseded by a newer push before planning (P6)', async () => {
    const bench = openWorkbench();
    const first = await bench.push('one', lines);
    const second = await bench.push('two', [{ id: 'a', things: { x: '2' } }]);
    await bench.quiet();
    expect(await bench.run(first)).toMatchObject({ phase: 'done', outcome: 'superseded' });
    expect(checkOf(bench, 'one')).toBeUndefined();
    expect((await decide(bench, await bench.run(second))).outcome).toBe('complete');
    expect(bench.provider.names()).toEqual(['x=2']);
  });

  test('delivered after a newer push changes nothing', async () => {
    const bench = openWorkbench();
    bench.code.commit(commitOf('one'), planPath, planOf(lines));
    await released(bench, 'two', [{ id: 'a', things: { x: '2' } }]);
    await bench.happens({ format: 2, event: 'push', ...mona, push: { branch: 'main', sha: commitOf('one') } });
    await bench.quiet();
    expect(runsOf(bench).find(({ commit }) => commit === commitOf('one'))).toMatchObject({ outcome: 'superseded' });
    expect(bench.provider.names()).toEqual(['x=2']);
  });

  test('is superseded while awaiting approval, and its check says so', async () => {
    const bench = openWorkbench();
    const first = await pushed(bench, 'one');
    bench.clock.advance(1000);
    const second = await pushed(bench, 'two');
    expect(await bench.run(first.id)).toMatchObject({ outcome: 'superseded' });
    expect(checkOf(bench, 'one')).toMatchObject({ status: 'completed', conclusion: 'neutral' });
    expect(checkOf(bench, 'two')).toMatchObject({ conclusion: 'action_required' });
    expect(bench.memory.peek(`SCOPE#${production}`, 'SURFACE')?.['check']).toMatchObject({ commit: commitOf('two'), run: second.id });
    expect((await decide(bench, second)).outcome).toBe('complete');
  });

  test('writes nothing if superseded between approval and the approval check (I7)', async () => {
    const bench = openWorkbench();
    const asked = await pushed(bench, 'one');
    bench.code.tips.set('main', commitOf('two'));
    expect(await decide(bench, asked)).toMatchObject({ outcome: 'superseded' });
    expect(bench.provider.writes).toEqual([]);
  });

  test('applies an older commit after a force push', async () => {
    const bench = openWorkbench();
    bench.code.history.push(commitOf('one'), commitOf('two'));
    await released(bench, 'one');
    await released(bench, 'two', [{ id: 'a', things: { x: '2' } }]);
    expect((await released(bench, 'one')).outcome).toBe('complete');
    expect(bench.provider.names()).toEqual(['x=1']);
  });

  test('without a plan file keeps managed resources and lists them in a check', async () => {
    const bench = openWorkbench();
    await released(bench, 'one');
    const writes = bench.provider.writes.length;
    await bench.push('two');
    await bench.quiet();
    expect(bench.provider.writes).toHaveLength(writes);
    expect(checkOf(bench, 'two')).toMatchObject({ conclusion: 'neutral', title: 'No plan file; 1 resource still managed' });
    expect(checkOf(bench, 'two')?.summary).not.toContain('close the pull request');
  });

  test('publishes nothing if the repository never had a plan file', async () => {
    const bench = openWorkbench();
    await bench.push('one');
    await bench.quiet();
    expect([runsOf(bench), bench.code.checks.size]).toEqual([[], 0]);
  });

  test('is retried by the schedule after being dead-lettered', async () => {
    const bench = openWorkbench();
    const id = await bench.push('one', lines);
    let asked = 0;
    bench.code.onAsk = (question) => {
      if (question === 'branchTip' && runsOf(bench).length > 0 && ++asked < 40) throw new Error('GitHub is unavailable');
    };
    await bench.quiet();
    expect(await bench.run(id)).toMatchObject({ phase: 'done', outcome: 'failed' });
    bench.code.onAsk = undefined;
    await bench.sweep(20);
    expect(await bench.run(id)).toMatchObject({ phase: 'awaiting' });
  });
});

describe('a pushed commit’s approval request', () => {
  /** A merged pull request whose merge is commit `one`. */
  function merged(): Workbench {
    const bench = openWorkbench();
    bench.code.pulls.set(7, { number: 7, open: false, head: { sha: commitOf('head'), branch: 'feat-7', fork: false } });
    bench.code.merged.set(commitOf('one'), 7);
    return bench;
  }

  test('is posted on the merged pull request and updated after the decision', async () => {
    const bench = merged();
    const asked = await pushed(bench, 'one');
    expect(commentOn(bench, 7)).toContain('Waiting for approval');
    await decide(bench, asked);
    expect(commentOn(bench, 7)).toContain('1 line applied');
    expect(bench.code.comments.size).toBe(1);
  });

  test.each([
    ['rejected', 'Rejected', (bench: Workbench, run: Run) => decide(bench, run, 'reject')],
    ['expired', 'Expired without approval', (bench: Workbench) => bench.sweep(25 * 60)],
    [
      'superseded',
      'Superseded',
      async (bench: Workbench) => {
        bench.clock.advance(1000);
        await pushed(bench, 'two');
      },
    ],
  ])('is reported as %s', async (_, text, end) => {
    const bench = merged();
    await end(bench, await pushed(bench, 'one'));
    expect(commentOn(bench, 7)).toContain(text);
    expect(commentOn(bench, 7)).not.toContain('Waiting for approval');
  });

  test('does not turn into a destroy when the pull request’s close event arrives late', async () => {
    const bench = merged();
    const done = await decide(bench, await pushed(bench, 'one'));
    expect(done.pullRequest).toBeUndefined();
    await bench.happens({
      format: 1,
      event: 'pull_request',
      action: 'closed',
      ...mona,
      pullRequest: { number: 7, headSha: commitOf('head'), headBranch: 'feat-7', fork: false },
    });
    await bench.quiet();
    expect(bench.provider.names()).toEqual(['x=1']);
    expect((await readHead(bench.memory.table, production))?.tombstone).toBeUndefined();
  });

  test('is not posted if the plan has no changes', async () => {
    const bench = merged();
    await decide(bench, await pushed(bench, 'zero'));
    expect(await pushed(bench, 'one')).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(commentOn(bench, 7)).toBeUndefined();
    expect(checkOf(bench, 'one')).toMatchObject({ conclusion: 'success' });
  });

  test('skips only the comment if the pull request lookup fails', async () => {
    const bench = merged();
    bench.code.onAsk = (question) => {
      if (question === 'mergedPullRequest') throw new Error('GitHub is unavailable');
    };
    expect(await pushed(bench, 'one')).toMatchObject({ phase: 'awaiting' });
    expect(checkOf(bench, 'one')).toMatchObject({ conclusion: 'action_required' });
  });
});

describe('a run that waits in production for a deployment', () => {
  const site = [
    { id: 'a', things: { a: '1' } },
    { id: 'b', things: { b: { from: 'a.url' } } },
  ];

  test('resumes under its approval when the tip’s deployment finishes', async () => {
    const bench = openWorkbench();
    const run = await released(bench, 'one', site);
    expect(run).toMatchObject({ phase: 'waiting', outcome: 'partial' });
    await bench.deployed('one', 'success');
    await bench.quiet();
    expect(await bench.run(run.id)).toMatchObject({ phase: 'done', outcome: 'complete', round: 2, question: { q: 1 } });
    expect(bench.provider.names()).toHaveLength(2);
  });

  test('is not woken by deployments of other commits', async () => {
    const bench = openWorkbench();
    const run = await released(bench, 'one', site);
    await bench.deployed('elsewhere', 'success');
    await bench.quiet();
    expect(await bench.run(run.id)).toMatchObject({ phase: 'waiting', round: run.round });
    expect((await readHead(bench.memory.table, production))?.notes).toEqual([]);
  });

  test('is superseded when its deployment finishes after a newer push', async () => {
    const bench = openWorkbench();
    const run = await released(bench, 'one', site);
    expect(run.phase).toBe('waiting');
    bench.code.tips.set('main', commitOf('two'));
    await bench.deployed('one', 'success');
    await bench.quiet();
    expect(await bench.run(run.id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
  });

  test('does not wait for a deployment that already finished', async () => {
    const bench = openWorkbench();
    await bench.deployed('one', 'success');
    await bench.quiet();
    expect(await released(bench, 'one', site)).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(bench.provider.names()).toHaveLength(2);
  });
});
