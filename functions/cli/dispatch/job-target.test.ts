import { expect, it } from 'vitest';
import { policyOf } from '../../../shared/policy/policy.ts';
import { parseInvocation } from '../command-line.ts';
import { checkJobTarget } from './job-target.ts';
import { readTypedCommand } from './typed-command.ts';

const repository = { id: '1', owner: 'acme', name: 'shop', defaultBranch: 'main' };

const check =
  (environment: string, text: string, run?: object, branch = 'main') =>
  () =>
    checkJobTarget(
      readTypedCommand(text, (argv) => parseInvocation(argv, '1')),
      run,
      { environment, repository, folder: '.', policy: policyOf() },
      { GITHUB_ACTIONS: 'true', GITHUB_REF_NAME: branch },
    );

it('[SEC-821] gives production’s job nothing of a pull request, another branch or another environment', () => {
  expect(check('production', 'recreate db --env production --branch main')()).toBeUndefined();

  expect(check('production', 'plan --pr 7')).toThrow(/Only main runs/);
  expect(check('production', 'apply --branch topic')).toThrow(/Only main runs/);
  expect(check('production', 'retry abc', { environment: 'production', pullRequest: 7 })).toThrow(/Only main runs/);
  expect(check('production', 'retry abc', { environment: 'preview' })).toThrow(/is for preview/);
  expect(check('production', 'clean-up --env preview')).toThrow(/is for preview/);
  expect(check('production', 'apply --plan ../other.yaml')).toThrow(/does not list/);
  expect(check('production', 'apply', undefined, 'topic')).toThrow(/default branch/);
});

it('creates a preview only for a pull request', () => {
  expect(check('preview', 'apply')).toThrow(/needs a pull request/);
  expect(check('preview', 'apply --branch topic')).toThrow(/needs a pull request/);
  expect(check('preview', 'plan')()).toBeUndefined();
  expect(check('preview', 'destroy --branch topic')()).toBeUndefined();
  expect(check('preview', 'retry abc', { environment: 'preview', pullRequest: 7 })()).toBe(7);
});

it('points status of a preview to show', () => {
  const problem = expect.objectContaining({
    next: [expect.objectContaining({ verb: 'list-resources', scope: { environment: 'preview', pullRequest: 7 } })],
  });
  expect(check('preview', 'status --pr 7')).toThrow(expect.objectContaining({ problem }));
  expect(check('production', 'status')()).toBeUndefined();
});
