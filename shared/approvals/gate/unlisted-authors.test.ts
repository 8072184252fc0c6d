import { expect, test } from 'vitest';
import { commitOf } from '../../../test/support/harness/harness.ts';
import { createRollbacks, setting } from '../../../test/support/harness/rollbacks.ts';
import { codedError } from '../../errors/error.ts';
import type { CodeHost } from '../../ports/code-host.ts';
import { unreleasedStarters } from './unlisted-authors.ts';

test.each([
  ['those who changed the plan file', false, ['bob']],
  ['everyone if the released commit is not in the checkout', true, ['ada', 'bob']],
])('the authors of unreleased commits are %s', async (_, isShallow, authors) => {
  const { harness, release, command } = createRollbacks();
  await release('1', [setting('price', 1)]);
  const start = (commit: string, price: number, localUser: string, intent = 'apply') => {
    harness.pull(7, commit, [setting('price', price)], { environments: ['production'] });
    return command(commit, { intent, options: { busy: 'wait', localUser } });
  };
  await start('2', 1, 'ada', 'plan');
  await start('3', 2, 'bob');
  const last = await start('4', 2, 'cleo');
  const ports = harness.world();
  const codeHost: CodeHost = {
    ...ports.codeHost,
    history: async () => ['2', '3', '4'].map(commitOf),
    file: (repository, path, commit) =>
      isShallow && commit === commitOf('1')
        ? Promise.reject(codedError('GIT_FAILED', 'No such commit.'))
        : ports.codeHost.file(repository, path, commit),
  };
  expect((await unreleasedStarters({ ...ports, codeHost }, last, false)).map(([name]) => name)).toEqual(authors);
});
