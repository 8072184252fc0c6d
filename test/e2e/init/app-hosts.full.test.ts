/** Plays the plans that `init` writes for Fly.io, Heroku and Render on an installation, and runs their deploy commands. */
import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { newRepository } from '../../../functions/cli/first-use.fixture.ts';
import { init } from '../../../functions/cli/init/init.fixture.ts';
import { drizzle, hostFiles, nextApp } from '../../../functions/cli/init/samples.fixture.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { createFixture } from '../../scenarios/fixture.ts';
import { playOn } from '../../scenarios/play.ts';
import { scenarioSchema } from '../../scenarios/scenario.ts';
import { type ClockedCloud, openCloud } from '../../support/harness/cloud.ts';
import { git, scratchFolder, writeFiles } from '../../support/tools/git/repository.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud();
});
afterAll(() => cloud.stop());

const filesFor = (host: keyof typeof hostFiles) => ({ ...nextApp, ...drizzle, ...hostFiles[host] });

it.each([
  ['fly', 'FLY_API_TOKEN', '/apps/shop-pr-1/secrets/DATABASE_URL', 'applied'],
  ['heroku', 'HEROKU_API_KEY', '/apps/shop-pr-1/config-vars', 'unchanged'],
  ['render', 'RENDER_API_KEY', '/env-vars/DATABASE_URL', 'applied'],
] as const)(
  'at %s, a pull request gets an app with its database, until it closes',
  async (host, token, path, again) => {
    const written = await init(filesFor(host));
    const plan = written.plan
      .replace('fill-in-the-neon-project-id', demo.neonProject)
      .replaceAll(/fill-in-the-[a-z-]*[a-z]/g, 'shop');
    const steps = [
      { open: 'feat', files: drizzle, expect: { status: 'complete', warnings: [], lines: { deploy: 'applied' } } },
      { push: true, expect: { lines: { migrate: 'unchanged', app: 'unchanged', deploy: 'applied' } } },
      { edit: [{ 'neon.rotate': { branch: 'preview/pr-1' } }] },
      // Heroku restarts an app when a variable changes.
      { comment: '/lockkeeper retry', expect: { lines: { 'app-database-url': 'applied', deploy: again } } },
      { close: true, expect: { status: 'complete', managed: 0, neon: [] } },
    ];
    const secrets = { [token]: `canary-${host}-3b9d`, PASSWORD_PREFIX: 'npg_' };
    const scenario = {
      name: `The plan for ${host}`,
      plan: plan.replace('op: branch', 'op: branch\n    name: preview/${ctx.slug}'),
      policy: written.policy,
      secrets,
      steps,
    };
    const fixture = createFixture(cloud, scenarioSchema.parse(scenario));
    await playOn(fixture);

    const writes = fixture.house.sim.requests({ provider: 'rest' }).filter(({ method }) => method !== 'GET');
    expect(JSON.stringify(writes.find((request) => request.path.endsWith(path)))).toContain('neon.tech');
    expect(writes.at(-1)).toMatchObject({
      method: 'DELETE',
      path: expect.stringMatching(/\/(apps\/shop-pr-1|services\/srv-\d+)$/),
    });
    expect(written.each('depends_on')['deploy']).toEqual(['migrate', 'app-database-url']);
  },
);

it.each(['fly', 'heroku', 'render'] as const)('the plan for %s applies with --sim on a long branch', async (host) => {
  const { write, commit, git, lockkeeper } = newRepository();
  write(filesFor(host));
  await lockkeeper('init');
  commit();
  git('switch', '--create', 'feature/try-lockkeeper-with-a-long-name');
  for (const command of ['apply', 'destroy']) {
    const { exit, text } = await lockkeeper(command, '--sim');
    expect(exit, text).toBe(0);
  }
});

it("Heroku's command pushes each checkout, and gives git the key", async () => {
  const run = String((await init(filesFor('heroku'))).each('run')['deploy']);
  const [remote, home] = [scratchFolder(), scratchFolder()];
  git(remote, 'init', '--bare');
  const env = { PATH: process.env['PATH'], HOME: home, GIT_URL: remote, HEROKU_API_KEY: 'canary key' };
  for (const version of ['1', '2']) {
    const cwd = scratchFolder();
    writeFiles(cwd, { '.gitignore': 'version', version });
    execFileSync('sh', ['-ec', run], { cwd, env, stdio: 'pipe' });
    expect(git(remote, 'show', 'main:version')).toBe(version);
  }
  const fill = (run.split('\n').at(-1) ?? '').replace(/ push .*/, ' credential fill');
  const answer = execFileSync('sh', ['-ec', fill], { cwd: home, env, input: 'url=https://localhost/a.git\n' });
  expect(String(answer)).toContain('password=canary key');
});
