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

type Project = Awaited<ReturnType<typeof project>>;

async function withOrphan(): Promise<Project> {
  const team = await project('');
  team.push(planOf('old', 'bad'));
  await team.approve();
  team.push(planOf('old'));
  await team.apply();
  return team;
}

function forcePush({ git }: Project): void {
  git('reset', '--quiet', '--hard', 'HEAD^');
  git(
    '-c',
    'user.name=a',
    '-c',
    'user.email=a@example.test',
    'commit',
    '--quiet',
    '--allow-empty',
    '--message',
    'other',
  );
  git('push', '--quiet', '--force', 'origin', 'main');
}

it.each<[string, (team: Project) => void, boolean]>([
  ['a commit that declares its resource again', ({ push }) => push(planOf('old', 'bad')), true],
  ['such an edit of the working tree', ({ write }) => write(planOf('old', 'bad')), true],
  ['a force push that removes its commit', forcePush, true],
  ['an unrelated commit', ({ push }) => push({ notes: 'one' }), false],
])('an approved prune that waited out a freeze, after %s', async (_, change, isKept) => {
  const team = await withOrphan();
  const { document } = await team.run('prune bad --env production');
  await team.run('freeze production --until 1h --reason test');
  await team.run(`approve ${document['digest']}`);
  change(team);
  await team.run('unfreeze production');
  expect(team.isLive()).toBe(isKept);
});

it.each(['before', 'after'])(
  'a prune in an old checkout keeps what the tip declares since %s its request',
  async (when) => {
    const { run, push, git, isLive } = await withOrphan();
    const prune = () => run('prune bad --env production --branch main');
    const asked = when === 'after' ? await prune() : undefined;
    push(planOf('old', 'bad'));
    git('switch', '--quiet', '--detach', 'HEAD^');
    const { report } = asked ? await run(`approve ${asked.document['digest']}`) : await prune();
    expect([isLive(), JSON.stringify(report)]).toEqual([true, expect.stringContaining('RESOURCE_IN_USE')]);
  },
);

it('a waiting apply ends if the tip has only put a step before its line', async () => {
  const { run, push, approve, isLive } = await project('');
  await run('freeze production --until 1h --reason test');
  push(planOf('old', 'bad'));
  await approve();
  const plan = JSON.parse(planOf('old', 'bad')['release.plan.yaml']);
  plan.changes[1].depends_on = ['dns'];
  plan.changes.push({
    id: 'dns',
    adapter: 'manual',
    op: 'step',
    title: 'DNS',
    instructions: 'Add it.',
    environments: ['production'],
  });
  push({ 'release.plan.yaml': JSON.stringify(plan) });
  await run('unfreeze production');
  expect(isLive()).toBe(false);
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
