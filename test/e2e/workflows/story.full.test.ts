/** From `init --ci` to a closed pull request and production, with the generated jobs and both database roles. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { shopPlan } from '../../../functions/cli/init/create-workflow.fixture.ts';
import type { VercelProject } from '../../../infra/simulator/vercel/state.ts';
import { gitlabTokens } from '../../support/ci/gitlab-api.ts';
import { isInstalled } from '../../support/installed-tools.ts';
import { lacksPostgres } from '../../support/postgres/neon.ts';
import { type StateServer, startStateServer } from '../../support/postgres/state-server.ts';
import { githubActions } from './github-actions.ts';
import { gitlabCi } from './gitlab-ci.ts';
import { type Jobs, type Project, type PullRequest, setUpProject } from './project.ts';

/** `login` waits for a deployment. */
const planWith = (mode: string): string => `${shopPlan}  - id: migrate
    adapter: command
    op: run
    environments: [preview]
    run: [sh, -c, 'test -n "$DATABASE_URL" && test -z "$LOCKKEEPER_STATE_KEY"']
    env: { DATABASE_URL: { from: db.connection_string } }
  - { id: login, adapter: clerk, op: redirect_allow, environments: [preview], url: { from: connect.branch_url } }
  - { id: checkout, adapter: vercel, op: env, values: { MODE: ${mode} } }
  - { id: pay, adapter: vercel, op: env, environments: [production], values: { PAY: { secret: env://PAY_KEY } } }
  - { id: release, adapter: vercel, op: promote, environments: [production], depends_on: [checkout, pay] }
`;
const files = {
  'release.plan.yaml': planWith('classic'),
  'lockkeeper.yaml': 'version: 1\nenvironments:\n  preview: { commands: {} }\n',
};
const own = { PAY_KEY: 'canary-pay-key-41d7e2', LOCKKEEPER_GITLAB_TOKEN: gitlabTokens.access };

const vercelOf = ({ sim }: Project): VercelProject => sim.state().vercel.projects[0] as VercelProject;
const modes = (project: Project): string[] =>
  vercelOf(project).variables.flatMap(({ key, value, target }) => (key === 'MODE' ? [`${target} ${value}`] : []));

describe.skipIf(lacksPostgres('the generated workflows') || !isInstalled('jq'))('the generated workflow', () => {
  let server: StateServer;
  beforeAll(async () => {
    server = await startStateServer();
  }, 120_000);
  afterAll(() => server.close());

  async function start(name: string): Promise<Project> {
    // The other tests store the state's secret in one piece.
    const project = await setUpProject(name, server, files, own, 'pair');
    project.sim.control.set({ vercel: { outcome: 'READY' } });
    project.sim.control.edit('vercel.project', { autoAssignCustomDomains: false });
    return project;
  }

  /** Lets Vercel's builds run until a run has had to wait for one. */
  async function withSlowBuilds(project: Project, startJobs: () => Promise<Jobs>): Promise<Jobs> {
    const { control } = project.sim;
    control.set({ vercel: { outcome: 'wait' } });
    let hasEnded = false;
    const jobs = startJobs().finally(() => {
      hasEnded = true;
    });
    const waiting = `SELECT 1 FROM lockkeeper.items WHERE json LIKE '%"phase":"waiting"%'`;
    const isWaiting = async (): Promise<boolean> => hasEnded || (await server.sql(waiting, project.url)).length > 0;
    await expect.poll(isWaiting, { timeout: 300_000, interval: 300 }).toBe(true);
    control.set({ vercel: { outcome: 'READY' } });
    for (const { id, state } of vercelOf(project).deployments)
      if (state !== 'READY') control.edit('vercel.finish', { id });
    return jobs;
  }

  it.each([
    ['github', githubActions],
    ['gitlab', gitlabCi],
  ] as const)(
    'on %s takes pull requests from open to closed, and releases production',
    { timeout: 900_000 },
    async (name, open) => {
      const project = await start(name);
      const host = await open(project);
      const logs: string[] = [];
      /** Expects so many jobs, all successful, and returns their logs. */
      function passed(jobs: Jobs, count = 1): string {
        const log = Object.values(jobs)
          .map((job) => job.log)
          .join('\n');
        expect(
          Object.values(jobs).map(({ exit }) => exit),
          log,
        ).toEqual(Array(count).fill(0));
        logs.push(log, ...host.comments());
        return log;
      }
      function update(number: number, branch: string, sha: string, state: PullRequest['state'] = 'open'): PullRequest {
        host.set({ number, branch, sha, state });
        return { number, branch, sha, state };
      }
      const resources = (): unknown[] => {
        const { neon, clerk } = project.sim.state();
        const previews = vercelOf(project).variables.filter(({ gitBranch }) => gitBranch);
        return [
          JSON.stringify(neon).match(/lockkeeper\/preview\/[\w-]+/g),
          JSON.stringify(clerk).match(/[\w-]+\.vercel\.app/g)?.length,
          previews.length,
        ];
      };
      const nothing = resources();

      // The first pull request adds the policy, which does not count before it is merged.
      const setup = update(1, 'setup', project.push('setup'));
      expect(passed(await host.pushed(setup))).toContain('Previews start once lockkeeper.yaml is merged');
      const firstCommit = project.merge('setup');
      passed(await host.closed(update(1, 'setup', setup.sha, 'merged')));
      const outdated = await host.released(firstCommit);
      passed(outdated.jobs);
      expect([resources(), modes(project)]).toEqual([nothing, []]);

      // A preview follows its pushes, and has one comment. Its branch name is no script.
      const branch = 'feat/$(false)";`false`';
      const opened = update(2, branch, project.push(branch, { 'app.js': '1' }));
      passed(await withSlowBuilds(project, () => host.pushed(opened)));
      expect([resources(), modes(project)]).toEqual([[['lockkeeper/preview/pr-2'], 1, 2], ['preview classic']]);
      const pushed = update(2, branch, project.push(branch, { 'release.plan.yaml': planWith('express') }));
      passed(await host.pushed(pushed));
      expect(modes(project)).toEqual(['preview express']);
      expect(host.comments()).toEqual([expect.stringContaining(pushed.sha.slice(0, 7))]);

      // The merge deletes the branch before the close. Running the first job again brings nothing back.
      const merged = project.merge(branch);
      passed(await host.closed(update(2, branch, pushed.sha, 'merged')));
      expect(resources()).toEqual(nothing);
      expect(host.comments()).toEqual([expect.stringMatching(/destroyed/i)]);
      passed(await host.pushed(opened));
      expect(resources()).toEqual(nothing);

      // Production changes only in the second job, and only by the plan of the latest first job.
      const release = await host.released(merged);
      passed(release.jobs);
      expect(Object.values(await outdated.approve('robin'))).toMatchObject([{ exit: 2 }]);
      expect([modes(project), vercelOf(project).live]).toEqual([[], undefined]);
      passed(await release.approve('robin'));
      const { deployments, live } = vercelOf(project);
      expect([modes(project), deployments.find(({ id }) => id === live)?.sha]).toEqual([
        ['production express'],
        merged,
      ]);
      const production = Object.values(project.secrets).at(-1);
      const { receipt } = await project.lockkeeper('receipt --env production', production);
      expect(receipt).toMatchObject({ decisions: [{ person: 'robin', standing: 'unverified, reported by CI' }] });

      // The schedule removes a preview whose close started no job, and finds no drift.
      const lost = update(3, 'lost', project.push('lost', { 'app.js': '2' }));
      passed(await host.pushed(lost));
      expect(resources()).not.toEqual(nothing);
      update(3, 'lost', lost.sha, 'closed');
      passed(await host.scheduled(merged), 3);
      expect([resources(), modes(project)]).toEqual([nothing, ['production express']]);
      expect(host.comments().at(-1)).toMatch(/destroyed/i);

      // A rollback needs the reviewer too, and takes back the code and its variable.
      project.push('faulty', { 'release.plan.yaml': planWith('faulty') });
      const faulty = project.merge('faulty');
      passed(await (await host.released(faulty)).approve('robin'));
      const rollback = await host.rolledBack(faulty, merged);
      passed(rollback.jobs);
      expect(modes(project)).toEqual(['production faulty']);
      passed(await rollback.approve('robin'));
      expect([modes(project), vercelOf(project).live]).toEqual([['production express'], live]);

      const shown = logs.join('\n');
      const secrets = Object.values(project.secrets).flatMap(Object.values);
      expect(secrets.filter((secret) => shown.includes(secret))).toEqual([]);
    },
  );

  it('on github takes a digest by hand where there are no required reviewers', { timeout: 300_000 }, async () => {
    const project = await start('github');
    const host = await githubActions(project);
    host.vars['LOCKKEEPER_APPROVE_BY_HAND'] = 'true';
    const sha = project.push('main');

    const { jobs } = await host.released(sha);
    expect([Object.keys(jobs), modes(project)]).toEqual([['plan-production'], []]);
    const digest = /lockkeeper approve (\w+)/.exec(String(jobs['plan-production']?.log))?.[1];
    const approved = await host.dispatched(sha, { digest });

    expect(approved).toEqual({ 'approve-production': { exit: 0, log: expect.any(String) } });
    expect(modes(project)).toEqual(['production classic']);
  });
});
