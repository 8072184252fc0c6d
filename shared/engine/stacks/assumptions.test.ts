import { expect, test } from 'vitest';
import { answer, throughAws } from '../../../test/support/harness/approvals.ts';
import { openChain } from '../../../test/support/harness/chain.ts';
import { runUntilIdle } from '../../../test/support/harness/fault-sweep.ts';
import { decideOn } from '../../../test/support/harness/review-once.ts';
import { createStackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import { toolFailed } from '../../../test/support/ports/fake-stacks.ts';
import type { ToolOutcome, ToolWork } from '../../model/iac/tool-work.ts';
import type { NextState } from '../../model/iac/upstream.ts';
import type { RunWithRequest } from '../../model/run/run.ts';
import { statusJson } from '../../render/github/status-block.ts';
import { renderTerminal } from '../../render/terminal/terminal.ts';

const chain = (net: string, db: string, app: string, more: object = {}): object[] => [
  stackLine('net', { a: net }),
  stackLine('db', { b: db }, { depends_on: ['net'], ...more }),
  stackLine('app', { c: app }, { depends_on: ['db'] }),
];

/** The fake tool reads no other stack, so its plans have no gaps. */
function open(production: object = {}) {
  const self = createStackHarness();
  const { harness, runner } = self;
  const { tool } = runner;
  const changing = (change: (work: ToolWork) => object): void => {
    runner.tool = async (work, job) => {
      const outcome = (await tool(work, job)) as ToolOutcome;
      return outcome.did === 'planned' ? { ...outcome, plan: { ...outcome.plan, ...change(work) } } : outcome;
    };
  };
  changing(({ assumes }) => (assumes ? { gaps: {} } : {}));
  const repository = openChain(harness, production);
  async function approved(lines: readonly object[]): Promise<void> {
    await decideOn(harness, (await repository.preview(lines)).run as RunWithRequest, 'ann', 'approve');
    await harness.quiet();
  }
  const live = (): unknown[] => ['net', 'db', 'app'].map((id) => [...self.state(`infra/${id}`).live.values()][0]);
  return { ...repository, self, harness, changing, approved, live };
}

const failing = (path: string, more: object) => (work: ToolWork) =>
  work.root.path === path ? ({ format: 1, toolOutput: '', ...toolFailed('plan-failed', more) } as const) : undefined;

test('a preview plans a whole chain with the upstream plans, saves none and hides their outputs', async () => {
  const { self, harness, preview, changing } = open();
  const canary = 'c4nary-of-an-output';
  const outputs = { password: { value: JSON.stringify([canary]), sensitive: true } };
  const next: NextState = { addresses: [], outputs, changesOutputs: true, changesResources: true };
  changing(({ describesState }) => ({ gaps: {}, ...(describesState && { next }) }));
  const { report, conclusion } = await preview(chain('1', '1', '1'));
  expect([conclusion, ...report.lines.map(({ status, upstream }) => [status, upstream?.changed])]).toEqual([
    'success',
    ['create', undefined],
    ['create', ['net']],
    ['create', ['net', 'db']],
  ]);
  expect(self.runner.began.at(-1)?.work).toMatchObject({
    discardsPlan: true,
    assumes: { stacks: [{ next }, { next }] },
  });
  const objects = harness.bucket.keys().flatMap((key) => harness.bucket.bodies(key));
  expect(JSON.stringify([harness.memory.items(), harness.logged, objects])).not.toContain(canary);
});

test('a preview that lacks an output names it, is not green and cannot be approved [MUT-7170]', async () => {
  const { preview, changing } = open();
  changing(({ root }) => ({ gaps: root.path === 'infra/db' ? { unknown: ['net.id'] } : {} }));
  const { report, conclusion, run } = await preview(chain('1', '1', '1'));
  expect([conclusion, report.incomplete, run.approval.request]).toEqual(['neutral', ['db'], undefined]);
  expect(JSON.parse(statusJson(report))).toMatchObject({ incomplete: 1 });
  expect(renderTerminal(report, { colour: false, width: 200 })).toMatch(/It uses `net.id`.*Incomplete plan/s);
  expect(renderTerminal(report, { colour: false, width: 200 }).match(/net\.id/g)).toHaveLength(1);
  expect(report.review).toEqual({ refusals: ['An approval cannot cover what is not known yet.'] });
});

test('a tool that cannot take new outputs says that it saw today’s', async () => {
  const { preview, changing } = open();
  changing(() => ({}));
  const { report, conclusion } = await preview(chain('1', '1', '1').slice(0, 2));
  expect([conclusion, report.lines[1]?.upstream]).toEqual(['neutral', { changed: ['net'], today: ['net'] }]);
});

test('the dependant of a stack that is planned after the merge is planned with today’s values', async () => {
  const { preview, changing } = open();
  changing(() => ({}));
  const net = stackLine('net', { a: { secret: 'env://PASSWORD' } });
  const { report, run } = await preview([net, stackLine('db', { b: '1' }, { depends_on: ['net'] })]);
  expect(report.lines).toMatchObject([
    { status: 'pending', notes: { 'planned after merge': expect.stringContaining('`read_secrets`') } },
    { status: 'create', upstream: { today: ['net'] } },
  ]);
  expect(run.approval.request).toBeUndefined();
});

test('a line of any kind names the unknown output of a stack', async () => {
  const { preview } = open();
  const net = stackLine('net', { id: '1' }, { outputs: ['id'] });
  const { report, conclusion } = await preview([net, { id: 'dns', things: { x: { from: 'net.id' } } }]);
  expect([conclusion, report.lines[1]?.upstream]).toEqual(['neutral', { changed: ['net'], unknown: ['net.id'] }]);
});

test.each([
  ['may end with the upstream’s apply leaves the chain pending', 'db', {}, 'neutral', ['create', 'pending', 'pending']],
  ['is certain fails the preview', 'db', { isCertain: true }, 'failure', ['create', 'error', 'blocked']],
  ['is the upstream’s own blocks its dependants', 'net', {}, 'failure', ['error', 'blocked', 'blocked']],
])('an error that %s', async (_what, id, more, ...expected) => {
  const { self, preview } = open();
  self.instead = failing(`infra/${id}`, more);
  const { report, conclusion } = await preview(chain('1', '1', '1'));
  expect([conclusion, report.lines.map(({ status }) => status)]).toEqual(expected);
});

test('a plan of the default branch quotes a dependant’s certain error, and does not fail', async () => {
  const { self, harness } = open();
  self.instead = failing('infra/db', { isCertain: true });
  harness.pull(7, 'one', chain('1', '1', '1'));
  const run = await harness.command({ commit: 'one', environment: 'production', scope: 'main', intent: 'plan' });
  await harness.quiet();
  const { lines, incomplete } = await harness.report(run);
  expect(lines.map(({ status }) => status)).toEqual(['create', 'pending', 'pending']);
  expect([incomplete, lines[1]?.upstream?.error]).toEqual([['db', 'app'], expect.any(String)]);
});

test('the error of an early plan does not name a lock’s holder', async () => {
  const { self, preview } = open();
  self.instead = failing('infra/db', { cause: 'busy', lock: { who: 'kim@laptop' } });
  const { report } = await preview(chain('1', '1', '1'));
  expect(report.lines[1]).toMatchObject({ status: 'pending', upstream: { error: 'The state is locked.' } });
});

test('`when_changed` does not skip a stack whose upstream stack changes', async () => {
  const { self, release, preview } = open();
  const files = { 'infra/db/main.tf': '' };
  await release(chain('1', '1', '1', { when_changed: true }), files);
  const plans = (): number => self.runner.began.filter(({ work }) => work.root.path === 'infra/db').length;
  const before = plans();
  await preview(chain('1', '1', '1', { when_changed: true }), files);
  expect(plans()).toBe(before);
  await preview(chain('2', '1', '1', { when_changed: true }), files);
  expect(plans()).toBe(before + 1);
});

test('one approval on the pull request releases a chain, each stage from a real plan [MUT-7174]', async () => {
  const { self, approved, merge, live } = open();
  await approved(chain('1', '2', '3'));
  const previewJobs = self.runner.began.length;
  expect([(await merge()).outcome, live()]).toEqual(['complete', ['1', '2', '3']]);
  expect(self.runner.began.slice(previewJobs).filter(({ work }) => work.assumes)).toEqual([]);
});

test('one approval is enough if a dependant turns out unchanged', async () => {
  const { release, approved, merge, live } = open();
  await release(chain('1', '1', '1'));
  await approved(chain('2', '1', '3'));
  expect([(await merge()).outcome, live()]).toEqual(['complete', ['2', '1', '3']]);
});

test('a stage with other changes than the preview showed asks again, and so does the next [SEC-7171]', async () => {
  const { self, harness, approved, merge, live } = open();
  await approved(chain('1', '2', '3'));
  self.state('infra/db').live.set('thing.b', 'edited');
  const run = await merge();
  expect([run.phase, live()]).toEqual(['awaiting', ['1', 'edited', undefined]]);
  expect((await harness.report(run.id)).approvalRequest?.notes).toEqual([expect.stringContaining('other changes')]);
  expect((await answer(harness, run, 'approve', throughAws('bob'))).phase).toBe('awaiting');
});

test('a stage whose plan went stale asks again, even for the same changes [MUT-7172]', async () => {
  const { self, approved, merge, live } = open();
  await approved(chain('1', '2', '3'));
  self.instead = (work) => {
    if (work.do !== 'apply' || work.root.path !== 'infra/db') return undefined;
    self.instead = undefined;
    return { format: 1, toolOutput: '', ...toolFailed('state-moved') };
  };
  expect([(await merge()).phase, live()]).toEqual(['awaiting', ['1', undefined, undefined]]);
});

test('an approval does not repeat a change that somebody has undone between two stages [MUT-7173]', async () => {
  const { self, release, approved, merge } = open();
  await release([stackLine('alone', { d: '0' })]);
  await approved([...chain('1', '2', '3'), stackLine('alone', { d: '4' })]);
  self.instead = (work) => {
    const { live, recorded } = self.state('infra/alone');
    if (work.do === 'apply' && work.root.path === 'infra/db')
      for (const one of [live, recorded]) one.set('thing.d', '0');
    return undefined;
  };
  expect([(await merge()).phase, self.state('infra/alone').live.get('thing.d')]).toEqual(['awaiting', '0']);
});

test('an approval that expires between two stages asks again', async () => {
  const { self, harness, approved, merge, live } = open({ required: 2, expires: '2h' });
  await approved(chain('1', '2', '3'));
  const first = await merge();
  harness.clock.advance(119 * 60_000);
  self.instead = (work) => void (work.do === 'apply' && harness.clock.advance(60_000));
  const second = await answer(harness, first, 'approve', throughAws('bob'));
  expect([second.phase, second.approval.request?.q, live()[0]]).toEqual(['awaiting', 2, '1']);
  expect((await answer(harness, second, 'approve', throughAws('bob'))).approval.partial?.by).toEqual(['bob']);
});

test.each(['before', 'after', 'lost'] as const)(
  'a fault %s a copy of the approval only delays a stage',
  async (fault) => {
    const { self, harness, approved, merge, live } = open();
    await approved(chain('1', '2', '3').slice(0, 2));
    // The copy is the first write after the stage has read the terms of the preview.
    const { get } = harness.bucket.objects;
    harness.bucket.objects.get = (key, ...more) => {
      const isSecondStage = key.includes('/terms-') && self.state().live.size > 0;
      if (isSecondStage && !harness.fates.met()) harness.fates.plan(0, fault, (name) => name === 'table.write');
      return get(key, ...more);
    };
    const { id } = await merge();
    await runUntilIdle(harness);
    expect(harness.fates.met()).toContain('ann');
    expect([(await harness.run(id)).outcome, live()]).toEqual(['complete', ['1', '2', undefined]]);
    expect(self.jobs().filter((job) => job === 'apply')).toHaveLength(2);
  },
);
