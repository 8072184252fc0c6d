import { expect, test, vi } from 'vitest';
import { putPolicy } from '../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, type Harness, mona } from '../../../test/support/harness/harness.ts';

const canary = 'c4nary-of-a-secret-that-nobody-opens';

/** An installation with read-only credentials and no preview environments. */
function harness(production: object = { read_credentials: { EXAMPLE_TOKEN: 'READ_TOKEN' } }): {
  made: Harness;
  asked: () => string[];
} {
  const made = createHarness('installation');
  putPolicy(made, JSON.stringify({ version: 1, events: { pull_request: [] }, environments: { production } }));
  made.secrets.set('READ_TOKEN', 'token-that-can-only-read').set('CANARY', canary);
  const spied = vi.spyOn(made.secrets, 'get');
  return { made, asked: () => [...new Set(spied.mock.calls.map(([name]) => name))] };
}

async function opened(made: Harness, changes: readonly object[], more: object = {}): Promise<void> {
  made.pull(7, 'one', changes, more);
  await made.event('opened', 7, 'one');
  await made.quiet();
}

const checkOf = (made: Harness, name = 'lockkeeper / production after merge') =>
  made.code.checks.get(`${commitOf('one')} ${name}`);

test('the after-merge preview uses read-only credentials and reads no secrets (I1, I4)', async () => {
  const { made, asked } = harness();
  await opened(made, [
    { id: 'a', things: { x: '1' } },
    { id: 'b', things: { y: { secret: 'env://CANARY' } } },
    { id: 'c', things: { z: { from: 'a.id' } } },
  ]);
  expect(asked()).toEqual(['READ_TOKEN']);
  expect(made.provider.calls.length).toBeGreaterThan(0);
  expect(made.provider.writes).toEqual([]);
  const check = checkOf(made);
  expect(check).toMatchObject({ status: 'completed', conclusion: 'success', actions: [] });
  expect(check?.text).toMatch(/`b` .*pending.*waiting for the merge/);
  expect(check?.text).toMatch(/`a` .*create/);
  expect(JSON.stringify([check, made.memory.items(), made.logged])).not.toContain(canary);
});

test('a line without a read-only credential is not planned', async () => {
  const { made, asked } = harness({ plan_on_pull_request: true });
  await opened(made, [{ id: 'a', things: { x: '1' } }]);
  expect(asked()).toEqual([]);
  expect(made.provider.calls).toEqual([]);
  expect(checkOf(made)?.text).toContain('waiting for the merge');
});

test('a pull request into another branch gets no after-merge preview', async () => {
  const { made } = harness();
  made.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  const pull = made.code.pulls.get(7);
  if (pull) made.code.pulls.set(7, { ...pull, base: 'develop' });
  await made.event('opened', 7, 'one');
  await made.quiet();
  expect(made.provider.calls).toEqual([]);
  expect(checkOf(made)).toBeUndefined();
});

test('retargeting to the default branch starts only the after-merge preview', async () => {
  const { made } = harness();
  made.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  const pull = made.code.pulls.get(7) as NonNullable<ReturnType<typeof made.code.pulls.get>>;
  made.code.pulls.set(7, { ...pull, base: 'develop' });
  const edited = async (base: string) => {
    made.code.pulls.set(7, { ...pull, base });
    const pullRequest = { number: 7, headSha: pull.head.sha, headBranch: pull.head.branch, fork: false };
    await made.happens({ format: 6, event: 'pull_request', action: 'edited', ...mona, pullRequest });
    await made.quiet();
  };
  await edited('release');
  expect(made.code.checks.size).toBe(0);
  await edited('main');
  expect(checkOf(made)?.text).toMatch(/`a` .*create/);
  expect(made.memory.items().filter((item) => item['item'] === 'run')).toHaveLength(1);
});

test('lines are listed without a run until policy allows planning them (I1, I4)', async () => {
  const { made, asked } = harness({});
  await opened(made, [{ id: 'a', things: { x: '1' } }]);
  const later = checkOf(made);
  expect(later).toMatchObject({ conclusion: 'neutral', title: '1 line planned after merge', actions: [] });
  expect(later?.text).toMatch(/`a`: planned after merge .*read-only credential for EXAMPLE_TOKEN/);
  expect([asked(), made.provider.calls, made.memory.items().filter((item) => item['item'] === 'run')]).toEqual([
    [],
    [],
    [],
  ]);
  putPolicy(
    made,
    JSON.stringify({
      version: 1,
      events: { pull_request: [] },
      environments: { production: { read_credentials: { EXAMPLE_TOKEN: 'READ_TOKEN' } } },
    }),
  );
  const check = { sha: commitOf('one'), externalId: String(later?.externalId) };
  await made.happens({ format: 2, event: 'check_run', action: 'rerequested', ...mona, check });
  await made.quiet();
  expect(checkOf(made)?.text).toMatch(/`a` .*create/);
});

test('an invalid plan file fails the after-merge preview, which may be its only check', async () => {
  const { made } = harness({});
  await opened(made, [{ id: 'a', things: { x: { from: 'nowhere.id' } } }]);
  expect(checkOf(made)).toMatchObject({ conclusion: 'failure', summary: expect.stringContaining('nowhere') });
});

test('a missing plan file gets no after-merge preview', async () => {
  const { made } = harness({});
  putPolicy(made, '{ version: 1, events: { pull_request: [] }, plans: [{ name: api, path: api.plan.yaml }] }');
  await opened(made, []);
  expect([...made.code.checks.keys()]).toEqual([]);
});

test('the preview uses the policy of the default branch', async () => {
  const { made, asked } = harness({});
  const policy = { version: 1, environments: { production: { read_credentials: { EXAMPLE_TOKEN: 'CANARY' } } } };
  made.code.commit(commitOf('one'), 'lockkeeper.yaml', JSON.stringify(policy));
  await opened(made, [{ id: 'a', things: { x: '1' } }]);
  expect(asked()).toEqual([]);
});

test('the preview takes no lease and stores nothing that could be approved (I4, I7)', async () => {
  const { made } = harness();
  made.provider.edit('x', 'theirs');
  await opened(made, [{ id: 'a', things: { x: '1' } }]);
  const items = made.memory.items().map(({ pk, sk }) => `${pk} ${sk}`);
  expect(items.filter((key) => /LEASE|LEDGER#|FOUND#|QUESTION#|HEAD$/.test(key))).toEqual([]);
  expect(checkOf(made)?.text).toMatch(/`a` .*adopt/);
});
