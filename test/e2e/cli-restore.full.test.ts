import { expect, it, onTestFinished } from 'vitest';
import { localTiming } from '../../infra/constructs/timing.ts';
import { caller } from './cli-caller.ts';
import { packCli } from './cli-package.ts';
import { type Asked, ask, cloud, planOf } from './production.ts';

it('restores a production variable with `undo --restore` once that is approved (I7)', async () => {
  const me = caller((await packCli(localTiming)).main);
  onTestFinished(() => me.remove());
  const release = async (mode: string): Promise<string> => {
    me.plan(planOf(mode));
    const { run, digest } = await ask(me);
    expect(await me.json('approve', digest, '--sim')).toMatchObject({ exit: 0 });
    return run;
  };
  await release('first-mode');
  const run = await release('second-mode');

  const { exit, document } = await me.json('undo', run, '--restore', '--sim');
  expect({ exit, document }).toMatchObject({ exit: 2, document: { error: { code: 'ENV_NOT_APPROVED' } } });
  expect(cloud(me)).toMatch(/"value":\s*"second-mode"/);

  const approved = await me.json('approve', (document as unknown as Asked).digest, '--sim');
  expect(approved).toMatchObject({ exit: 0, document: { receipt: { undoes: run, restores: true, notUndone: [] } } });
  expect(cloud(me)).toMatch(/"value":\s*"first-mode"/);
});
