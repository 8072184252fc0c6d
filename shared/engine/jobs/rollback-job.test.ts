import { expect, test } from 'vitest';
import { commandLine } from '../../../test/support/harness/commands.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import { createRollbacks, setting } from '../../../test/support/harness/rollbacks.ts';

test('a command that ran in one rollback runs again in the next, though its inputs are the same', async () => {
  const { release, rollBack, commands } = createRollbacks();
  const purge = commandLine('purge', { depends_on: ['app'], on_rollback: 'run', when_changed: ['cache'] });
  await release('one', [setting('app', '1'), purge], { cache: 'old' });
  await release('two', [setting('app', '2'), purge], { cache: 'old' });
  await release('three', [setting('app', '3'), purge], { cache: 'new' });
  await rollBack({ to: commitOf('two') });
  const before = commands.ran().length;
  const { lines } = await rollBack({ to: commitOf('one') });
  expect(lines.at(-1)).toMatchObject({ status: 'applied', notes: { because: 'it last ran in another rollback' } });
  expect(commands.ran()).toHaveLength(before + 1);
});

test('a line that stays in a rollback passes a wait on to the line that goes back after it', async () => {
  const { harness, release, rollBack } = createRollbacks();
  const plan = (value: string) => [
    setting('app', value),
    setting('flag', value),
    commandLine('migrate', { run: `./migrate ${value}`, depends_on: ['flag'] }),
    setting('link', { from: 'app.url' }, { depends_on: ['migrate'] }),
  ];
  for (const commit of ['one', 'two']) {
    harness.provider.deploy(commitOf(commit), 'success');
    await release(commit, plan(commit));
  }
  harness.provider.deploy(commitOf('one'), 'none' as never); // The deployment has not started.
  const { lines } = await rollBack();
  expect(lines.map(({ status }) => status)).toEqual(['applied', 'waiting', 'waiting', 'waiting']);
  expect(harness.provider.find('flag')?.value).toBe('two');
});
