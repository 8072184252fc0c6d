import { expect, it } from 'vitest';
import { commitFiles, git, scratchFolder } from '../../../test/support/tools/git/repository.ts';
import { failureResult } from '../output/failure-result.ts';
import { withHostAdvice } from './host-advice.ts';
import { githubPath, gitlabPath } from './workflow-names.ts';

it('names the form only for a command and an environment that the default branch’s workflow can run', async () => {
  const cwd = scratchFolder();
  git(cwd, 'update-ref', 'refs/remotes/origin/main', commitFiles(cwd, { [githubPath]: 'jobs:\r\n  run-qa_eu:\r\n' }));
  commitFiles(cwd, { [githubPath]: 'jobs:\n  run-preview:\n' });
  const environment = { GITHUB_ACTIONS: 'true', LOCKKEEPER_STATE_URL: 'postgres://127.0.0.1/state' };
  const input = { plan: 'release.plan.yaml', sim: false, local: false, stateDir: '.lockkeeper' };
  async function adviceFor(env: string, command: string): Promise<string | undefined> {
    const result = failureResult({ code: 'USAGE', message: 'It failed.', hint: `Run \`lockkeeper ${command}\`.` });
    return (await withHostAdvice(result, { ...input, env }, { cwd, environment })).hostAdvice;
  }

  expect(await adviceFor('qa.eu', 'resource prune db')).toMatch(/Run workflow.*environment qa\.eu/);
  for (const refused of [
    'drift absorb db',
    'run output abc db',
    'exec -- env',
    'show abc --full',
    'state init',
    'state keys reset',
  ])
    expect(await adviceFor('qa.eu', refused), refused).toMatch(/^(?!.*Run workflow).*in a clone/);
  expect(await adviceFor('qa.eu', 'drift reconcile db` or `lockkeeper drift absorb db')).toMatch(
    /Run workflow.*edit the plan file/,
  );
  expect(await adviceFor('preview', 'prune db')).toBeUndefined();

  const success = { exit: 0, document: {}, text: () => 'List: `lockkeeper plan --unmanaged --pr 7`' } as const;
  expect(await withHostAdvice(success, { ...input, env: 'qa.eu' }, { cwd, environment })).toBe(success);
});

it.each([
  ['Run `lockkeeper run retry 5d41402abc4b` in a job of staging. Then apply again.', ['staging']],
  ['Run `lockkeeper apply --env staging --branch main` first.', ['staging']],
  ['Run `lockkeeper apply --env staging`, or `lockkeeper run hotfix 5d41402abc4b`.', ['staging', 'production']],
])('names the environment of the command, not of the job, for: %s', async (hint, names) => {
  const cwd = scratchFolder();
  const files = {
    [githubPath]: 'jobs:\n  run-staging:\n  run-production:\n',
    [gitlabPath]: 'lockkeeper:run:staging:\nlockkeeper:run:production:\n',
  };
  git(cwd, 'update-ref', 'refs/remotes/origin/main', commitFiles(cwd, files));
  const input = { plan: 'release.plan.yaml', sim: false, local: false, stateDir: '.lockkeeper', env: 'production' };
  const result = failureResult({ code: 'PROMOTION_PENDING', message: 'It has to wait.', hint });

  for (const host of ['GITHUB_ACTIONS', 'GITLAB_CI']) {
    const environment = { [host]: 'true', LOCKKEEPER_STATE_URL: 'postgres://127.0.0.1/state' };
    const { hostAdvice } = await withHostAdvice(result, input, { cwd, environment });
    expect(hostAdvice?.match(/staging|production/g)).toEqual(names);
  }
});
