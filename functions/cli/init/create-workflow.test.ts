import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { commitFiles, git, scratchFolder, writeFiles } from '../../../test/support/tools/git/repository.ts';
import { ownSource, parseSource } from './ci/source.ts';
import { initCi, monorepo, shopPlan } from './create-workflow.fixture.ts';
import { createWorkflow } from './create-workflow.ts';

const workflowPath = '.github/workflows/lockkeeper.yml';
const pathOf = (host: string): string => (host === 'github' ? workflowPath : '.gitlab/lockkeeper.yml');
const app = { 'package.json': '{"dependencies":{"@neondatabase/serverless":"1"},"scripts":{"migrate":"dbmate up"}}' };
const state = ['LOCKKEEPER_STATE', 'LOCKKEEPER_STATE_URL', 'LOCKKEEPER_STATE_KEY'];

interface Job {
  readonly environment: string;
  readonly permissions: object;
  readonly needs?: unknown;
  readonly concurrency?: object;
  readonly steps: readonly { run?: string; env?: object; with?: { command?: string; plan?: string } }[];
}

const jobsOf = (text: string): Record<string, Job> => parse(text).jobs;
const variablesOf = (job?: Job): string[][] =>
  (job?.steps ?? []).filter((step) => step.with?.command).map(({ env }) => Object.keys(env ?? {}));

describe('init --ci', () => {
  it('starts a new project with a plan, a policy and a workflow, and lists the remaining steps', async () => {
    const { read, text, document } = await initCi('github', app);

    expect(read('release.plan.yaml')).toContain('adapter: neon');
    expect(read('lockkeeper.yaml')).toContain('commands: {}');
    expect(variablesOf(jobsOf(read(workflowPath))['preview'])[0]).toEqual(expect.arrayContaining(['NEON_API_KEY']));
    expect(text).toMatch(/lockkeeper state init.*lockkeeper-production \(.*required reviewers.*merge them into main/);
    expect(document).toMatchObject({ created: true, ci: { files: [{ path: workflowPath, action: 'created' }] } });
    expect(document).toHaveProperty('ci.environments.0.secrets', [
      'LOCKKEEPER_STATE_URL',
      'LOCKKEEPER_STATE_KEY',
      'NEON_API_KEY',
    ]);
  });

  it.each(['github', 'gitlab'] as const)(
    'for %s writes nothing in a dry run, and shows what it would',
    async (host) => {
      const dry = await initCi(host, app, ['--dry-run']);
      expect(readdirSync(dry.top).sort()).toEqual(['.git', 'package.json']);

      const real = await initCi(host, {}, [], dry.top);
      const { files } = dry.document['ci'] as { files: { path: string; text: string }[] };
      expect(files.map(({ text }) => text)).toEqual(files.map(({ path }) => real.read(path)));
    },
  );

  it.each(['github', 'gitlab'] as const)(
    'for %s can be repeated, and names what an edited file lacks',
    async (host) => {
      const first = await initCi(host, { 'release.plan.yaml': shopPlan });
      const path = pathOf(host);
      const written = `${first.read(path)}# Ours.\n`;

      const again = await initCi(host, {}, [], first.top);
      const line = '  - { id: pay, adapter: vercel, op: env, values: { PAY: { secret: env://PAY_KEY } } }\n';
      const later = await initCi(host, { 'release.plan.yaml': shopPlan + line, [path]: written }, [], first.top);

      expect(again.text).toContain(`${path} is up to date.`);
      expect(later.text).toContain(`${path} was kept, and differs from a new one. It does not mention \`PAY_KEY\`.`);
      expect(later.read(path)).toBe(written);
      expect(first.read('release.plan.yaml')).toBe(shopPlan + line);
    },
  );

  it.each([
    [
      'github',
      '`plan-production`, `rollback-production`, `approve-production`, `drift-production`, `run-production` and `approve-run-production`',
    ],
    ['gitlab', '`lockkeeper-production/*`'],
  ] as const)('for %s names a secret that only previews get, once production needs it', async (host, where) => {
    const plan = (environments: string): Record<string, string> => ({
      'release.plan.yaml': `version: 1
providers: { vercel: { project: shop } }
changes:
  - { id: mode, adapter: vercel, op: env, environments: [${environments}], values: { MODE: a } }
`,
    });
    const { top, read } = await initCi(host, plan('preview'));
    writeFiles(top, { [pathOf(host)]: `${read(pathOf(host))}# Ours.\n` });

    const { text } = await initCi(host, plan('preview, production'), [], top);

    expect(text).toContain(`a new one. Add \`VERCEL_TOKEN\` to ${where}. Add --dry-run`);
  });

  it('finds nothing to add to a preview job that does not validate the releases', async () => {
    const { top, read } = await initCi('github', monorepo);
    const earlier = parse(read(workflowPath));
    earlier.jobs.preview.steps = earlier.jobs.preview.steps.filter(
      (step: { with?: { command?: string } }) => step.with?.command !== 'validate',
    );
    writeFiles(top, { [workflowPath]: JSON.stringify(earlier) });

    expect((await initCi('github', {}, [], top)).text).toContain('differs from a new one. Add --dry-run');
  });

  it.each(['github', 'gitlab'] as const)(
    'for %s updates an unedited file, and keeps the commit that it pins',
    async (ci) => {
      const { top, read } = await initCi(ci, { 'release.plan.yaml': 'version: 1\nchanges: []\n' });
      const repinned = read(pathOf(ci))
        .replace(/(lockkeeper@|\.git#)v1/g, '$1v2')
        .replaceAll('\n', '\r\n');
      writeFiles(top, { 'release.plan.yaml': shopPlan, [pathOf(ci)]: repinned });

      const input = { ci, plan: 'release.plan.yaml', sim: false, local: false, stateDir: '.lockkeeper' };
      const { document } = await createWorkflow(input, top);

      expect(document['ci']).toMatchObject({
        files: expect.arrayContaining([{ path: pathOf(ci), action: 'updated' }]),
      });
      expect(document['ci']).toHaveProperty('steps.length', 3);
      expect(repinned).not.toContain('NEON_API_KEY');
      expect(read(pathOf(ci))).toContain('NEON_API_KEY');
      expect(read(pathOf(ci))).toMatch(/(lockkeeper@|\.git#)v2/);
      expect(parse(read('lockkeeper.yaml')).state).toMatchObject({ store: 'postgres' });
    },
  );

  it('leaves the policy readable for the version that an older workflow pins', async () => {
    const files = { 'lockkeeper.yaml': 'version: 1\n', [workflowPath]: 'env: { LOCKKEEPER_STATE_URL: a }\n' };

    const { read, text } = await initCi('github', { 'release.plan.yaml': shopPlan, ...files });

    expect(text).toContain('(preview role): LOCKKEEPER_STATE_URL, LOCKKEEPER_STATE_KEY');
    expect(Object.keys(files).map(read)).toEqual(Object.values(files));
  });

  it.each([
    ['7d', { when: 'delayed', start_in: '10080 minutes' }],
    ['8d', { when: 'manual', allow_failure: true }],
  ])('stays within GitLab’s longest delay for a soak of %s', async (soak, rule) => {
    const policy = String(monorepo['lockkeeper.yaml']).replace('30m', soak);

    const { read } = await initCi('gitlab', { ...monorepo, 'lockkeeper.yaml': policy });

    expect(parse(read(pathOf('gitlab')))['lockkeeper:plan:production:web'].rules[0]).toEqual({
      if: expect.any(String),
      ...rule,
    });
  });

  it('keeps the reviewed job if the variable for approval by hand is `false`, which is a true string', async () => {
    const { read } = await initCi('github', { 'release.plan.yaml': shopPlan });
    expect(read(workflowPath)).toContain("vars.LOCKKEEPER_APPROVE_BY_HAND != 'true'");
  });

  it('[SEC-438] gives each job only its own environment’s secrets, and pull requests no protected one', async () => {
    const { read, text } = await initCi('github', monorepo);
    const jobs = jobsOf(read(workflowPath));

    expect(parse(read(workflowPath)).permissions).toEqual({});
    expect(parse(read(workflowPath)).env.LOCKKEEPER_STATE_REPOSITORY).toContain('vars.LOCKKEEPER_STATE_REPOSITORY');
    expect(parse(read(workflowPath)).env.LOCKKEEPER_MEMORY).toContain('vars.LOCKKEEPER_MEMORY');
    expect(Object.entries(jobs).map(([id, { environment }]) => `${id} in ${environment}`)).toEqual([
      'preview in lockkeeper-preview',
      'soak-production-web in lockkeeper-production-soak',
      'plan-production-web in lockkeeper-production-plan',
      'rollback-production-web in lockkeeper-production-plan',
      'approve-production-web in lockkeeper-production',
      'soak-production-infra in lockkeeper-production-soak',
      'plan-production-infra in lockkeeper-production-plan',
      'rollback-production-infra in lockkeeper-production-plan',
      'approve-production-infra in lockkeeper-production',
      'plan-staging-web in lockkeeper-staging-plan',
      'rollback-staging-web in lockkeeper-staging-plan',
      'approve-staging-web in lockkeeper-staging',
      'plan-staging-infra in lockkeeper-staging-plan',
      'rollback-staging-infra in lockkeeper-staging-plan',
      'approve-staging-infra in lockkeeper-staging',
      'clean-up-preview in lockkeeper-preview',
      'drift-production in lockkeeper-production-plan',
      'drift-staging in lockkeeper-staging-plan',
      'run-preview in lockkeeper-preview',
      'run-production in lockkeeper-production-plan',
      'approve-run-production in lockkeeper-production',
      'run-staging in lockkeeper-staging-plan',
      'approve-run-staging in lockkeeper-staging',
      'check-form in undefined',
    ]);
    expect(JSON.stringify(jobs['check-form'])).not.toContain('secrets.');
    expect(JSON.stringify(jobs['preview'])).toContain('"command":"validate","environment":"production"');
    expect(text).toContain('Pull requests get no job for audit');
    // The last four steps validate the releases in a merge queue.
    expect(variablesOf(jobs['preview'])).toEqual([[...state, 'NEON_API_KEY', 'VERCEL_TOKEN'], state, [], [], [], []]);
    expect(variablesOf(jobs['approve-production-web'])).toEqual([
      [...state, 'DOPPLER_TOKEN', 'GITHUB_PAT', 'VERCEL_TOKEN'],
    ]);
    expect(variablesOf(jobs['approve-production-infra'])).toEqual([[...state, 'DNS_TOKEN']]);
  });

  it('follows the policy’s order, tools, labels and default branch', async () => {
    const top = scratchFolder();
    commitFiles(top, monorepo);
    git(top, 'branch', '--move', 'trunk+1');
    const { read, text } = await initCi('github', {}, [], top);
    const { on, jobs } = parse(read(workflowPath));

    expect(on).toMatchObject({
      push: { branches: ['trunk\\+1'] },
      pull_request: { types: expect.arrayContaining(['unlabeled']) },
    });
    expect(jobs['plan-production-infra'].needs).toEqual([
      'plan-staging-infra',
      'approve-staging-infra',
      'soak-production-infra',
    ]);
    expect(jobs['approve-production-infra'].steps[1].run.match(/[\w.-]+(?=\n.*\n.*sha256sum)/g)).toEqual([
      'terraform_1.9.8_linux_amd64.zip',
      'tofu_1.10.6_linux_amd64.zip',
      'terragrunt_linux_amd64',
      'pulumi-v3.240.0-linux-x64.tar.gz',
      'conftest_0.68.0_Linux_x86_64.tar.gz',
    ]);
    expect(read(workflowPath)).toMatch(/GITHUB_PAT: \S+ secrets\.SECRET_GITHUB_PAT /);
    expect(text).toMatch(/installs `doppler`.*wait timer of 30 minutes/);
    expect(existsSync(join(top, 'release.plan.yaml'))).toBe(false);
  });

  it.each(['github', 'gitlab'] as const)(
    'for %s writes at the top of the repository from a subfolder',
    async (host) => {
      const top = scratchFolder();
      commitFiles(top, { 'apps/web/package.json': app['package.json'] });
      await initCi(host, {}, [], join(top, 'apps/web'));

      const path = pathOf(host);
      expect(readFileSync(join(top, path), 'utf8')).toMatch(/plan:? apps\/web\/release\.plan\.yaml/);
    },
  );

  it.each([
    ['an installation', { 'lockkeeper.yaml': 'version: 1\nstack: Lockkeeper\n' }, [], 'STACK_EXISTS'],
    ['an invalid policy', { 'lockkeeper.yaml': 'version: 2\n' }, [], 'POLICY_INVALID'],
    ['an invalid plan', { 'release.plan.yaml': 'version: 1\n' }, [], 'PLAN_INVALID'],
    ['a plan that the policy does not list', { 'other.yaml': shopPlan }, ['--plan', 'other.yaml'], 'USAGE'],
    ['--adopt', {}, ['--adopt', 'A'], 'USAGE'],
    ['a source without a commit', {}, ['--ci-source', 'lockkeeper'], 'USAGE'],
    ['a tarball as an action', {}, ['--ci-source', 'https://example.test/l.tgz'], 'USAGE'],
  ])('refuses %s, and writes nothing', async (_name, files, flags, code) => {
    const top = scratchFolder();

    await expect(initCi('github', files, flags, top)).rejects.toMatchObject({ code });

    expect(readdirSync(top).sort()).toEqual(['.git', ...Object.keys(files)]);
  });
});

describe('an existing .gitlab-ci.yml', () => {
  const job = 'test:\n  script: [!reference [.setup, script], npm test] # keep\n';
  const ours = { local: '.gitlab/lockkeeper.yml' };

  it.each([
    ['no include', job, []],
    ['no final line break', job.trimEnd(), []],
    ['CRLF', `include:\n  - a.yml\n${job}`.replaceAll('\n', '\r\n'), ['a.yml']],
    ['a list', `include:\n- a.yml # keep\n- project: p\n  file: f\n\n${job}`, ['a.yml', { project: 'p', file: 'f' }]],
    ['a list at its end', `${job}include:\n  - a.yml`, ['a.yml']],
    ['a flow list', `include: [a.yml, b.yml]\n${job}`, ['a.yml', 'b.yml']],
    ['one file', `include: 'a.yml' # keep\n${job}`, ['a.yml']],
    ['one map', `include:\n  project: p\n  file: f\n${job}`, [{ project: 'p', file: 'f' }]],
    ['a header', `spec:\n  inputs: {}\n---\n${job}`, []],
  ])('with %s gets the include once, and keeps the rest', async (_name, before, included) => {
    const { top, read } = await initCi('gitlab', { 'release.plan.yaml': shopPlan, '.gitlab-ci.yml': before });
    const after = read('.gitlab-ci.yml');
    await initCi('gitlab', {}, [], top);

    expect(parse(String(after.split('---\n').at(-1)), { logLevel: 'silent' }).include).toEqual([...included, ours]);
    expect(after.match(/# keep/g)).toEqual(before.match(/# keep/g));
    expect(after.replaceAll('\r', '')).toContain(job.trimEnd());
    expect(read('.gitlab-ci.yml')).toBe(after);
  });

  it.each(['test: [', '- a list\n', 'include: &shared [a.yml]\n.other: *shared\n'])(
    'is left alone if an include would not be safe: %j',
    async (before) => {
      const { read, text } = await initCi('gitlab', { 'release.plan.yaml': shopPlan, '.gitlab-ci.yml': before });

      expect(read('.gitlab-ci.yml')).toBe(before);
      expect(text).toContain('.gitlab-ci.yml was not changed. Add `- local: .gitlab/lockkeeper.yml`');
    },
  );

  it('lends its last stage, keeps its mode, and is checked for rules that would stop the jobs', async () => {
    const top = scratchFolder();
    const text = `stages: [build, ship, .post]\nworkflow: { rules: [{ if: $CI_COMMIT_BRANCH }] }\n${job}`;
    writeFileSync(join(top, '.gitlab-ci.yml'), text, { mode: 0o600 });

    const done = await initCi('gitlab', { 'release.plan.yaml': shopPlan }, [], top);

    expect(parse(done.read('.gitlab/lockkeeper.yml'))['.lockkeeper'].stage).toBe('ship');
    expect(statSync(join(top, '.gitlab-ci.yml')).mode & 0o777).toBe(0o600);
    expect(done.text).toContain('Check that `workflow:rules`');
  });
});

describe('the source of Lockkeeper', () => {
  it('is the commit of its checkout, without the remote’s credentials', async () => {
    const top = scratchFolder();
    const commit = commitFiles(top, { 'package.json': '{}', 'dist/cli/main.mjs': '' });
    expect(await ownSource(join(top, 'dist/cli'))).toBeUndefined();

    git(top, 'remote', 'add', 'origin', 'https://ada:canary-remote-5e1b@github.com/acme/lockkeeper.git');

    expect(await ownSource(join(top, 'dist/cli'))).toEqual({
      action: `acme/lockkeeper@${commit}`,
      package: `git+https://github.com/acme/lockkeeper.git#${commit}`,
    });
  });

  it('is the commit that npm installed', async () => {
    const top = scratchFolder();
    const packages = {
      'node_modules/lockkeeper': { resolved: 'git+ssh://git@gitlab.com/acme/tools/lockkeeper.git#abc' },
    };
    writeFiles(join(top, 'node_modules'), {
      '.package-lock.json': JSON.stringify({ packages }),
      'lockkeeper/package.json': '{}',
    });

    expect(await ownSource(join(top, 'node_modules/lockkeeper/dist'))).toEqual({
      package: 'git+https://gitlab.com/acme/tools/lockkeeper.git#abc',
    });
  });

  it.each(['git+https://ada:secret@github.com/a/b.git#c', 'https://github.com/a/b', 'a/b@$(id)'])(
    'is not %s',
    (text) => {
      expect(() => parseSource(text)).toThrow(/^--ci-source must be/);
    },
  );
});
