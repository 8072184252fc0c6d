/** Resources that predate Lockkeeper are never deleted, however the first applies ended. */
import { expect, test } from 'vitest';
import { answer, putPolicy } from '../../../test/support/harness/approvals.ts';
import {
  createStackHarness,
  type StackHarness,
  stackLine,
  stacksPolicy,
} from '../../../test/support/harness/stacks.ts';
import { toolFailed } from '../../../test/support/ports/fake-stacks.ts';

const things = { old: '1', a: '1', b: '2' };

function withOld(value: string): StackHarness {
  const self = createStackHarness();
  const state = self.state();
  for (const kept of [state.live, state.recorded]) kept.set('thing.old', value);
  state.serial = 4;
  return self;
}

const applies = async (self: StackHarness, commit: string, of: object = things) =>
  self.harness.statuses((await self.harness.release(7, commit, [stackLine('net', of)])).id);

/** Closes the pull request and returns the resources reported as kept. */
async function closed(self: StackHarness, commit: string): Promise<readonly string[]> {
  const gone = await self.harness.close(7, commit);
  expect(gone.outcome).toBe('complete');
  expect([...self.state().live.keys()]).toContain('thing.old');
  expect(self.harness.memory.items().filter(({ pk }) => String(pk).startsWith('CLAIM#'))).toEqual([]);
  return (await self.harness.report(gone.id)).kept ?? [];
}

const was = 'terraform infra/net (had resources before Lockkeeper first applied it)';
const unsure = 'terraform infra/net (was never fully applied, and has resources that Lockkeeper may not have created)';

test('after a failed first apply, a destroy that would delete older resources is skipped', async () => {
  const self = withOld('1');
  self.breaksAfter = 1;
  expect(await applies(self, 'one')).toEqual({ net: 'failed' });
  self.breaksAfter = undefined;
  expect(await closed(self, 'one')).toEqual([unsure]);
  expect([...self.state().live.keys()]).toEqual(['thing.old', 'thing.a']);
});

test('keeps the stack when a failed first apply updated an older resource', async () => {
  const self = withOld('0');
  self.breaksAfter = 1;
  expect(await applies(self, 'one', { old: '1', z: '2' })).toEqual({ net: 'failed' });
  self.breaksAfter = undefined;
  expect(await applies(self, 'two', { old: '1', z: '2' })).toEqual({ net: 'applied' });
  expect(await closed(self, 'two')).toEqual([was]);
});

test('keeps the stack when the first apply replaced an older resource', async () => {
  const self = withOld('0');
  expect(await applies(self, 'one', { old: 'new:1' })).toEqual({ net: 'applied' });
  expect(await closed(self, 'one')).toEqual([was]);
});

test('keeps the stack when its only apply left no result', async () => {
  const self = withOld('1');
  self.instead = () => 'dies';
  expect(await applies(self, 'one')).toEqual({ net: 'failed' });
  self.instead = undefined;
  expect(await closed(self, 'one')).toEqual([unsure]);
});

test('keeps the stack when the first apply left no result and the second succeeded', async () => {
  const self = withOld('1');
  self.instead = () => 'dies';
  await applies(self, 'one');
  self.instead = undefined;
  expect(await applies(self, 'two')).toEqual({ net: 'applied' });
  expect(await closed(self, 'two')).toEqual([was]);
});

test('keeps the stack when the role for the first apply was refused', async () => {
  const self = withOld('1');
  putPolicy(self.harness, stacksPolicy({ apply_role: 'arn:aws:iam::111122223333:role/lockkeeper-stack-x' }));
  expect(await applies(self, 'one')).toEqual({ net: 'failed' });
  expect(self.harness.memory.items().filter(({ pk }) => String(pk).startsWith('CLAIM#'))).toEqual([]);
  putPolicy(self.harness, stacksPolicy());
  expect(await closed(self, 'one')).toEqual([]);
  expect(self.jobs().filter((job) => job === 'plan-and-apply')).toEqual([]);
});

test('the removal plan shows that a partly applied stack stays', async () => {
  const self = withOld('1');
  self.harness.pull(7, 'one', [stackLine('net', things)]);
  self.breaksAfter = 1;
  const first = await self.harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await self.harness.quiet();
  await answer(self.harness, await self.harness.run(first));
  self.breaksAfter = undefined;
  const id = await self.harness.command({ commit: 'one', environment: 'production', scope: 'main', intent: 'destroy' });
  await self.harness.quiet();
  const run = await self.harness.run(id);
  if (run.phase === 'awaiting') await answer(self.harness, run);
  expect([...self.state().live.keys()]).toEqual(['thing.old', 'thing.a']);
  expect((await self.harness.report(id)).kept).toEqual([unsure]);
});

test('a partly created resource is ours and is destroyed', async () => {
  const self = createStackHarness();
  const state = self.state();
  state.serial = 4;
  self.halfMakes = true;
  self.breaksAfter = 1;
  expect(await applies(self, 'one', { a: '1', b: '2' })).toEqual({ net: 'failed' });
  expect([...state.live.keys()]).toEqual(['thing.a', 'thing.b']);
  self.breaksAfter = undefined;
  const gone = await self.harness.close(7, 'one');
  expect((await self.harness.report(gone.id)).kept ?? []).toEqual([]);
  expect([...state.live.keys()]).toEqual([]);
});

test.each(['timed-out', 'not-understood', 'output-too-large'] as const)(
  'a first apply that fails while planning leaves no entry (%s)',
  async (cause) => {
    const self = createStackHarness();
    self.instead = () => ({ format: 1, toolOutput: '', ...toolFailed(cause) });
    expect(await applies(self, 'one')).toEqual({ net: 'failed' });
    expect(self.harness.memory.items().filter(({ pk }) => String(pk).startsWith('CLAIM#'))).toEqual([]);
  },
);

test('a removal with a secret in a resource name is refused before approval (I1)', async () => {
  const self = createStackHarness();
  self.harness.secrets.set('K', 'CANARY-address');
  self.harness.pull(7, 'one', [stackLine('net', { a: { secret: 'env://K' } })]);
  const first = await self.harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await self.harness.quiet();
  await answer(self.harness, await self.harness.run(first));
  for (const kept of [self.state().live, self.state().recorded]) kept.set('thing.b["CANARY-address"]', '1');
  const id = await self.harness.command({ commit: 'one', environment: 'production', scope: 'main', intent: 'destroy' });
  await self.harness.quiet();
  expect((await self.harness.report(id)).lines).toMatchObject([{ problem: { code: 'SECRET_IN_IDENTITY' } }]);
  expect(JSON.stringify([self.harness.memory.items(), self.harness.logged])).not.toContain('CANARY');
  expect(self.jobs().at(-1)).toBe('plan of a destroy');
});
