/** A repository at GitHub whose events start `act`, with the secrets that `state init` uploaded. */
import { symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { startJobApi } from '../../support/ci/github-job-api.ts';
import type { GithubSettings } from '../../support/github-settings.ts';
import { git } from '../../support/tools/git/repository.ts';
import { prebuiltAction } from '../action/prebuilt.ts';
import { openAct, type WorkflowRun } from './act.ts';
import type { Project, PullRequest } from './project.ts';

export interface ActHost {
  /** Opens, updates or closes a pull request, and runs its jobs, or only `job`. */
  changed(pull: PullRequest, environment?: string, job?: string): Promise<WorkflowRun>;
  /** Runs the jobs of an event on the default branch. */
  started(event: string, environment: string, payload?: object, job?: string): Promise<WorkflowRun>;
  cancel(): void;
  rename(repository: string): void;
  comments(): string[];
}

export async function actHost(project: Pick<Project, 'origin' | 'machine'>, github: GithubSettings): Promise<ActHost> {
  const api = await startJobApi();
  onTestFinished(api.close);
  const act = openAct(project.machine, await prebuiltAction());
  let { origin } = project;
  const repository = () => ({ id: 2, full_name: api.repository, default_branch: 'main', private: true });
  const eventOf = (name: string, environment: string, payload: object, ref: string) => ({
    ...{ name, environment, origin },
    payload: { ...payload, repository: repository() },
    sha: git(origin, 'rev-parse', ref.replace(/merge$/, 'head')),
    secrets: github.environments[environment]?.secrets ?? {},
    vars: github.variables,
    variables: { ...api.variables, GITHUB_REPOSITORY: api.repository, GITHUB_REPOSITORY_ID: '2', GITHUB_REF: ref },
  });
  return {
    changed({ number, branch, sha, state }, environment = 'lockkeeper-preview', job = undefined) {
      const action = state !== 'open' ? 'closed' : api.pulls.has(number) ? 'synchronize' : 'opened';
      const pull = {
        number,
        state: state === 'open' ? 'open' : 'closed',
        head: { sha, ref: branch, repo: repository() },
        base: { ref: 'main', repo: repository() },
      };
      git(origin, 'update-ref', `refs/pull/${number}/head`, sha);
      // The fake keeps the comments of one pull request.
      if (!api.pulls.has(number)) api.comments.length = 0;
      api.pulls.set(number, pull);
      const payload = { action, number, pull_request: pull };
      return act.run({
        ...eventOf('pull_request', environment, payload, `refs/pull/${number}/merge`),
        ...(job && { job }),
      });
    },
    started: (name, environment, payload = {}, job = undefined) =>
      act.run({ ...eventOf(name, environment, payload, 'refs/heads/main'), ...(job && { job }) }),
    cancel: act.cancel,
    rename(name) {
      api.repository = name;
      // As at GitHub, the old address still serves the repository.
      origin = join(dirname(project.origin), `${name.replace('/', '-')}.git`);
      symlinkSync(project.origin, origin);
    },
    comments: () => api.comments.map(({ body }) => body),
  };
}
