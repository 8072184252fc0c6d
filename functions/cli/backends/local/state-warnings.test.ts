import { expect, onTestFinished, test } from 'vitest';
import { openTeam } from '../../state-copy/team.fixture.ts';

const plan = JSON.stringify({
  version: 1,
  providers: { vercel: { project: 'storefront' } },
  changes: [{ id: 'env', adapter: 'vercel', op: 'env', target: 'development', values: { A: 'b' } }],
});

test('a destroy of a branch names the pull request that has its preview', async () => {
  const team = openTeam({ 'release.plan.yaml': plan }, {});
  onTestFinished(team.remove);
  await team.apply('--sim --pr 7 --branch topic');
  const warningsOf = async (branch: string) => (await team.run(`destroy --sim --branch ${branch}`)).report?.warnings;
  expect(await warningsOf('topic')).toMatchObject([{ code: 'STATE_MISSING', hint: expect.stringContaining('--pr 7') }]);
  expect(await warningsOf('other')).toEqual([]);
});
