import { expect, test, vi } from 'vitest';
import { putPolicy } from '../../../test/support/harness/approvals.ts';
import {
  createStackHarness,
  type StackHarness,
  stackLine,
  stacksPolicy,
} from '../../../test/support/harness/stacks.ts';
import { fakeCommands } from '../../../test/support/ports/fake-commands.ts';
import { toolFailed } from '../../../test/support/ports/fake-stacks.ts';
import { registry } from '../../adapters/registry.ts';
import type { StackSettings } from '../../model/run/lines/stack-job.ts';
import { buildGroup } from '../stacks/job/build-group.ts';

const roots = ['a', 'b', 'c'].map((id) => stackLine(id, { [id]: '1' }));

function sharing(): StackHarness {
  const self = createStackHarness();
  self.runner.share();
  return self;
}

const buildsOfJobs = ({ runner }: StackHarness): (string | undefined)[] => runner.processes().map(({ build }) => build);

test('the stacks of a run share one build, and the next run and the destroy each get another', async () => {
  const self = sharing();
  const { harness } = self;
  const runs = [await harness.release(7, 'one', roots), await harness.release(7, 'two', roots)];
  runs.push(await harness.close(7, 'two'));
  expect(runs.map(({ outcome }) => outcome)).toEqual(['complete', 'complete', 'complete']);
  const ids = self.runner.builds().map(({ id }) => id);
  expect([ids.length, buildsOfJobs(self)]).toEqual([3, ids.flatMap((id) => [id, id, id])]);
});

test('a stack that depends on another joins its build', async () => {
  const self = sharing();
  await self.harness.release(7, 'one', [stackLine('a', { a: '1' }), stackLine('b', { b: '1' }, { depends_on: ['a'] })]);
  expect(buildsOfJobs(self)).toEqual(['build-1', 'build-1']);
});

test.each(['fails', 'dies'] as const)('with on_failure: continue, a build goes on after a job %s', async (end) => {
  const self = sharing();
  const failure = end === 'dies' ? end : ({ format: 1, toolOutput: '', ...toolFailed('plan-failed') } as const);
  self.instead = ({ root }) => (root.path === 'infra/a' ? failure : undefined);
  const lines = [...roots, ...['a', 'b'].map((id) => stackLine(`after-${id}`, { a: '1' }, { depends_on: [id] }))];
  const { id, outcome } = await self.harness.release(7, 'one', lines, { on_failure: 'continue' });
  expect([outcome, await self.harness.statuses(id)]).toEqual([
    'failed',
    { a: 'failed', b: 'applied', c: 'applied', 'after-a': 'skipped', 'after-b': 'applied' },
  ]);
  expect(new Set(buildsOfJobs(self))).toEqual(new Set(['build-1']));
});

test('`share_builds: false` gives every job a build of its own, and so does a plan with one stack', async () => {
  const self = sharing();
  await self.harness.release(8, 'single', [stackLine('d', { d: '1' })]);
  putPolicy(self.harness, stacksPolicy({ share_builds: false }));
  expect(await self.harness.release(7, 'one', roots)).toMatchObject({ outcome: 'complete' });
  expect([self.runner.builds(), buildsOfJobs(self).length]).toEqual([[], 4]);
});

test.each([true, false])('with share_builds: %s, applies and destroys get the policy’s machine', async (shares) => {
  const self = sharing();
  const start = vi.spyOn(self.runner.tools, 'start');
  const machine = { image: 'node:24', size: 'large' };
  putPolicy(self.harness, stacksPolicy({ ...machine, share_builds: shares }));
  await self.harness.release(7, 'one', roots);
  await self.harness.close(7, 'one');
  expect(start.mock.calls.flat()).toMatchObject(Array(shares ? 2 : 6).fill({ ...machine, environment: 'preview' }));
});

test('a command never runs in a shared build [SEC-277]', async () => {
  const self = createStackHarness({ registry });
  self.runner.share();
  const stackTool = self.runner.tool;
  fakeCommands(self.runner);
  const commandTool = self.runner.tool;
  self.runner.tool = (work, at) => (work.tool === 'terraform' ? stackTool : commandTool)(work, at);
  putPolicy(self.harness, JSON.stringify({ version: 1, environments: { preview: { stacks: {}, commands: {} } } }));
  const commands = ['x', 'y'].map((id) => ({ id, adapter: 'command', op: 'run', run: ['true'] }));
  expect(await self.harness.release(7, 'one', [...roots, ...commands])).toMatchObject({ outcome: 'complete' });
  const isShared = (job: string): boolean => self.runner.processes().some((one) => one.job === job && one.build);
  expect(self.runner.began.map(({ job, work }) => `${work.tool} ${isShared(job)}`).sort()).toEqual([
    ...Array(2).fill('command false'),
    ...Array(3).fill('terraform true'),
  ]);
});

test('jobs that the policy gives different roles, variables or secrets are in different groups', () => {
  const given = { env: { A: '1', B: '2' }, secrets: {}, timeLimitMs: 1, show: [], sharesBuilds: true } as const;
  const changes: Partial<StackSettings>[] = [{}, { applyRole: 'other' }, { env: {} }, { secrets: { T: 'env://T' } }];
  expect(new Set(changes.map((change) => buildGroup({ ...given, ...change }, 'apply'))).size).toBe(4);
  expect(buildGroup({ ...given, env: { B: '2', A: '1' } }, 'apply')).toBe(buildGroup(given, 'apply'));
});
