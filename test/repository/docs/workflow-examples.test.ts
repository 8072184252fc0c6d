/** Plays the examples of whole preview workflows on an installation, then runs their commands with stand-in programs. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { openJobFixture } from '../../../functions/tool-job/job.fixture.ts';
import { stackResult } from '../../../shared/iac/jobs/outcome-codec.ts';
import { createFixture } from '../../scenarios/fixture.ts';
import { playOn } from '../../scenarios/play.ts';
import { scenarioSchema } from '../../scenarios/scenario.ts';
import { type ClockedCloud, openCloud } from '../../support/harness/cloud.ts';
import type { CloudHarness } from '../../support/harness/cloud-harness.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud();
});
afterAll(() => cloud.stop());

const read = (example: string, file: string): string =>
  readFileSync(join(import.meta.dirname, '../../../docs/examples', example, file), 'utf8');

async function playExample(example: string, scenario: object): Promise<CloudHarness> {
  const files = { plan: read(example, 'release.plan.yaml'), policy: read(example, 'lockkeeper.yaml') };
  const fixture = createFixture(cloud, scenarioSchema.parse({ name: `The example ${example}`, ...files, ...scenario }));
  await playOn(fixture);
  return fixture.house;
}

/** Runs the recorded commands in real jobs. Returns each call of a stand-in, with the value of `variable` if it is set. */
async function callsOf({ commands }: CloudHarness, variable: string): Promise<string[]> {
  const jobs = openJobFixture();
  const [bin, log] = [join(jobs.folder, 'bin'), join(jobs.folder, 'calls')];
  const record = `#!/bin/sh\necho "\${0##*/} $*\${${variable}:+ with $${variable}}" >>${log}\n`;
  const installer = `#!/bin/sh\necho 'mkdir -p "$HOME/.fly/bin"; cp ${bin}/npx "$HOME/.fly/bin/flyctl"'\n`;
  mkdirSync(bin);
  for (const [name, text] of Object.entries({ npm: record, npx: record, curl: installer }))
    writeFileSync(join(bin, name), text, { mode: 0o755 });
  const source = await jobs.source({ 'packages/db/package.json': '{}' });
  for (const work of commands.works()) {
    const outcome = await jobs.run({ ...work, source }, stackResult, undefined, { programs: [bin] });
    expect(outcome).toMatchObject({ did: 'applied' });
  }
  return readFileSync(log, 'utf8').trimEnd().split('\n');
}

const isComplete = { status: 'complete', warnings: [] };

it('supabase-two-apps migrates one branch for both projects, only if supabase/ changed', async () => {
  const variables = {
    'NEXT_PUBLIC_SUPABASE_URL@preview/feat': '~.supabase.co',
    'NEXT_PUBLIC_SUPABASE_PUBLISHABLE_KEY@preview/feat': '*',
    'admin:NEXT_PUBLIC_SUPABASE_URL@preview/feat': '~.supabase.co',
    'admin:SUPABASE_SECRET_KEY@preview/feat': '~sb_secret_',
  };
  const house = await playExample('supabase-two-apps', {
    secrets: { SUPABASE_ACCESS_TOKEN: 'canary-supabase-5d1c', PASSWORD_PREFIX: 'sbpass_' },
    settings: { vercel: { outcome: 'READY' } },
    world: [
      { 'vercel.addProject': { name: 'admin' } },
      {
        'github.push': {
          branch: 'main',
          files: { 'release.plan.yaml': read('supabase-two-apps', 'release.plan.yaml') },
        },
      },
    ],
    steps: [
      { open: 'feat', files: { 'app.ts': '1' }, expect: { status: 'skipped', writes: 0 } },
      { push: true, files: { 'supabase/migrations/1.sql': '1' }, expect: { status: 'complete', vercel: variables } },
      { push: true, files: { 'app.ts': '2' }, expect: { status: 'complete', ran: [] } },
      { close: true, expect: { status: 'complete', managed: 0, vercel: {} } },
    ],
  });
  const [created] = house.sim.requests({ provider: 'supabase' }).filter(({ method }) => method === 'POST');
  expect(JSON.parse(created?.body ?? '')).toMatchObject({ desired_instance_size: 'micro', git_branch: 'feat' });
  expect(await callsOf(house, 'UNUSED')).toEqual([
    'npm ci',
    expect.stringMatching(/^npx supabase db push --include-all --db-url postgresql:\S+pooler\S+:5432\/postgres$/),
  ]);
});

it('netlify-schema-only gives each of nine sites a secret, empty database, and cancels its early build', async () => {
  const { changes, ...rest } = parse(read('netlify-schema-only', 'release.plan.yaml')) as { changes: unknown[] };
  const more = ['docs', 'mail', 'chat', 'jobs', 'wiki', 'help', 'news'];
  const copies = more.flatMap((app) => JSON.parse(JSON.stringify(changes.slice(0, 2)).replaceAll('shop', app)));
  const sites = ['shop', 'blog', ...more].map((app) => `acme-${app}`);
  const house = await playExample('netlify-schema-only', {
    plan: { ...rest, changes: [...changes, ...copies] },
    secrets: { NETLIFY_AUTH_TOKEN: 'canary-netlify-7a2e', PASSWORD_PREFIX: 'npg_' },
    settings: { neon: { unknownProjects: 'make' } },
    world: sites.map((name) => ({ 'netlify.addSite': { name } })),
    steps: [
      { open: 'feat', undelivered: true },
      {
        edit: sites.map((site) => ({ 'netlify.push': { site, branch: 'feat', sha: '$sha', review: 1 } })),
        unheard: true,
      },
      {
        deliver: true,
        expect: { ...isComplete, managed: 18 },
        except: { untouched: 'the projects are made on first use' },
      },
    ],
  });
  const { neon, netlify } = house.sim.state();
  for (const name of sites) {
    const [main, branch] = neon.projects.find(({ id }) => name.endsWith(id.replace('-12345678', '')))?.branches ?? [];
    expect(branch, name).toMatchObject({ schemaFrom: main?.id, expiry: expect.anything() });
    expect(netlify.sites.find((site) => site.name === name)).toMatchObject({
      variables: [{ secret: true, values: [{ value: expect.stringContaining(`${branch?.endpoints[0]?.id}-pooler`) }] }],
      deploys: [{ title: expect.stringContaining('Lockkeeper') }, { outcome: 'canceled' }],
    });
  }
});

it('fly-neon-deploy migrates and deploys, and follows a new password with the secret and a deploy', async () => {
  const house = await playExample('fly-neon-deploy', {
    secrets: { FLY_API_TOKEN: 'canary-fly-3b9d', FLY_DEPLOY_TOKEN: 'canary-deploy-6e1f', PASSWORD_PREFIX: 'npg_' },
    steps: [
      { open: 'feat', files: { 'migrations/1.sql': '1' }, expect: { ...isComplete, neon: ['preview/pr-1'] } },
      { push: true, expect: { writes: [], lines: { migrate: 'unchanged', deploy: 'applied' } } },
      { edit: [{ 'neon.rotate': { branch: 'preview/pr-1' } }] },
      {
        comment: '/lockkeeper retry',
        expect: { writes: ['POST /**/secrets/DATABASE_URL'], lines: { deploy: 'applied' } },
      },
      { close: true, expect: { status: 'complete', managed: 0, neon: [], rest: {} } },
    ],
  });
  const deploy = 'flyctl deploy --remote-only --app acme-api-pr-1 with canary-deploy-6e1f';
  const migrate = ['npm ci', 'npm run migrate'];
  expect(await callsOf(house, 'FLY_API_TOKEN')).toEqual([...migrate, deploy, deploy, ...migrate, deploy]);
});

it('planetscale-deploy-request pushes each schema with one password, and keeps the branch after the merge', async () => {
  const plan = read('planetscale-deploy-request', 'release.plan.yaml');
  const house = await playExample('planetscale-deploy-request', {
    secrets: {
      PLANETSCALE_SERVICE_TOKEN_ID: 'canary-id-77d0',
      PLANETSCALE_SERVICE_TOKEN: 'canary-planetscale-e41b',
      PASSWORD_PREFIX: 'pscale_pw_',
    },
    settings: { planetscale: { unknownProjects: 'make' } },
    world: [{ 'github.push': { branch: 'main', files: { 'release.plan.yaml': plan } } }],
    steps: [
      { open: 'feat', files: { 'app.ts': '1' }, expect: { status: 'skipped', writes: 0 } },
      { push: true, files: { 'packages/db/schema/a.ts': '1' }, expect: { ...isComplete, writes: 3 } },
      { push: true, files: { 'packages/db/schema/a.ts': '2' }, expect: { ...isComplete, writes: 0 } },
      { merge: true, expect: { writes: ['DELETE /**/passwords/*'] } },
    ],
  });
  expect(house.sim.state().planetscale.branches.slice(-2)).toMatchObject([
    { name: 'staging', deployRequests: [{ branch: 'lockkeeper-preview-pr-1', state: 'open', autoDeleteBranch: true }] },
    { name: 'lockkeeper-preview-pr-1', parent: 'staging', passwords: [] },
  ]);
  const calls = await callsOf(house, 'DATABASE_URL');
  expect(calls[1]).toMatch(/^npx drizzle-kit push --force with mysql:\/\/\w+:pscale_pw_/);
  expect(calls).toEqual(['npm ci', calls[1], 'npm ci', calls[1]]);
});
