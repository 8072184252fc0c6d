import { expect, test } from 'vitest';
import { answer, putPolicy } from '../../../test/support/harness/approvals.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import { createStackHarness, type StackHarness, stackLine } from '../../../test/support/harness/stacks.ts';

type Line = { readonly id: string; readonly path?: string };

const readSecrets = { 'env://TOKEN': 'env://READ_TOKEN', 'env://PASSWORD': 'env://READ_PASSWORD' };
const password = { secret: 'env://PASSWORD' };

function installation(read_secrets: object = readSecrets): StackHarness {
  const self = createStackHarness();
  const stacks = { secrets: { API_TOKEN: 'env://TOKEN', OTHER_TOKEN: 'env://OTHER' } };
  const production = { plan_on_pull_request: true, read_credentials: { EXAMPLE_TOKEN: 'READ' }, read_secrets, stacks };
  putPolicy(self.harness, JSON.stringify({ version: 1, events: { pull_request: [] }, environments: { production } }));
  for (const name of ['TOKEN', 'OTHER', 'PASSWORD']) self.harness.secrets.set(name, `CANARY-real-${name}`);
  for (const name of ['READ', 'READ_TOKEN', 'READ_PASSWORD']) self.harness.secrets.set(name, `CANARY-of-${name}`);
  return self;
}

function commit({ harness }: StackHarness, name: string, lines: readonly Line[]): void {
  for (const { path } of lines) if (path) harness.code.commit(commitOf(name), `${path}/main.tf`, '');
  harness.pull(7, name, lines);
}

async function release(self: StackHarness, lines: readonly Line[]): Promise<void> {
  commit(self, 'released', lines);
  const id = await self.harness.command({ commit: 'released', environment: 'production', scope: 'main' });
  await self.harness.quiet();
  for (let run = await self.harness.run(id); run.phase === 'awaiting';) run = await answer(self.harness, run);
  expect(await self.harness.run(id)).toMatchObject({ outcome: 'complete' });
}

/** Collects the names of the secrets that are read from now on. */
function watchReads({ harness: { secrets } }: StackHarness): Set<string> {
  const names = new Set<string>();
  secrets.get = (name) => names.add(name) && Map.prototype.get.call(secrets, name);
  return names;
}

/** The preview's check, its jobs and the secrets that it read. */
async function preview(self: StackHarness, lines: readonly Line[], name = 'proposed') {
  const { harness, runner } = self;
  const [before, read] = [runner.began.length, watchReads(self)];
  commit(self, name, lines);
  await harness.event('synchronize', 7, name);
  await harness.quiet();
  const check = JSON.stringify(harness.code.checks.get(`${commitOf(name)} lockkeeper / production after merge`));
  const jobs = runner.began.slice(before).map(({ work }) => work);
  return { check, jobs, read: [...read].sort() };
}

test('a merge preview gets the stand-ins and reads no other secret [SEC-296] [MUT-296]', async () => {
  const self = installation();
  self.words = 'signed in with CANARY-of-READ_TOKEN';
  const { check, jobs, read } = await preview(self, [stackLine('net', { a: '1', password })]);
  expect(read).toEqual(['READ_PASSWORD', 'READ_TOKEN']);
  expect(jobs.map(({ environment }) => environment)).toEqual([{ API_TOKEN: 'CANARY-of-READ_TOKEN' }]);
  expect(jobs[0]).toMatchObject({ variables: { password: 'CANARY-of-READ_PASSWORD' }, secretVariables: ['password'] });
  expect(jobs[0]?.mask).toContain('CANARY-of-READ_TOKEN');
  expect(check).toMatch(/SECRET_STAND_IN.*env:\/\/PASSWORD/);
  expect(JSON.stringify([check, self.harness.memory.items(), self.harness.logged])).not.toContain('CANARY');
});

test('a release gets the real secrets', async () => {
  const self = installation();
  await release(self, [stackLine('net', { password })]);
  expect(JSON.stringify(self.runner.began)).not.toContain('CANARY-of');
  expect(self.state().live.get('thing.password')).toBe('CANARY-real-PASSWORD');
});

test('a fork gets no job and no secret', async () => {
  const self = installation();
  const read = watchReads(self);
  commit(self, 'fork', [stackLine('net', { password })]);
  const pull = self.harness.code.pulls.get(7);
  if (pull) self.harness.code.pulls.set(7, { ...pull, head: { ...pull.head, fork: true } });
  await self.harness.event('opened', 7, 'fork');
  await self.harness.quiet();
  expect([[...read], self.runner.began]).toEqual([[], []]);
});

test('a stand-in for a credential alone causes no warning', async () => {
  const { check } = await preview(installation(), [stackLine('net', { a: '1' })]);
  expect(check).toContain('1 to create');
  expect(check).not.toContain('SECRET_STAND_IN');
});

test('a stack with a secret that has no stand-in waits for the merge', async () => {
  const { check, jobs } = await preview(installation(), [stackLine('net', { a: { secret: 'env://OTHER' } })]);
  expect(check).toContain('waiting for the merge');
  expect(jobs).toEqual([]);
});

test('a line that writes a secret is planned only with the real value', async () => {
  const lines = [{ id: 'a', things: { x: password } }];
  expect((await preview(installation(), lines)).check).toContain('waiting for the merge');
  expect((await preview(installation({ 'env://PASSWORD': 'env://PASSWORD' }), lines)).check).toContain('1 to create');
});

test('a missing stand-in is named, and the real secret is not used instead', async () => {
  const self = installation();
  self.harness.secrets.delete('READ_TOKEN');
  const { check, jobs } = await preview(self, [stackLine('net', { a: '1' })]);
  expect(check).toMatch(/stand-in.*READ.{0,2}_TOKEN/);
  expect(jobs).toEqual([]);
});

const watched = (id: string, variables: object, more: object = {}): Line =>
  stackLine(id, variables, { when_changed: true, ...more });

test('`when_changed` skips in a merge preview although the secrets differ', async () => {
  const self = installation();
  const [net, app, db] = [watched('net', { password }), watched('app', { a: '1' }), watched('db', { a: password })];
  await release(self, [net, app, db]);
  const edited = [net, watched('app', { a: '2' }), watched('db', { a: { secret: 'env://TOKEN' } })];
  const { jobs } = await preview(self, edited);
  expect(jobs.map(({ root }) => root.path).sort()).toEqual(['infra/app', 'infra/db']);
});

test('a skip passes no recorded secret to unreviewed code [SEC-297] [MUT-297]', async () => {
  const self = installation();
  const net = watched('net', { password }, { outputs: ['password'] });
  await release(self, [net, watched('app', { a: { from: 'net.password' } })]);
  const { jobs } = await preview(self, [net, watched('app', { a: { from: 'net.password' }, b: '1' })]);
  expect(jobs[0]?.root.path).toBe('infra/net');
  expect(JSON.stringify(jobs)).not.toContain('CANARY-real');
});

test('a secret that is rotated while its plan awaits approval stays masked, also in the next release', async () => {
  const self = installation();
  const { harness, runner } = self;
  const line = stackLine('net', { a: '1', password });
  commit(self, 'first', [line]);
  const id = await harness.command({ commit: 'first', environment: 'production', scope: 'main' });
  await harness.quiet();
  for (const name of ['PASSWORD', 'TOKEN']) harness.secrets.set(name, `CANARY-rotated-${name}`);
  const planned = runner.began.length;
  expect(await answer(harness, await harness.run(id))).toMatchObject({ outcome: 'complete' });
  await release(self, [stackLine('net', { a: '2', password })]);
  const jobs = runner.began.slice(planned).map(({ work }) => work);
  expect(jobs.map((work) => work.do)).toEqual(expect.arrayContaining(['apply', 'plan']));
  for (const { mask } of jobs)
    expect(mask).toEqual(expect.arrayContaining(['CANARY-real-PASSWORD', 'CANARY-rotated-PASSWORD']));
  const applies = jobs.filter((work) => work.do === 'apply');
  expect(applies.map(({ mask }) => mask.includes('CANARY-real-TOKEN'))).toEqual([true, false]);
  expect(JSON.stringify(harness.memory.items())).not.toContain('CANARY');
});

test('a line waits for a sensitive output that changes again, instead of taking an earlier round’s', async () => {
  const self = installation();
  const { harness } = self;
  const net = stackLine('net', { password }, { outputs: ['password'] });
  commit(self, 'first', [net, stackLine('app', { a: { from: 'net.password' } })]);
  const id = await harness.command({ commit: 'first', environment: 'production', scope: 'main' });
  await harness.quiet();
  harness.secrets.set('PASSWORD', 'CANARY-rotated');
  for (let run = await harness.run(id); run.phase === 'awaiting';) run = await answer(harness, run);
  expect(await harness.run(id)).toMatchObject({ outcome: 'complete' });
  const held = ['infra/net', 'infra/app'].flatMap((path) => [...self.state(path).live.values()]);
  expect(held).toEqual(['CANARY-rotated', 'CANARY-rotated']);
  expect(JSON.stringify(harness.memory.items())).not.toContain('CANARY');
});
