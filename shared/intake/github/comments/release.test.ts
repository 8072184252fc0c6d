import { expect, test } from 'vitest';
import { parseComment } from '../../../../events/comments/comment-commands.ts';
import { putPolicy } from '../../../../test/support/harness/approvals.ts';
import { repository } from '../../../../test/support/harness/harness.ts';
import { createStackHarness, stackLine } from '../../../../test/support/harness/stacks.ts';

/** Whether a comment on a pull request with a protected preview starts a run. */
async function startsRun(login: string, flags: string, written = flags): Promise<boolean> {
  const { harness } = createStackHarness();
  const preview = { stacks: {}, protected: true, approvers: [{ github: 'ada' }] };
  putPolicy(harness, JSON.stringify({ version: 1, environments: { preview } }));
  for (const name of ['ada', 'kim']) harness.code.people.set(name, 'write');
  await harness.release(7, 'one', [stackLine('net', { a: '1' })]);
  harness.code.written.set(1, { login, body: `/lockkeeper apply ${written}` });
  const comment = { pullRequest: 7, id: 1, ...parseComment(`/lockkeeper apply ${flags}`)?.command };
  const sender = { login, type: 'User' };
  await harness.happens({ format: 12, event: 'issue_comment', action: 'created', repository, sender, comment });
  await harness.quiet();
  return harness.memory.items().some(({ item, format }) => item === 'run' && format === 8);
}

test('a partial apply needs write access, and a protected replacement an approver [SEC-282]', async () => {
  expect(await startsRun('eve', '--only net')).toBe(false);
  expect(await startsRun('kim', '--only net')).toBe(true);
  expect(await startsRun('kim', '--only net --replace thing.a')).toBe(false);
  expect(await startsRun('ada', '--only net --replace thing.a')).toBe(true);
});

test('a plan by comment on an open pull request is a merge preview, without production’s secrets [SEC-315]', async () => {
  const { harness, runner } = createStackHarness();
  const production = { plan_on_pull_request: true, stacks: { secrets: { TOKEN: 'env://TOKEN' } } };
  putPolicy(harness, JSON.stringify({ version: 1, events: { pull_request: [] }, environments: { production } }));
  harness.secrets.set('TOKEN', 'CANARY-of-production');
  harness.code.people.set('kim', 'write');
  harness.pull(7, 'one', [stackLine('net', { a: '1' })]);
  const body = '/lockkeeper plan --only net';
  harness.code.written.set(1, { login: 'kim', body });
  const comment = { pullRequest: 7, id: 1, ...parseComment(body)?.command };
  const sender = { login: 'kim', type: 'User' };
  await harness.happens({ format: 12, event: 'issue_comment', action: 'created', repository, sender, comment });
  await harness.quiet();
  expect(runner.began.map(({ work }) => work)).toMatchObject([{ do: 'plan', lock: false }]);
  expect(JSON.stringify(runner.began.map(({ work }) => work))).not.toContain('CANARY');
});

test('an event whose selection differs from the comment on GitHub starts nothing', async () => {
  expect(await startsRun('ada', '--only net --replace thing.a', '--only net')).toBe(false);
});
