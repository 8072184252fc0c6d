/** GitHub no longer has a commit that a run needs. */
import { expect, test } from 'vitest';
import { answer, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import { createStackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import { LockkeeperError } from '../../errors/error.ts';

test.each(['PROVIDER_NOT_FOUND', 'PROVIDER_INVALID'] as const)(
  'a destroy fails the stack whose archive gets %s, and keeps only what it depends on',
  async (code) => {
    const { harness, state } = createStackHarness();
    const lines = [
      { id: 'db', things: { db: '1' } },
      stackLine('net', { a: '1' }, { depends_on: ['db'] }),
      { id: 'cache', things: { cache: '1' } },
    ];
    await harness.release(7, 'one', lines);
    harness.code.onAsk = (what) => {
      if (what === 'archive') throw new LockkeeperError({ code, message: 'GitHub does not have it.' });
    };
    const { id } = await harness.close(7, 'one');
    expect(await harness.statuses(id)).toEqual({ net: 'destroy_failed', db: 'skipped', cache: 'destroyed' });
    expect([[...state().live.keys()], harness.provider.names()]).toEqual([['thing.a'], ['db=1']]);
  },
);

test('a run whose own commit stays unknown ends, and names it', async () => {
  const { harness } = createStackHarness();
  const { file } = harness.code.host;
  harness.code.host.file = async (repository, path, commit) => {
    const hasRun = harness.memory.items().some(({ item }) => item === 'run');
    if (!hasRun || commit !== commitOf('one')) return file(repository, path, commit);
    const details = { host: 'github', status: 404, refusal: 'unknown-commit' } as const;
    throw new LockkeeperError({ code: 'PROVIDER_NOT_FOUND', message: 'No commit.', details });
  };
  const { id } = await harness.release(7, 'one', [{ id: 'db', things: { db: '1' } }]);
  expect((await harness.report(id)).problem?.message).toMatch(/^GitHub does not have commit \w{7}/);
});

test('a protected destroy can be approved although GitHub no longer lists its commit’s authors', async () => {
  const { harness } = createStackHarness();
  const lines = [{ id: 'db', things: { db: '1' } }];
  await answer(harness, await runAwaitingApproval(harness, lines));
  const { authorsOf } = harness.code.host;
  harness.code.host.authorsOf = () =>
    Promise.reject(new LockkeeperError({ code: 'PROVIDER_NOT_FOUND', message: 'No commit.' }));
  const removal = await runAwaitingApproval(harness, lines, 'one', { intent: 'destroy' });
  expect([removal.phase, harness.provider.names()]).toEqual(['awaiting', ['db=1']]);
  harness.code.host.authorsOf = authorsOf;
  expect([(await answer(harness, removal)).outcome, harness.provider.names()]).toEqual(['complete', []]);
});
