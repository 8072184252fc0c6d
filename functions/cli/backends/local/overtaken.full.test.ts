/** An apply that waits while its branch moves on, with real git. */
import { expect, it, onTestFinished } from 'vitest';
import { startSim } from '../../../../infra/simulator/sim.ts';
import { openTeam } from '../../state-copy/team.fixture.ts';

const planOf = (...names: string[]) => ({
  'release.plan.yaml': JSON.stringify({
    version: 1,
    changes: names.map((id) => ({
      id,
      adapter: 'clerk',
      op: 'redirect_allow',
      url: `https://${id}.example.test/`,
      environments: ['production'],
    })),
  }),
});
const rules = '[{ name: urls, match: { op: clerk.redirect_allow, address: "*example*" }, then: allow }]';

async function project(production: string) {
  const sim = await startSim();
  const team = openTeam(
    { ...planOf('old'), 'lockkeeper.yaml': `{ version: 1, environments: { production: { ${production} } } }` },
    {
      PATH: process.env['PATH'],
      CLERK_API_URL: sim.urls.clerk,
      CLERK_SECRET_KEY: 'canary-clerk-key',
      VERCEL_API_URL: sim.urls.vercel,
      VERCEL_TOKEN: 'canary-vercel-token',
    },
  );
  onTestFinished(() => sim.stop().then(() => team.remove()));
  const apply = () => team.run('apply --env production');
  const push = (files: Record<string, string>) => {
    team.commit(files);
    team.git('push', '--quiet', 'origin', 'main');
  };
  const approve = async () => team.run(`approve ${(await apply()).document['digest']}`);
  await approve();
  return { ...team, apply, push, approve, isLive: () => JSON.stringify(sim.state().clerk).includes('bad.example') };
}

it.each([
  ['a pushed revert', planOf('old'), true, false],
  ['a revert that is not pushed', planOf('old'), false, false],
  ['an unrelated commit', { notes: 'one' }, true, true],
])('an approved apply that waited out a freeze, after %s', async (_, files, isPushed, isApplied) => {
  const { run, push, commit, approve, isLive, notes } = await project('');
  await run('freeze production --until 1h --reason test');
  push(planOf('old', 'bad'));
  await approve();
  (isPushed ? push : commit)(files);
  await run('unfreeze production');
  expect([isLive(), notes.join().includes('is now the tip')]).toEqual([isApplied, !isApplied]);
});

it.each([
  ['a revert', planOf('old'), false],
  ['an unrelated commit', { notes: 'one' }, true],
])('an allowed apply that waited out a hold, after %s', async (_, files, isApplied) => {
  const { run, push, apply, isLive } = await project(`rules: ${rules}`);
  await run('hold production --reason test');
  push(planOf('old', 'bad'));
  await apply();
  push(files);
  await run('unhold production');
  expect(isLive()).toBe(isApplied);
});

it.each([
  ['declares its resource again', planOf('old', 'bad'), true],
  ['is unrelated', { notes: 'one' }, false],
])('an approved prune that waited out a freeze, after a commit that %s', async (_, files, isKept) => {
  const { run, push, apply, approve, isLive } = await project('');
  push(planOf('old', 'bad'));
  await approve();
  push(planOf('old'));
  await apply();
  const { document } = await run('prune bad --env production');
  await run('freeze production --until 1h --reason test');
  await run(`approve ${document['digest']}`);
  push(files);
  await run('unfreeze production');
  expect(isLive()).toBe(isKept);
});

it('a waiting apply ends if the tip has changed only its provider block', async () => {
  const { run, push, approve, notes } = await project('');
  const withProject = (project: string) => {
    const line = { id: 'env', adapter: 'vercel', op: 'env', target: 'production', values: { A: '1' } };
    return { 'release.plan.yaml': JSON.stringify({ version: 1, providers: { vercel: { project } }, changes: [line] }) };
  };
  await run('freeze production --until 1h --reason test');
  push(withProject('storefront'));
  await approve();
  push(withProject('other'));
  await run('unfreeze production');
  expect(notes.join()).toContain('is now superseded');
});
