import { randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { answer, putPolicy } from '../../../test/support/harness/approvals.ts';
import { deliverUntil } from '../../../test/support/harness/deliver-until.ts';
import { scopeOf } from '../../../test/support/harness/harness.ts';
import {
  createStackHarness,
  type StackHarness,
  stackLine,
  stacksPolicy,
} from '../../../test/support/harness/stacks.ts';
import { toolFailed } from '../../../test/support/ports/fake-stacks.ts';
import { encryptObject } from '../../iac/jobs/encrypted-object.ts';
import { cancelRun } from '../../lifecycle/control/cancel.ts';
import { stackEntriesIn } from '../../model/kinds/stack.ts';
import type { Run } from '../../model/run/run.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';

async function awaitingApproval({ harness }: StackHarness, changes: readonly object[], commit = 'one'): Promise<Run> {
  harness.clock.advance(1000);
  harness.pull(7, commit, changes);
  const id = await harness.command({ commit, environment: 'production', scope: 'main' });
  await harness.quiet();
  return harness.run(id);
}

test('without approval, one job plans and applies the stack and returns its outputs', async () => {
  const self = createStackHarness();
  const run = await self.harness.release(7, 'one', [
    stackLine('net', { a: '1', b: '2' }, { outputs: ['a'] }),
    { id: 'app', things: { x: { from: 'net.a' } } },
  ]);
  expect(await self.harness.report(run.id)).toMatchObject({ status: 'complete' });
  expect(self.jobs()).toEqual(['plan-and-apply']);
  expect([...self.state().live]).toEqual([
    ['thing.a', '1'],
    ['thing.b', '2'],
  ]);
  expect(self.harness.provider.names()).toEqual(['x=1']);
  const again = await self.harness.release(7, 'two', [stackLine('net', { a: '1', b: '2' }, { outputs: ['a'] })]);
  expect(await self.harness.statuses(again.id)).toEqual({ net: 'unchanged' });
});

test('exactly the approved saved plan is applied', async () => {
  const self = createStackHarness();
  const run = await awaitingApproval(self, [stackLine('net', { a: '1' })]);
  expect(run).toMatchObject({ phase: 'awaiting', approval: { request: { q: 1 } } });
  expect(self.jobs()).toEqual(['plan']);
  const done = await answer(self.harness, run);
  expect(done).toMatchObject({ phase: 'done', outcome: 'complete' });
  expect(self.jobs()).toEqual(['plan', 'apply']);
  expect([...self.state().live]).toEqual([['thing.a', '1']]);
});

test('a state change after approval is recorded as stale before replanning and a new approval', async () => {
  const self = createStackHarness();
  const run = await awaitingApproval(self, [stackLine('net', { a: '1' })]);
  self.state().serial += 1;
  const again = await answer(self.harness, run);
  expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
  expect(again.approval.request?.digest).not.toBe(run.approval.request?.digest);
  expect(self.state().live.size).toBe(0);
  const done = await answer(self.harness, again);
  expect(done.outcome).toBe('complete');
  expect([...self.state().live]).toEqual([['thing.a', '1']]);
  expect((await self.harness.report(run.id)).stops).toEqual([
    {
      round: 1,
      decisions: [expect.objectContaining({ verdict: 'approve', person: 'kim' })],
      step: 'net',
      cause: 'state',
      approved: run.approval.request?.digest,
      replanned: again.approval.request?.digest,
      differs: false,
    },
  ]);
});

test('a tampered saved plan fails the line (I7)', async () => {
  const self = createStackHarness();
  const run = await awaitingApproval(self, [stackLine('net', { a: '1' })]);
  const name = self.harness.bucket.keys().find((key) => key.startsWith('plans/saved/')) as string;
  const other = encryptObject(name, Buffer.from('another plan'), randomBytes).body;
  self.harness.bucket.plant(name, other);
  const done = await answer(self.harness, run);
  expect(done.outcome).toBe('failed');
  expect((await self.harness.report(run.id)).lines).toMatchObject([
    { status: 'failed', problem: { code: 'PLAN_CORRUPT' } },
  ]);
  expect(self.state().live.size).toBe(0);
});

test('a recheck that finds a changed value requests approval again', async () => {
  const self = createStackHarness();
  putPolicy(self.harness, stacksPolicy({}, { recheck: true }));
  self.state().live.set('thing.a', '1');
  self.state().recorded.set('thing.a', '1');
  self.state().serial = 4;
  const run = await awaitingApproval(self, [stackLine('net', { a: '2' })]);
  self.state().live.set('thing.a', 'by hand');
  const again = await answer(self.harness, run);
  expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
  const done = await answer(self.harness, again);
  expect(done.outcome).toBe('complete');
  expect(self.state().live.get('thing.a')).toBe('2');
  expect((await self.harness.report(run.id)).stops).toMatchObject([{ step: 'guard', cause: 'drift', differs: false }]);
});

test('a pull request preview does not take the state lock (I4)', async () => {
  const self = createStackHarness();
  putPolicy(self.harness, stacksPolicy({}, { plan_on_pull_request: true }));
  self.lock = { who: 'ada@desk' };
  self.harness.pull(7, 'one', [stackLine('net', { a: '1' }, { workspace: '${ctx.env}' })]);
  await self.harness.event('opened', 7, 'one');
  await self.harness.quiet();
  const ofProduction = [...self.harness.code.checks].find(([name]) => name.includes('after merge'))?.[1];
  expect(ofProduction).toMatchObject({ conclusion: 'success' });
  expect(self.harness.runner.began.filter(({ work }) => work.do === 'plan').map(({ work }) => work.lock)).toEqual([
    false,
  ]);
});

test('a passing recheck applies the approved plan, not its own', async () => {
  const self = createStackHarness();
  putPolicy(self.harness, stacksPolicy({}, { recheck: true }));
  const done = await answer(self.harness, await awaitingApproval(self, [stackLine('net', { a: '1' })]));
  expect(done.outcome).toBe('complete');
  expect(self.jobs()).toEqual(['plan', 'plan', 'apply']);
  const [first] = self.harness.bucket.keys().filter((key) => key.startsWith('plans/saved/'));
  expect(self.harness.runner.began.at(-1)?.work.approved?.plan?.object).toBe(first);
});

test('a stack with a pending input is planned later and approved separately', async () => {
  const self = createStackHarness();
  const changes = [stackLine('net', { a: '1' }, { outputs: ['a'] }), stackLine('app', { b: { from: 'net.a' } })];
  const first = await awaitingApproval(self, changes);
  expect(first.approval.request?.q).toBe(1);
  const second = await answer(self.harness, first);
  expect(second).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
  expect(self.state('infra/app').live.size).toBe(0);
  const done = await answer(self.harness, second);
  expect(done.outcome).toBe('complete');
  expect([...self.state('infra/app').live]).toEqual([['thing.b', '1']]);
});

test('a failed apply lists what was and was not done, and is not rolled back', async () => {
  const self = createStackHarness();
  self.breaksAfter = 1;
  const run = await self.harness.release(7, 'one', [stackLine('net', { a: '1', b: '2' })]);
  const report = await self.harness.report(run.id);
  expect(report.status).toBe('failed');
  expect(report.lines).toMatchObject([
    { status: 'failed', problem: { code: 'TOOL_FAILED' }, notes: { done: 'thing.a', 'not done': 'thing.b' } },
  ]);
  expect(report.kept).toEqual(['terraform infra/net (stacks are not rolled back; applied changes remain)']);
  self.breaksAfter = undefined;
  const next = await self.harness.release(7, 'two', [stackLine('net', { a: '1', b: '2' })]);
  expect(await self.harness.statuses(next.id)).toEqual({ net: 'applied' });
  const gone = await self.harness.close(7, 'two');
  expect(gone.outcome).toBe('complete');
  expect(self.state().live.size).toBe(0);
});

test('closing the pull request destroys the stack using only the ledger (I8)', async () => {
  const self = createStackHarness();
  await self.harness.release(7, 'one', [stackLine('net', { a: '1' }), { id: 'app', things: { x: '1' } }]);
  const gone = await self.harness.close(7, 'one');
  expect(gone.outcome).toBe('complete');
  expect(self.state().live.size).toBe(0);
  expect(self.jobs()).toEqual(['plan-and-apply', 'plan-and-apply of a destroy']);
  expect(self.harness.memory.items().filter(({ pk }) => String(pk).startsWith('CLAIM#'))).toEqual([]);
});

test('a stack with older resources is released, not destroyed', async () => {
  const self = createStackHarness();
  const state = self.state();
  for (const kept of [state.live, state.recorded]) kept.set('thing.old', '0');
  state.serial = 3;
  await self.harness.release(7, 'one', [stackLine('net', { old: '0', a: '1' })]);
  const gone = await self.harness.close(7, 'one');
  expect(gone.outcome).toBe('complete');
  expect([...state.live.keys()]).toEqual(['thing.old', 'thing.a']);
  expect((await self.harness.report(gone.id)).kept).toEqual([
    'terraform infra/net (had resources before Lockkeeper first applied it)',
  ]);
});

test('a protected stack is destroyed with its approved destroy plan', async () => {
  const self = createStackHarness();
  await answer(self.harness, await awaitingApproval(self, [stackLine('net', { a: '1', b: '2' })]));
  const id = await self.harness.command({ commit: 'one', environment: 'production', scope: 'main', intent: 'destroy' });
  await self.harness.quiet();
  const run = await self.harness.run(id);
  expect(run).toMatchObject({ phase: 'awaiting' });
  expect((await self.harness.report(id)).lines).toMatchObject([
    { status: 'delete', changes: [{ label: 'thing.a' }, { label: 'thing.b' }] },
  ]);
  const done = await answer(self.harness, run);
  expect(done.outcome).toBe('complete');
  expect(self.state().live.size).toBe(0);
  expect(self.jobs()).toEqual(['plan', 'apply', 'plan of a destroy', 'apply of a destroy']);
});

test('a removed line orphans its stack, and a prune destroys it', async () => {
  const self = createStackHarness();
  await self.harness.release(7, 'one', [stackLine('net', { a: '1' }), { id: 'app', things: { x: '1' } }]);
  const next = await self.harness.release(7, 'two', [{ id: 'app', things: { x: '1' } }]);
  expect((await self.harness.report(next.id)).drift).toMatchObject([{ kind: 'orphan', line: 'net' }]);
  expect(self.state().live.size).toBe(1);
  const id = await self.harness.command({
    commit: 'two',
    scope: 'pr-7',
    branch: 'feat-7',
    intent: 'prune',
    options: { busy: 'fail', confirmed: true },
  });
  await self.harness.quiet();
  expect((await self.harness.run(id)).outcome).toBe('complete');
  expect(self.state().live.size).toBe(0);
});

test('pruning the old path of a moved root destroys nothing (I5, I8)', async () => {
  const self = createStackHarness();
  const line = (path: string) => [stackLine('net', { a: '1' }, { path })];
  await self.harness.release(7, 'one', line('infra/net'));
  self.states.set('infra/moved', self.state());
  await self.harness.release(7, 'two', line('infra/moved'));
  const id = await self.harness.command({
    commit: 'two',
    scope: 'pr-7',
    branch: 'feat-7',
    intent: 'prune',
    options: { busy: 'fail', confirmed: true },
  });
  await self.harness.quiet();
  expect(await self.harness.run(id)).toMatchObject({ outcome: 'complete' });
  expect((await self.harness.report(id)).kept).toEqual([
    'terraform infra/net (terraform infra/moved has the same state)',
  ]);
  expect([...self.state().live.keys()]).toEqual(['thing.a']);
  const claims = self.harness.memory.items().filter(({ sk }) => sk === 'CLAIM');
  expect(claims.map((claim) => (claim['identity'] as { key: string }).key)).toEqual(['infra/moved']);
  expect((await self.harness.close(7, 'two')).outcome).toBe('complete');
  expect(self.state().live.size).toBe(0);
});

test('a root moved to another line is still destroyed with its scope (I5, I8)', async () => {
  const self = createStackHarness();
  await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
  self.states.set('infra/moved', self.state());
  await self.harness.release(7, 'two', [stackLine('web', { a: '1' }, { path: 'infra/moved' })]);
  const id = await self.harness.command({
    commit: 'two',
    scope: 'pr-7',
    branch: 'feat-7',
    intent: 'prune',
    options: { busy: 'fail', confirmed: true },
  });
  await self.harness.quiet();
  expect((await self.harness.report(id)).kept).toEqual([
    'terraform infra/net (terraform infra/moved has the same state)',
  ]);
  expect(self.state().live.size).toBe(1);
  expect((await self.harness.close(7, 'two')).outcome).toBe('complete');
  expect(self.state().live.size).toBe(0);
});

test('a plan with only deletions still provides outputs', async () => {
  const self = createStackHarness();
  const app = { id: 'app', things: { x: { from: 'net.a' } } };
  const net = (things: object) => stackLine('net', things, { outputs: ['a'] });
  await self.harness.release(7, 'one', [net({ a: '1', b: '1' }), app]);
  const next = await self.harness.command({
    commit: 'two',
    scope: 'pr-7',
    branch: 'feat-7',
    intent: 'plan',
    options: { busy: 'wait' },
  });
  self.harness.pull(7, 'two', [net({ a: '1' }), app]);
  await self.harness.quiet();
  expect((await self.harness.report(next)).lines.map(({ id, status }) => [id, status])).toEqual([
    ['net', 'update'],
    ['app', 'unchanged'],
  ]);
});

test('a stack owned by another scope is refused before approval', async () => {
  const self = createStackHarness();
  await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
  const run = await awaitingApproval(self, [stackLine('net', { a: '2' })]);
  expect(run).toMatchObject({ phase: 'done', outcome: 'failed' });
  const [line] = (await self.harness.report(run.id)).lines;
  expect(line).toMatchObject({
    status: 'blocked',
    problem: { code: 'OWNED_BY_OTHER_SCOPE', hint: expect.stringContaining('workspace') },
  });
});

test('no tool runs in a simulation', async () => {
  const self = createStackHarness({ simulated: true });
  const run = await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
  expect((await self.harness.report(run.id)).lines).toMatchObject([
    { status: 'blocked', problem: { code: 'STACK_NOT_SIMULATED' } },
  ]);
  expect(self.jobs()).toEqual([]);
});

test('a held state lock is retried for ten minutes, then reported with its holder', async () => {
  const self = createStackHarness();
  self.lock = { who: 'ada@desk', since: '2026-01-01T00:00:00Z', operation: 'OperationTypeApply', id: '7f3' };
  const run = await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
  const report = await self.harness.report(run.id);
  expect(report.lines).toMatchObject([{ status: 'failed', problem: { code: 'TOOL_LOCKED' } }]);
  expect(report.lines[0]?.problem?.message).toContain('ada@desk since 2026-01-01T00:00:00Z');
  expect(self.jobs().length).toBeGreaterThan(5);
});

test('job end events do not speed up lock retries', async () => {
  const self = createStackHarness();
  self.lock = { who: 'ada@desk' };
  self.instead = () => {
    for (const { pk, sk, round, phase } of self.harness.memory.items())
      if (sk === 'LINE#net')
        self.harness.queues.deliver({
          queue: 'lines',
          at: self.harness.clock.now(),
          message: {
            format: 1,
            run: pk.slice('RUN#'.length),
            round: round as number,
            phase: phase as 'applying',
            line: 'net',
            group: '7101',
          },
        });
    return undefined;
  };
  const run = await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
  expect((await self.harness.report(run.id)).lines).toMatchObject([{ problem: { code: 'TOOL_LOCKED' } }]);
  // Ten minutes, with a third of the lease TTL between tries.
  expect(self.jobs().length).toBeLessThanOrEqual((10 * 60) / 6 + 1);
});

test('the line continues once the state lock is released', async () => {
  const self = createStackHarness();
  self.lock = { who: 'ada@desk' };
  self.harness.pull(7, 'one', [stackLine('net', { a: '1' })]);
  const id = await self.harness.event('synchronize', 7, 'one');
  const { tool } = self.harness.runner;
  let looks = 0;
  self.harness.runner.tool = (work, at) => {
    if (++looks === 3) self.lock = undefined;
    return tool(work, at);
  };
  await self.harness.quiet();
  expect((await self.harness.run(id)).outcome).toBe('complete');
});

test('two lines that name one stack are refused in the plan', async () => {
  const self = createStackHarness();
  const run = await awaitingApproval(self, [
    stackLine('net', { a: '1' }),
    stackLine('too', { a: '1' }, { path: 'infra/net' }),
  ]);
  expect(await self.harness.statuses(run.id)).toEqual({ net: 'create', too: 'blocked' });
  expect(run.outcome).toBe('failed');
});

test('a stack that policy does not allow is denied before any secret is read', async () => {
  const self = createStackHarness();
  putPolicy(self.harness, JSON.stringify({ version: 1 }));
  const run = await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
  expect(run).toMatchObject({ outcome: 'failed', progress: { problem: { code: 'POLICY_DENIED' } } });
  expect(self.jobs()).toEqual([]);
});

test('the tool gets only the environment from policy, and no secret is stored or shown (I1)', async () => {
  const self = createStackHarness();
  putPolicy(
    self.harness,
    stacksPolicy({ env: { TF_LOG: 'off' }, secrets: { STATE_PASSWORD: 'env://STATE_PASSWORD' } }),
  );
  self.harness.secrets.set('STATE_PASSWORD', 'canary-of-the-state');
  self.harness.secrets.set('DB', 'canary-of-a-variable');
  self.words = 'it said canary-of-the-state and canary-of-a-variable';
  const run = await self.harness.release(7, 'one', [
    stackLine('net', { a: { secret: 'env://DB' } }, { outputs: ['a'] }),
    { id: 'app', things: { x: { from: 'net.a' } } },
  ]);
  expect(run.outcome).toBe('complete');
  expect(self.harness.runner.began[0]?.work.environment).toEqual({
    TF_LOG: 'off',
    STATE_PASSWORD: 'canary-of-the-state',
  });
  expect(self.harness.provider.names()).toEqual(['x=canary-of-a-variable']);
  const everything = JSON.stringify([
    self.harness.memory.items().map((item) => ({ ...item })),
    self.harness.bucket.keys().map((key) => self.harness.bucket.bodies(key)),
    self.harness.logged,
    [...self.harness.code.comments.values()],
  ]);
  expect(everything).not.toContain('canary-of');
});

test('an unchanged unmanaged stack is adopted and never destroyed', async () => {
  const self = createStackHarness();
  const state = self.state();
  for (const kept of [state.live, state.recorded]) kept.set('thing.a', '1');
  state.serial = 3;
  const run = await awaitingApproval(self, [stackLine('net', { a: '1' })]);
  expect(run).toMatchObject({ phase: 'done', outcome: 'complete' });
  expect(await self.harness.report(run.id)).toMatchObject({ managed: 1, lines: [{ status: 'unchanged' }] });
  expect(self.jobs()).toEqual(['plan', 'plan-and-apply']);
  const again = await awaitingApproval(self, [stackLine('net', { a: '1' })], 'two');
  expect(again.outcome).toBe('complete');
  expect(self.jobs()).toEqual(['plan', 'plan-and-apply', 'plan']);
  const [line] = self.harness.memory.items().filter(({ sk }) => sk === 'LEDGER#net');
  expect(line?.['entries']).toMatchObject([{ createdBy: 'adopted', key: 'infra/net' }]);
});

test('an unchanged stack of another scope is refused, because that scope could destroy it', async () => {
  const self = createStackHarness();
  await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
  const run = await awaitingApproval(self, [stackLine('net', { a: '1' })], 'two');
  expect(run.outcome).toBe('failed');
  expect(await self.harness.report(run.id)).toMatchObject({
    managed: 0,
    lines: [{ problem: { code: 'OWNED_BY_OTHER_SCOPE' } }],
  });
});

test('a destroy uses the last applied commit, not a later failed one (I8)', async () => {
  const self = createStackHarness();
  const made = async () =>
    stackEntriesIn(await readLedgerLine(self.harness.memory.table, scopeOf(7), 'net'))[0]?.record;
  await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
  const first = await made();
  self.instead = (work) =>
    work.do === 'plan-and-apply' && !work.destroys
      ? { format: 1, toolOutput: '', ...toolFailed('plan-failed') }
      : undefined;
  for (const commit of ['two', 'three']) {
    const failed = await self.harness.release(7, commit, [stackLine('net', { a: '2' }, { version: '1.11.4' })]);
    expect(await self.harness.statuses(failed.id)).toEqual({ net: 'failed' });
    expect(await made()).toEqual(first);
  }
  expect((await self.harness.close(7, 'three')).outcome).toBe('complete');
  expect(self.harness.runner.began.at(-1)?.work).toMatchObject({ destroys: true, variables: { a: '1' } });
  expect(self.state().live.size).toBe(0);
});

test('an apply that is cancelled during its first change is not called skipped', async () => {
  const { harness } = createStackHarness();
  const { runner } = harness;
  harness.pull(7, 'one', [stackLine('net', { a: '1' })]);
  const id = await harness.event('opened', 7, 'one');
  runner.tool = () => 'works';
  await deliverUntil(harness, () => runner.began.length > 0);
  await cancelRun(harness.world(), await harness.run(id), { name: 'kim' });
  runner.deaf = true;
  runner.tool = () => ({ format: 1, toolOutput: '', ...toolFailed('stopped', { done: [], notDone: ['thing.a'] }) });
  await harness.quiet();
  expect(await harness.report(id)).toMatchObject({
    status: 'cancelled',
    lines: [{ status: 'failed', notes: { 'not done': 'thing.a' } }],
  });
});
