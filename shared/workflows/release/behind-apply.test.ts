import { describe, expect, test } from 'vitest';
import { wake } from '../../../test/support/harness/approvals.ts';
import { deployedTiming } from '../../../test/support/harness/cloud-harness.ts';
import { pass } from '../../../test/support/harness/deliver-until.ts';
import { commitOf, type Harness, maintainer, planOf, planPath } from '../../../test/support/harness/harness.ts';
import { createStackHarness, stackLine, stacksPolicy } from '../../../test/support/harness/stacks.ts';
import { controlStep } from '../../dispatch/control-step.ts';
import { type RunWithRequest, requestKeyOf } from '../../model/run/run.ts';
import { policyPath } from '../../policy/policy.ts';
import { lockWaits } from '../../render/text/run/lock-waits.ts';
import { waitsOf } from '../../reporting/status/waits.ts';
import { recordDecision } from '../../store/approvals/decision.ts';
import { claimStep } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';

const minute = 60_000;
const net = (value: string, more: object = {}) => [stackLine('net', { a: value }, more)];
const checkOf = ({ code }: Harness, commit: string, environment = 'production') =>
  code.checks.get(`${commitOf(commit)} lockkeeper / ${environment}`);
const commentsOn = ({ code }: Harness, pull: number): string =>
  [...code.comments].flatMap(([key, body]) => (key.startsWith(`${pull} `) ? [body] : [])).join('\n');
const messagesOf = ({ queues }: Harness, run: string) =>
  queues.waiting().filter(({ message }) => 'run' in message && message.run === run);

/** A harness whose first applying job holds the state lock until `finish`. */
function slowStacks() {
  const stacks = createStackHarness({ timing: deployedTiming });
  const { harness } = stacks;
  let isSlow = true;
  stacks.instead = (work) => {
    if (!isSlow || work.do === 'plan' || work.variables['a'] !== 'one') return undefined;
    stacks.lock = { who: 'root@build', id: 'lock-id' };
    return 'works';
  };
  async function merge(commit: string, pull: number): Promise<string> {
    harness.clock.advance(1000);
    harness.code.commit(commitOf(commit), policyPath, stacksPolicy({ time_limit: '6h' }));
    harness.code.merged.set(commitOf(commit), pull);
    harness.code.history.push(commitOf(commit));
    const id = await harness.push(commit, net(commit));
    await pass(harness, minute);
    return id;
  }
  async function approve(id: string, reason = 'Go ahead'): Promise<void> {
    const run = (await harness.run(id)) as RunWithRequest;
    const at = isoNow(harness.clock);
    await recordDecision(harness.world(), requestKeyOf(run), { verdict: 'approve', person: maintainer, at, reason });
    await wake(harness, run);
    await pass(harness, minute);
  }
  async function finish(lock?: typeof stacks.lock): Promise<void> {
    [isSlow, stacks.lock] = [false, lock];
    await pass(harness, 2 * minute);
  }
  async function sweeps(count: number): Promise<void> {
    for (let sweep = 0; sweep < count; sweep++) await harness.sweepOnce().then(() => pass(harness, 15 * minute));
  }
  return { stacks, harness, merge, approve, finish, sweeps };
}

async function applyingRelease() {
  const slow = slowStacks();
  const first = await slow.merge('one', 1);
  await slow.approve(first);
  return { ...slow, first };
}

describe('the comment of an approved release', () => {
  test('says that it is applying and who approved, then gives the result', async () => {
    const { harness, merge, approve, finish } = slowStacks();
    const id = await merge('one', 1);
    expect(commentsOn(harness, 1)).toMatch(/Waiting for approval.*reject/s);
    await approve(id, 'The password is canary-in-a-reason');
    expect(commentsOn(harness, 1)).toMatch(/Approved, applying: 1 to create.*kim.*thing\.a/s);
    expect(commentsOn(harness, 1)).not.toMatch(/approval|reject|Expires|canary/i);
    await finish();
    expect(commentsOn(harness, 1)).toContain('Applied: 1 ');
  });

  test('is corrected after GitHub refused the update, which does not hold up the apply', async () => {
    const { harness, merge, approve, sweeps } = slowStacks();
    const id = await merge('one', 1);
    harness.code.onAsk = (question) => {
      if (question === 'channels') throw new Error('no connection');
    };
    await approve(id);
    expect([(await harness.run(id)).phase, commentsOn(harness, 1)]).toEqual([
      'applying',
      expect.stringContaining('Waiting for approval'),
    ]);
    harness.code.onAsk = undefined;
    await sweeps(1);
    expect(commentsOn(harness, 1)).toContain('Approved, applying');
  });
});

describe('a merge during an apply', () => {
  test('waits with a queued check and one message, and asks for approval afterwards', async () => {
    const { stacks, harness, first, merge, approve, finish, sweeps } = await applyingRelease();
    const second = await merge('two', 2);
    await sweeps(8);
    expect(checkOf(harness, 'two')).toMatchObject({
      status: 'queued',
      title: `Waiting for run ${first.slice(0, 12)}`,
      summary: expect.stringContaining(commitOf('one').slice(0, 7)),
    });
    expect(await waitsOf(harness.world(), await harness.run(second))).toMatchObject([
      { text: expect.stringContaining(first.slice(0, 12)) },
    ]);
    expect([messagesOf(harness, second).length, stacks.jobs()]).toEqual([1, ['plan', 'apply']]);
    await finish();
    expect(commentsOn(harness, 2)).toContain('Waiting for approval: 1 to update');
    await approve(second);
    expect(await harness.run(second)).toMatchObject({ outcome: 'complete', round: 1 });
    expect([...stacks.state().live]).toEqual([['thing.a', 'two']]);
  });

  test('gives way to a later merge, and its check ends', async () => {
    const { harness, merge, finish, sweeps } = await applyingRelease();
    const [second, third] = [await merge('two', 2), await merge('three', 3)];
    await finish();
    await sweeps(1);
    expect([(await harness.run(second)).outcome, (await harness.run(third)).phase]).toEqual(['superseded', 'awaiting']);
    expect(checkOf(harness, 'two')).toMatchObject({ status: 'completed' });
  });

  test('survives constant wakes, and one that meets its step’s claim for minutes', async () => {
    const { harness, merge, finish } = await applyingRelease();
    const run = await harness.run(await merge('two', 2));
    for (let count = 0; count < 30; count++) await wake(harness, run).then(() => pass(harness, minute));
    await claimStep(harness.world(), await harness.run(run.id));
    await controlStep(harness.world(), { format: 1, run: run.id, group: run.repository.id });
    await pass(harness, 5 * minute);
    expect(messagesOf(harness, run.id)).toHaveLength(1);
    await finish();
    expect((await harness.run(run.id)).phase).toBe('awaiting');
  });

  test('still fails in the end if each of its steps crashes', async () => {
    const { harness, merge, finish, sweeps } = await applyingRelease();
    const second = await merge('two', 2);
    harness.code.onAsk = (question) => {
      if (question === 'file') throw new Error('a fault of the controller');
    };
    await finish();
    await sweeps(2);
    expect(await harness.run(second)).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'INTERRUPTED' } },
    });
  });
});

test('a run of the commit that is being applied leaves its check alone', async () => {
  const { harness } = await applyingRelease();
  const again = { commit: 'one', environment: 'production', scope: 'main', branch: 'main' };
  const id = await harness.command({ ...again, options: { busy: 'wait' } });
  await pass(harness, minute);
  expect((await harness.run(id)).phase).toBe('preparing');
  expect(checkOf(harness, 'one')).toMatchObject({ status: 'in_progress' });
});

test('a push during a preview’s apply is queued, and its check does not pass if it is never applied', async () => {
  const { stacks, harness, finish, sweeps } = slowStacks();
  const ids: string[] = [];
  for (const commit of ['one', 'two', 'three']) {
    harness.pull(7, commit, net(commit));
    ids.push(await harness.event('synchronize', 7, commit));
    await pass(harness, minute);
  }
  const queued = { status: 'queued', title: `Waiting for run ${ids[0]?.slice(0, 12)}` };
  expect([checkOf(harness, 'two', 'preview'), checkOf(harness, 'three', 'preview')]).toMatchObject([queued, queued]);
  await finish();
  await sweeps(1);
  expect(['two', 'three'].map((commit) => checkOf(harness, commit, 'preview')?.conclusion)).toEqual([
    'cancelled',
    'success',
  ]);
  expect([...stacks.state().live]).toEqual([['thing.a', 'three']]);
});

describe.each([
  ['of the same scope', { environment: 'production', scope: 'main' }, {}],
  [
    'of a line that was renamed and moved',
    { environment: 'production', scope: 'main' },
    { id: 'vpc', path: 'infra/vpc' },
  ],
  ['of another scope', { environment: 'preview', scope: 'branch-x' }, {}],
])('a plan %s that meets the apply’s state lock', (_name, place, line) => {
  async function planning() {
    const release = await applyingRelease();
    release.harness.code.commit(commitOf('two'), planPath, planOf(net('two', line)));
    const id = await release.harness.command({ intent: 'plan', commit: 'two', ...place });
    await release.sweeps(2);
    return { ...release, id };
  }

  test('names the run, starts no more jobs, and is made afterwards', async () => {
    const { stacks, harness, first, id, finish } = await planning();
    expect(lockWaits(Object.values(await harness.lines(id))).join()).toContain(
      `is waiting: run ${first.slice(0, 12)} is still applying`,
    );
    expect([messagesOf(harness, id).length, stacks.jobs()]).toEqual([1, ['plan', 'apply', 'plan']]);
    await finish();
    const report = await harness.report(id);
    expect([stacks.jobs().length, JSON.stringify(report)]).toEqual([4, expect.not.stringContaining('TOOL_LOCKED')]);
  });

  test('gives the next holder its own ten minutes', async () => {
    const { harness, id, finish, sweeps } = await planning();
    await finish({ who: 'ada@desk' });
    expect(lockWaits(Object.values(await harness.lines(id))).join()).toContain('ada@desk');
    await sweeps(1);
    expect((await harness.report(id)).lines).toMatchObject([{ problem: { code: 'TOOL_LOCKED' } }]);
  });
});
