import { expect, it, onTestFinished } from 'vitest';
import { openTeam } from '../../state-copy/team.fixture.ts';

const planWith = (run: string): Record<string, string> => ({
  'release.plan.yaml': JSON.stringify({
    version: 1,
    changes: [{ id: 'warm', adapter: 'command', op: 'run', run: 'eval "$CHECK"', env: { CHECK: run } }],
  }),
});

it('a rule that covers no new code allows a release beside a stray file, which the job does not get', async () => {
  const policy =
    '{ version: 1, environments: { production: { commands: {}, rules: [{ name: warm, match: { line: warm }, then: allow }] } } }';
  const { run, write, commit, git, remove } = openTeam(
    { ...planWith('true'), 'lockkeeper.yaml': policy },
    { PATH: process.env['PATH'] },
  );
  onTestFinished(remove);
  await run(`approve ${(await run('apply --env production')).document['digest']}`);
  commit(planWith('test ! -e test.log'));
  git('push', '--quiet', 'origin', 'main');
  write({ 'test.log': '12 tests passed' });
  const { exit, report } = await run('apply --env production');
  expect([exit, report?.lines[0]?.status]).toEqual([0, 'applied']);
  expect(report?.warnings).toMatchObject([
    { code: 'FILES_LEFT_OUT', message: expect.stringContaining('test.log (untracked)') },
  ]);
});
