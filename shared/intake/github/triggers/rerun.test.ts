import { describe, expect, test } from 'vitest';
import { commitOf, createHarness, type Harness, mona } from '../../../../test/support/harness/harness.ts';
import { submitDecision } from '../../../approvals/decisions/submit-decision.ts';
import type { Run } from '../../../model/run/run.ts';
import type { RequestedApproval } from '../../../model/run/run-approval.ts';
import { decodeRun } from '../../../model/run/run-codec.ts';
import { present } from '../../../ports/table.ts';
import { runKey } from '../../../table/keys.ts';

const lines = [{ id: 'a', things: { x: '1' } }];
const runsOf = (harness: Harness): Run[] =>
  harness.memory
    .items()
    .filter((item) => item['item'] === 'run')
    .map(decodeRun);
const checkOf = (harness: Harness, commit: string, environment = 'preview') =>
  harness.code.checks.get(`${commitOf(commit)} lockkeeper / ${environment}`);

async function rerunCheck(harness: Harness, commit: string, externalId: string): Promise<void> {
  await harness.happens({
    format: 2,
    event: 'check_run',
    action: 'rerequested',
    ...mona,
    check: { sha: commitOf(commit), externalId },
  });
  await harness.quiet();
}

async function rerunAll(harness: Harness, commit: string): Promise<void> {
  await harness.happens({
    format: 2,
    event: 'check_suite',
    action: 'rerequested',
    ...mona,
    suite: { sha: commitOf(commit) },
  });
  await harness.quiet();
}

async function comment(harness: Harness, pullRequest: number, login = 'mona', type = 'User'): Promise<void> {
  harness.code.written.set(1, { login, body: '/lockkeeper retry' });
  await harness.happens({
    format: 2,
    event: 'issue_comment',
    action: 'created',
    ...mona,
    sender: { login, type },
    comment: { pullRequest, id: 1 },
  });
  await harness.quiet();
}

/** A pull request whose run failed, because the provider refused its one write. */
async function failed(harness: Harness, commit = 'one'): Promise<Run> {
  harness.provider.faults.fail((call) => call.method === 'POST', new Error('refused'), 40);
  const run = await harness.release(7, commit, lines);
  harness.provider.faults.clear();
  expect(run.outcome).toBe('failed');
  return run;
}

describe('"Re-run" on a check', () => {
  test('retries the check’s run as a new run, attributed to the sender', async () => {
    const harness = createHarness();
    const first = await failed(harness);
    await rerunCheck(harness, 'one', first.id);
    const again = runsOf(harness).find(({ request }) => request.retryOf === first.id);
    expect(again).toMatchObject({
      outcome: 'complete',
      commit: commitOf('one'),
      pullRequest: 7,
      request: { triggeredBy: 'mona' },
    });
    expect(harness.provider.names()).toEqual(['x=1']);
    expect(checkOf(harness, 'one')).toMatchObject({ conclusion: 'success', externalId: again?.id });
  });

  test('delivered twice retries once (I10)', async () => {
    const harness = createHarness();
    const first = await failed(harness);
    await rerunCheck(harness, 'one', first.id);
    const intake = harness.memory.items().find((item) => item['event'] === 'check_run');
    await harness.memory.table.write(
      { pk: intake?.pk as string, sk: 'META' },
      { set: { status: 'recorded' } },
      { is: 'always' },
    );
    harness.queues.deliver({
      queue: 'control',
      at: harness.clock.now(),
      message: { format: 1, run: intake?.['id'] as string, group: '7101' },
    });
    await harness.quiet();
    expect(runsOf(harness)).toHaveLength(2);
  });

  test.each([
    ['of another commit', 'two', (run: Run) => run.id],
    ['that names no run of ours', 'one', () => 'somebody-elses-check'],
  ])('%s starts nothing', async (_, commit, externalId) => {
    const harness = createHarness();
    const first = await failed(harness);
    await rerunCheck(harness, commit, externalId(first));
    expect(runsOf(harness)).toHaveLength(1);
  });

  test('of another repository’s run starts nothing', async () => {
    const harness = createHarness();
    const first = await failed(harness);
    await harness.memory.table.write(
      { pk: `RUN#${first.id}`, sk: 'META' },
      { set: { repository: { ...first.repository, id: '4711' } } },
      { is: 'always' },
    );
    await rerunCheck(harness, 'one', first.id);
    expect(runsOf(harness)).toHaveLength(1);
  });

  test('of a CLI run starts nothing [SEC-88]', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    const id = await harness.command({ commit: 'one', options: { busy: 'fail', reconcile: true } });
    await harness.quiet();
    await rerunCheck(harness, 'one', id);
    await rerunAll(harness, 'one');
    expect(
      runsOf(harness).filter((run) => run.request.retryOf !== undefined || run.request.options.reconcile),
    ).toMatchObject([{ id }]);
  });

  test('of a former head commit ends as superseded and updates the check [SEC-81]', async () => {
    const harness = createHarness();
    const first = await failed(harness);
    await harness.release(7, 'two', lines);
    await rerunCheck(harness, 'one', first.id);
    expect(runsOf(harness).find(({ request }) => request.retryOf === first.id)).toMatchObject({
      outcome: 'superseded',
    });
    expect(checkOf(harness, 'one')).toMatchObject({ status: 'completed', conclusion: 'neutral' });
    expect(checkOf(harness, 'two')).toMatchObject({ conclusion: 'success' });
  });

  test('of a run awaiting approval only republishes the check', async () => {
    const harness = createHarness();
    const id = await harness.push('one', lines);
    await harness.quiet();
    harness.code.checks.clear();
    await rerunCheck(harness, 'one', id);
    expect(runsOf(harness)).toHaveLength(1);
    expect(checkOf(harness, 'one', 'production')).toMatchObject({
      status: 'completed',
      conclusion: 'action_required',
      externalId: id,
    });
  });

  test('that lists still-managed resources refreshes it', async () => {
    const harness = createHarness();
    const id = await harness.push('one', lines);
    await harness.quiet();
    const asked = await harness.run(id);
    await submitDecision(harness.world(), asked, asked.approval.request as RequestedApproval, {
      verdict: 'approve',
      person: { name: 'kim', through: 'github' },
    });
    await harness.quiet();
    await harness.push('two');
    await harness.quiet();
    harness.code.checks.clear();
    await rerunCheck(harness, 'two', `still-managed-${commitOf('two')}`);
    expect(checkOf(harness, 'two', 'production')).toMatchObject({ title: 'No plan file; 1 resource still managed' });
  });
});

describe('"Re-run all checks" of a commit', () => {
  test('runs the newest run of each scope again, and only that', async () => {
    const harness = createHarness();
    const first = await failed(harness);
    harness.clock.advance(1000);
    harness.provider.faults.fail((call) => call.method === 'POST', new Error('refused'), 40);
    await rerunCheck(harness, 'one', first.id);
    harness.provider.faults.clear();
    harness.clock.advance(1000);
    const second = runsOf(harness).find(({ request }) => request.retryOf === first.id);
    await rerunAll(harness, 'one');
    expect(runsOf(harness)).toHaveLength(3);
    expect(runsOf(harness).filter(({ request }) => request.retryOf === second?.id)).toMatchObject([
      { outcome: 'complete' },
    ]);
  });

  test('starts the runs of a missed event', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    await rerunAll(harness, 'one');
    expect(runsOf(harness)).toMatchObject([{ outcome: 'complete', pullRequest: 7 }]);
  });

  test('starts nothing for a commit that is not a head', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    await rerunAll(harness, 'elsewhere');
    expect(runsOf(harness)).toEqual([]);
  });
});

describe('/lockkeeper retry on a pull request', () => {
  test.each(['write', 'maintain', 'admin'] as const)(
    'retries the head’s newest run for a user with %s',
    async (permission) => {
      const harness = createHarness();
      harness.code.people.set('mona', permission);
      await failed(harness);
      await comment(harness, 7);
      expect(
        runsOf(harness)
          .map(({ outcome }) => outcome)
          .sort(),
      ).toEqual(['complete', 'failed']);
      expect(harness.provider.names()).toEqual(['x=1']);
    },
  );

  test.each(['triage', 'read', 'none'] as const)(
    'is ignored for a user with %s, regardless of the payload [SEC-4]',
    async (permission) => {
      const harness = createHarness();
      harness.code.people.set('mona', permission);
      await failed(harness);
      await comment(harness, 7);
      expect(runsOf(harness)).toHaveLength(1);
      expect(harness.logged.some(({ message }) => message.includes('has no write access'))).toBe(true);
    },
  );

  test('names a damaged run, and says to push again', async () => {
    const harness = createHarness();
    harness.code.people.set('mona', 'write');
    const { id } = await failed(harness);
    await harness.memory.table.write(runKey(id), { set: { repository: null } }, present);
    await comment(harness, 7);
    expect(JSON.stringify([...harness.code.comments.values()])).toMatch(
      new RegExp(`Run ${id.slice(0, 12)} of commit \\w{7} is damaged.*Push a new commit`),
    );
    expect((await harness.release(7, 'two', lines)).outcome).toBe('complete');
  });

  test('is ignored for a bot, a closed pull request, or without a finished run', async () => {
    const harness = createHarness();
    harness.code.people.set('mona', 'admin');
    const first = await failed(harness);
    await comment(harness, 7, 'mona', 'Bot');
    const pull = harness.code.pulls.get(7);
    if (pull) harness.code.pulls.set(7, { ...pull, open: false });
    await comment(harness, 7);
    harness.pull(7, 'two', lines);
    await comment(harness, 7);
    expect(runsOf(harness).map(({ id }) => id)).toEqual([first.id]);
  });
});
