import { expect, it } from 'vitest';
import { say } from '../../../shared/advice/sentences.ts';
import type { Step } from '../../../shared/errors/advice.ts';
import { commitFiles, git, scratchFolder } from '../../../test/support/tools/git/repository.ts';
import { readerOf } from '../../queries/reader.ts';
import { withSharing } from './host-form.ts';
import { githubPath, gitlabPath, inputReference } from './workflow-names.ts';

const input = { plan: 'release.plan.yaml', sim: false, local: false, stateDir: '.lockkeeper' };
const state = { LOCKKEEPER_STATE_URL: 'postgres://127.0.0.1/state' };

it('names the form only for a command and an environment that the default branch’s workflow can run', async () => {
  const cwd = scratchFolder();
  git(cwd, 'update-ref', 'refs/remotes/origin/main', commitFiles(cwd, { [githubPath]: 'jobs:\r\n  run-qa_eu:\r\n' }));
  commitFiles(cwd, { [githubPath]: 'jobs:\n  run-preview:\n' });
  const flags = await withSharing(input, { cwd, environment: { GITHUB_ACTIONS: 'true', ...state } });
  const adviceFor = (env: string, step: Step) => say(readerOf({ ...flags, env, line: 'db' }), step);

  expect(adviceFor('qa.eu', { verb: 'prune' })).toMatch(
    /^Paste `lockkeeper resource prune db.*Run workflow.*environment qa\.eu/,
  );
  for (const verb of ['absorb', 'output', 'show-full', 'state-init', 'keys'] as const)
    expect(adviceFor('qa.eu', { verb }), verb).toMatch(/^(?!.*Run workflow).*in a clone.*No job runs it/);
  expect(adviceFor('preview', { verb: 'prune' })).toBe('Run `lockkeeper resource prune db`.');
});

it.each<[Step, string]>([
  [{ verb: 'retry', run: '5d41402abc4b', scope: { environment: 'staging' } }, 'staging'],
  [{ verb: 'apply', scope: { environment: 'staging', branch: 'main' } }, 'staging'],
  [{ verb: 'hotfix', run: '5d41402abc4b' }, 'production'],
])('names the environment of the step, not of the job, for %j', async (step, name) => {
  const cwd = scratchFolder();
  const files = {
    [githubPath]: 'jobs:\n  run-staging:\n  run-production:\n',
    [gitlabPath]: 'lockkeeper:run:staging:\nlockkeeper:run:production:\n',
  };
  git(cwd, 'update-ref', 'refs/remotes/origin/main', commitFiles(cwd, files));

  for (const host of ['GITHUB_ACTIONS', 'GITLAB_CI']) {
    const flags = await withSharing(
      { ...input, env: 'production' },
      { cwd, environment: { [host]: 'true', ...state } },
    );
    expect(
      say(readerOf(flags), step)
        .split(' into ')[1]
        ?.match(/staging|production/g),
    ).toEqual([name]);
  }
});

it.each([
  ['gitlab.com', `    - |\n      ${inputReference('command')}\n`, /the input `command` of [^(]*$/],
  ['gitlab.com', '', /the variable `LOCKKEEPER_COMMAND` .*Minimum role to use pipeline variables/],
  ['gitlab.example.test', '', /the variable `LOCKKEEPER_COMMAND` of [^(]*$/],
])('on %s, names a field that the pipeline’s job has and the user can fill in', async (host, script, advice) => {
  const cwd = scratchFolder();
  commitFiles(cwd, { [gitlabPath]: `lockkeeper:run:preview:\n${script}` });

  const flags = await withSharing(input, { cwd, environment: { GITLAB_CI: 'true', CI_SERVER_HOST: host, ...state } });

  expect(say(readerOf({ ...flags, env: 'preview', line: 'db' }), { verb: 'prune' })).toMatch(advice);
});
