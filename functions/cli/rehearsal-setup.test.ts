/** What the commands that read a plan and a policy do about `commands.rehearse`. */
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { policyFrom } from '../../shared/policy/read/read.ts';
import { githubPath, gitlabPath } from './ci/workflow-names.ts';
import { rehearsalFindings } from './doctor/installation/secrets.ts';
import { newRepository } from './first-use.fixture.ts';
import { initCi } from './init/create-workflow.fixture.ts';
import { readNeededSecrets } from './secrets/needed-secrets.ts';
import { vendorRequirements } from './state-init/requirements.ts';

const plan = `version: 1
providers: { neon: { project: calm } }
changes:
  - id: migrate
    adapter: command
    op: run
    environments: [production]
    run: python manage.py migrate
    env: { DATABASE_URL: { secret: env://DATABASE_URL } }
    migrations: sql
`;
const policyWith = (production: string): string => `version: 1\nenvironments:\n  production: { ${production} }\n`;
const rehearsing = 'commands: { rehearse: true }';
const filesWith = (production: string, text = plan) => ({
  'release.plan.yaml': text,
  'lockkeeper.yaml': policyWith(production),
  'sql/1.sql': '',
});

describe('a generated workflow', () => {
  test('on GitHub gives the key to the jobs that plan, and more than six hours if they need it', async () => {
    const { read, text, top } = await initCi('github', filesWith('commands: { rehearse: true, time_limit: 6h }'));
    const { jobs } = parse(read(githubPath));
    for (const id of ['plan-production', 'run-production']) {
      expect(jobs[id].steps.at(-1).env).toHaveProperty('NEON_API_KEY', '${{ secrets.NEON_API_KEY }}');
      expect(jobs[id]['timeout-minutes']).toBe(1440);
    }
    expect(JSON.stringify(jobs.preview)).not.toContain('NEON_API_KEY');
    expect(text).toMatch(/lockkeeper-production-plan [^:]*: [A-Z_, ]*NEON_API_KEY/);
    expect(vendorRequirements(top).join()).toContain('Neon:');
  });

  test('on GitLab gives them the key, the runtime and the time', async () => {
    const text = (await initCi('gitlab', filesWith(rehearsing))).read(gitlabPath);
    expect(text).toMatch(/^# +lockkeeper-production\/\*: .*NEON_API_KEY/m);
    for (const id of ['lockkeeper:plan:production', 'lockkeeper:run:production'])
      expect(parse(text)[id]).toMatchObject({
        timeout: '360 minutes',
        script: expect.arrayContaining([expect.stringContaining('python3-venv')]),
      });
  });

  test.each([
    ['github', githubPath],
    ['gitlab', gitlabPath],
  ] as const)('for %s has no key without the opt-in', async (host, path) => {
    expect((await initCi(host, filesWith('commands: {}'))).read(path)).not.toMatch(/NEON/);
  });
});

test('an installation needs the key only with the opt-in, and doctor names it if it is missing', () => {
  function needed(production: string): string[] {
    const { root, write } = newRepository();
    write(filesWith(production));
    const reporter = { note: () => {}, progress: { show: () => {}, clear: () => {} } };
    return [...readNeededSecrets({ plan: 'release.plan.yaml' }, { cwd: root, reporter }).keys()];
  }
  expect(needed(rehearsing)).toEqual(['production/DATABASE_URL', 'production/NEON_API_KEY']);
  expect(needed('commands: {}')).toEqual(['production/DATABASE_URL']);

  const policy = policyFrom(policyWith(rehearsing));
  expect(rehearsalFindings(['team/preview/NEON_API_KEY'], 'team', policy)).toMatchObject([
    { remedy: [{ verb: 'set-secret', name: 'production/NEON_API_KEY' }] },
  ]);
  expect(rehearsalFindings(['team/production/NEON_API_KEY'], 'team', policy)).toEqual([]);
});

describe('validate', () => {
  async function warningsOf(files: Record<string, string>): Promise<unknown> {
    const { write, lockkeeper } = newRepository();
    write(files);
    const { exit, document } = await lockkeeper('validate');
    expect(exit).toBe(0);
    return document['warnings'];
  }
  const withoutMigrations = plan.replace('    migrations: sql\n', '');

  test.each([
    ['no line has `migrations`', filesWith(rehearsing, withoutMigrations)],
    ['names no project', filesWith(rehearsing, plan.replace(/^providers.*\n/m, ''))],
    ['the credential `NEON_API_KEY` may not be used', filesWith(`${rehearsing}, credentials: [VERCEL_TOKEN]`)],
    ['the adapter `neon` may not be used', filesWith(`${rehearsing}, providers: { command: [{}] }`)],
  ])('warns at the opt-in that %s', async (why, files) => {
    expect(await warningsOf(files)).toMatchObject([
      { code: 'POLICY_DOUBTFUL', message: expect.stringContaining(why), at: { file: 'lockkeeper.yaml', line: 3 } },
    ]);
  });

  test('accepts a rehearsal that can work, also in another plan', async () => {
    expect(await warningsOf(filesWith(rehearsing))).toEqual([]);
    const plans = 'plans: [{ name: main, path: release.plan.yaml }, { name: db, path: db.yaml }]\n';
    const files = { ...filesWith(rehearsing, withoutMigrations), 'db.yaml': plan };
    expect(await warningsOf({ ...files, 'lockkeeper.yaml': policyWith(rehearsing) + plans })).toEqual([]);
  });
});
