import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { type Files, scratchFolder } from '../../../../test/support/tools/git/repository.ts';
import { githubPath, gitlabPath } from '../../ci/workflow-names.ts';
import {
  initCi,
  monorepo,
  shopPlan,
  withLastCheck,
  withMergePreviews,
  withRemote,
} from '../create-workflow.fixture.ts';
import { githubLimits, gitlabLimits } from './host-limits.ts';

interface Job {
  readonly 'timeout-minutes'?: number;
  readonly timeout?: string;
  readonly permissions?: object;
  readonly inputs?: object;
  readonly script: readonly string[];
}

/** Each job's time limit in minutes, and what `init` printed. */
async function limitsOf(host: 'github' | 'gitlab', files: Files): Promise<[Record<string, number>, string]> {
  const { read, text } = await initCi(host, files);
  const { '.lockkeeper': _, ...jobs } = host === 'github' ? parse(read(githubPath)).jobs : parse(read(gitlabPath));
  const minutesOf = (job: Job): number => job['timeout-minutes'] ?? Number(job.timeout?.replace(/ minutes$/, ''));
  return [Object.fromEntries(Object.entries<Job>(jobs).map(([id, job]) => [id, minutesOf(job)])), text];
}

const lines = (count: number, rest: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `  - { id: l${index}, ${rest(index)} }\n`).join('');
const commands = (count: number): string => lines(count, (index) => `adapter: command, op: run, run: ./job${index}`);
const root = lines(1, () => 'adapter: terraform, op: root, path: dns');
const inProduction = (settings: string, changes: string): Files => ({
  'lockkeeper.yaml': `version: 1\nevents: { pull_request: [] }\nenvironments: { production: { ${settings} } }`,
  'release.plan.yaml': `version: 1\nproviders: { vercel: { project: shop } }\nchanges:\n${changes}`,
});

describe.each([
  ['github', githubLimits, 'approve-production'],
  ['gitlab', gitlabLimits, 'lockkeeper:approve:production'],
] as const)('on %s', (host, limits, approve) => {
  it.each(Object.entries({ monorepo, withLastCheck, withMergePreviews }))(
    'every job of %s has a time limit that the host accepts',
    async (_name, files) => {
      const [minutes, text] = await limitsOf(host, files);

      for (const [id, limit] of Object.entries(minutes)) {
        expect(limit, id).toBeGreaterThanOrEqual(/^(soak-|check-form)/.test(id) ? 10 : 180);
        expect(limit, id).toBeLessThanOrEqual(limits.maxJobMinutes);
      }
      expect(text).not.toContain('hosted runners');
    },
  );

  it.each([
    [
      'a wait for checks',
      'wait_for: [test], wait_for_timeout: 12h',
      lines(1, () => 'adapter: vercel, op: promote'),
      12 * 60 + 55,
    ],
    ['commands in a row', 'commands: { time_limit: 2h }', commands(5), 5 * 120],
    ['a stack that is planned and applied', 'stacks: { time_limit: 7h }', root, 2 * 7 * 60],
    ['the first command, before the plan has it', 'commands: { time_limit: 7h }', ' []', 7 * 60],
  ])('a release has time for %s', async (_name, settings, changes, needed) => {
    const [minutes] = await limitsOf(host, inProduction(settings, changes));

    expect(minutes[approve]).toBeGreaterThan(needed);
  });

  it('a huge plan asks for no more time than the host accepts', async () => {
    const [minutes] = await limitsOf(host, inProduction('commands: { time_limit: 7h }', commands(60)));

    expect(minutes[approve]).toBe(limits.maxJobMinutes);
  });

  it('says when the policy allows more time than a hosted runner has', async () => {
    const settings = (limit: number): string => `wait_for: [test], commands: { time_limit: ${limit}m }`;
    const [, fits] = await limitsOf(host, inProduction(settings(limits.hostedJobMinutes - 75), commands(1)));
    const [, tooLong] = await limitsOf(host, inProduction(settings(limits.hostedJobMinutes - 60), commands(1)));

    expect(fits).not.toContain('hosted runners');
    expect(tooLong).toContain(`${limits.hostedRunners} end a job after ${limits.hostedJobMinutes}`);
    expect(tooLong).toContain(limits.ownRunner);
  });
});

describe('a new GitHub organization', () => {
  it('takes the form, and needs no default permission of the job’s token', async () => {
    const { on, jobs } = parse((await initCi('github', monorepo)).read(githubPath));

    expect(Object.keys(on.workflow_dispatch.inputs).length).toBeLessThanOrEqual(githubLimits.maxFormInputs);
    for (const job of Object.values<Job>(jobs)) expect(job.permissions).toBeTypeOf('object');
  });

  it('is told what a private repository needs, also if it has only previews', async () => {
    const policy = 'version: 1\nevents: { push: [] }';

    const { text } = await initCi('github', { 'release.plan.yaml': shopPlan, 'lockkeeper.yaml': policy });

    expect(text).toContain('On GitHub Free, a private repository has no environment secrets');
    expect(text).toContain('share it under its Settings > Actions > General > Access');
  });

  it('is told if an environment needs more secrets than it can hold', async () => {
    const line = (index: number): string =>
      `adapter: vercel, op: env, values: { K${index}: { secret: env://S${index} } }`;

    const { text } = await initCi('github', inProduction('', lines(githubLimits.maxSecrets - 1, line)));

    expect(text).toContain('lockkeeper-production needs 101 secrets, but the host stores at most 100');
  });
});

describe('GitLab’s manual jobs', () => {
  const files = { 'release.plan.yaml': shopPlan };
  const setting = 'Minimum role to use pipeline variables';

  it.each(['git@gitlab.com:acme/shop.git', 'ssh://git@altssh.gitlab.com:443/acme/shop.git'])(
    'have inputs for the remote %s',
    async (remote) => {
      const { read, text } = await initCi('gitlab', files, [], withRemote(remote));

      const withInputs = Object.entries<Job>(parse(read(gitlabPath))).filter(([, { inputs }]) => inputs);
      expect(withInputs.map(([id]) => id)).toEqual([
        'lockkeeper:rollback:production',
        'lockkeeper:run:preview',
        'lockkeeper:run:production',
      ]);
      expect(text).toContain('GitLab Runner 18.9');
      expect(text).not.toContain(setting);
    },
  );

  it.each([undefined, 'https://gitlab.example.test/acme/shop.git'])(
    'have none for the remote %s, whose server may refuse them, and the setting is named',
    async (remote) => {
      const { read, text } = await initCi('gitlab', files, [], remote ? withRemote(remote) : scratchFolder());

      expect(read(gitlabPath)).not.toContain('inputs');
      expect(text).toContain(setting);
    },
  );

  it('keep their inputs in a clone with another remote', async () => {
    const first = await initCi('gitlab', files, [], withRemote('git@gitlab.com:acme/shop.git'));

    const { text } = await initCi(
      'gitlab',
      { ...files, [gitlabPath]: first.read(gitlabPath) },
      [],
      withRemote('work:acme/shop'),
    );

    expect(text).toContain(`${gitlabPath} is up to date.`);
  });

  it.each([
    ['run:preview', 'command', 'LOCKKEEPER_COMMAND', ''],
    ['run:production', 'command', 'LOCKKEEPER_COMMAND', ''],
    ['rollback:production', 'flags', 'ROLLBACK_FLAGS', 'rollback '],
  ])('%s passes on its input or its variable, and no shell reads them', async (id, input, variable, verb) => {
    const { read } = await initCi('gitlab', files, [], withRemote('git@gitlab.com:acme/shop.git'));
    const { script } = parse(read(gitlabPath))[`lockkeeper:${id}`] as Job;
    const dispatched = (typed: string, env = {}): string => {
      const steps = script.join('\n').replace(`\${{ job.inputs.${input} }}`, () => typed);
      const text = `lockkeeper() { printf %s "$3"; }\n${steps}`;
      const cwd = scratchFolder();
      return spawnSync('sh', ['-ec', text], {
        cwd,
        env: { PATH: process.env['PATH'], TMPDIR: cwd, ...env },
        encoding: 'utf8',
      }).stdout.trim();
    };

    for (const typed of ['--reason "it\'s $HOME, `pwd` and \\n" (', 'END', '--to v1 \\']) {
      expect(dispatched(typed)).toBe(verb + typed);
      expect(dispatched('', { [variable]: typed }).replace(/ +/, ' ')).toBe(verb + typed);
    }
  });
});

describe('a new GitLab.com group', () => {
  it('is told which values cannot be masked, and to clear the protection of the previews’ variables', async () => {
    const { text } = await initCi('gitlab', { 'release.plan.yaml': shopPlan });

    expect(text).toMatch(/Clear "Protect variable".*cannot mask a value with whitespace.*fewer than 8 characters/);
  });

  it('is told if a pipeline has more jobs than the Free tier allows', async () => {
    const [names, environments] = [
      Array.from({ length: 16 }, (_, n) => `p${n}`),
      Array.from({ length: 8 }, (_, n) => `e${n}`),
    ];
    const policy = {
      version: 1,
      plans: names.map((name) => ({ name, path: name === 'p0' ? 'release.plan.yaml' : `${name}.yaml` })),
      events: { pull_request: [], push: environments },
      environments: Object.fromEntries(environments.map((name) => [name, { protected: true }])),
    };
    const plans = policy.plans.map(({ path }) => [path, JSON.stringify({ version: 1, environments, changes: [] })]);

    const { text } = await initCi('gitlab', {
      'lockkeeper.yaml': JSON.stringify(policy),
      ...Object.fromEntries(plans),
    });

    expect(text).toContain(`528 jobs, and GitLab.com’s Free tier allows ${gitlabLimits.maxJobs}`);
  });
});
