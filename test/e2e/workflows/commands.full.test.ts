/** What a user starts from the host, and what the daily job does about a merge that started none. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { githubPath, gitlabPath } from '../../../functions/cli/ci/workflow-names.ts';
import { gitlabTokens } from '../../support/ci/gitlab-api.ts';
import { isInstalled } from '../../support/installed-tools.ts';
import { lacksPostgres } from '../../support/postgres/neon.ts';
import { type StateServer, startStateServer } from '../../support/postgres/state-server.ts';
import { scratchFolder } from '../../support/tools/git/repository.ts';
import { githubActions } from './github-actions.ts';
import { gitlabCi } from './gitlab-ci.ts';
import { type Jobs, type Project, setUpProject } from './project.ts';

const hosts = [
  ['github', githubActions],
  ['gitlab', gitlabCi],
] as const;
const manualStep = '  - { id: dns, adapter: manual, op: step, title: DNS, instructions: Add the record. }\n';
const policy = 'version: 1\nenvironments:\n  preview: { commands: {} }\n  production: { commands: {} }\n';

function logOf(jobs: Jobs, ...exits: number[]): string {
  const log = Object.values(jobs)
    .map((job) => job.log)
    .join('\n');
  expect(
    Object.values(jobs).map(({ exit }) => exit),
    log,
  ).toEqual(exits);
  return log;
}

/** The story covers the drift check and the clean-up, which would triple the time of each day here. */
function withoutDailyChecks({ clone }: Project, path: string): Record<string, string> {
  const keep = (key: unknown, value: unknown): unknown =>
    /(drift|clean-up)[:-]/.test(String(key)) ? undefined : value;
  return { [path]: stringify(parse(readFileSync(join(clone, path), 'utf8'), keep)) };
}

const digestIn = (log: string): string | undefined => /lockkeeper approve (\w+)/.exec(log)?.[1];

describe.skipIf(lacksPostgres('the generated workflows') || !isInstalled('jq'))(
  'the CI host',
  { timeout: 600_000 },
  () => {
    let server: StateServer;
    beforeAll(async () => {
      server = await startStateServer();
    }, 120_000);
    afterAll(() => server.close());

    /** Each run of `migrate` records the file `version` of its commit. */
    async function start(host: string, step = '', rules = policy): Promise<Project & { ran(): string; sha: string }> {
      const record = join(scratchFolder(), 'ran');
      const migrate = {
        id: 'migrate',
        adapter: 'command',
        op: 'run',
        run: ['sh', '-c', `cat version >> ${record}`],
        when_changed: ['version'],
        depends_on: step ? ['dns'] : [],
      };
      const plan = `version: 1\nchanges:\n${step}  - ${JSON.stringify(migrate)}\n`;
      const files = { 'release.plan.yaml': plan, 'lockkeeper.yaml': rules, version: 'A' };
      const project = await setUpProject(host, server, files, { LOCKKEEPER_GITLAB_TOKEN: gitlabTokens.access });
      return {
        ...project,
        sha: project.push('main', withoutDailyChecks(project, host === 'github' ? githubPath : gitlabPath)),
        ran: () => (existsSync(record) ? readFileSync(record, 'utf8') : ''),
      };
    }

    it.each(hosts)('%s runs what a preview’s comment advises, on the pull request’s code', async (name, open) => {
      const project = await start(name, manualStep);
      const host = await open(project);
      const pull = { number: 1, branch: 'topic', sha: project.push('topic', { version: 'B' }), state: 'open' } as const;
      host.set(pull);
      expect([logOf(await host.queued(pull), 0), host.comments()]).toEqual([
        expect.stringContaining('valid: production'),
        [],
      ]);

      const [pushed] = Object.values(await host.pushed(pull));
      for (const text of [pushed?.log, host.comments()[0]]) expect(text).toMatch(/Run workflow|LOCKKEEPER_COMMAND/);
      const advised = String(/lockkeeper run confirm [^`<\n]+/.exec(String(host.comments()[0]))?.[0]);
      logOf((await host.typed(advised, pull)).jobs, 0);
      logOf((await host.typed('recreate migrate --pr 1', pull)).jobs, 0);
      expect(project.ran()).toBe('BB');
      const comments = host.comments();
      expect(comments).toEqual([expect.not.stringContaining('lockkeeper run confirm')]);

      logOf((await host.typed('plan --pr 1', pull)).jobs, 0);
      host.set({ ...pull, state: 'closed' });
      expect(logOf((await host.typed('apply --pr 1', pull)).jobs, 2)).toContain('is closed');
      expect([project.ran(), host.comments()]).toEqual(['BB', comments]);
    });

    it.each(hosts)('%s plans a missed merge once, and leaves a request or a rejection alone', async (name, open) => {
      const project = await start(name);
      const host = await open(project);
      const daily = async (sha: string): Promise<string> => logOf(await host.scheduled(sha), 0);

      const digest = digestIn(await daily(project.sha));
      expect(await daily(project.sha)).toMatch(/needs no new plan.*still open/);
      logOf((await host.typed(`reject ${digest}`)).jobs, 0);
      expect(await daily(project.sha)).toMatch(/needs no new plan.*rejected/);

      const release = await host.typed('apply');
      logOf(release.jobs, 0);
      const next = project.push('main', { version: 'B' });
      expect([await daily(next), project.ran()]).toEqual([expect.stringMatching(/RELEASE_MISSED.*still open/), '']);
      logOf(await release.approve('robin'), 0);
      expect(project.ran()).toBe('A');

      logOf((await host.typed('hold production --reason "It is slow"')).jobs, 0);
      expect(await daily(next)).toMatch(/RELEASE_MISSED.*on hold/);
      const unhold = await host.typed('unhold production');
      logOf({ ...unhold.jobs, ...(await unhold.approve('robin')) }, 0, 0);
      const approval = await host.typed(`approve ${digestIn(await daily(next))}`);
      logOf({ ...approval.jobs, ...(await approval.approve('robin')) }, 0, 0);

      logOf(await (await host.typed('rollback --include migrate')).approve('robin'), 0);
      expect(await daily(next)).toContain('needs no new plan');
      expect(await daily(project.push('main', { version: 'C' }))).toMatch(/RELEASE_MISSED.*rolled back/);
      expect(project.ran()).toBe('ABA');
    });

    it('[SEC-822] runs no typed command for a fork, and confirms in production only after an approver’s review', async () => {
      const project = await start(
        'github',
        manualStep,
        policy.replace('production: {', '$& approvers: [{ github: robin }],'),
      );
      const host = await githubActions(project);
      const fork = {
        number: 1,
        branch: 'topic',
        sha: project.push('topic', { version: 'B' }),
        state: 'open',
        isFork: true,
      } as const;
      host.set(fork);
      const halfFilled = await host.dispatched(project.sha, { rollback: 'nothing', reconcile: true });
      expect(logOf(halfFilled, 1)).toContain('form was ignored');
      expect(logOf((await host.typed('apply --pr 1', fork)).jobs, 2)).toContain('comes from a fork');
      await (await host.released(project.sha)).approve('robin');

      const refused = await host.typed('confirm dns --env production --branch main');
      expect(logOf(refused.jobs, 0)).toContain('Nothing has changed yet');
      expect(logOf(await refused.approve('kim'), 2)).toContain('NOT_AN_APPROVER');
      expect(project.ran()).toBe('');

      logOf(await (await host.typed('confirm dns')).approve('robin'), 0);
      expect(project.ran()).toBe('A');
    });
  },
);
