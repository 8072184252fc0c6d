import { describe, expect, it } from 'vitest';
import type { Step } from '../errors/advice.ts';
import { anyReader, type Reader } from './reader.ts';
import { hintOf, say, spellProblem } from './sentences.ts';
import { respellStored } from './stored.ts';

const run = '5d41402abc4b2a76b971';
const release = { environment: 'production', branch: 'main', plan: 'release.plan.yaml', run, takesLineComments: true };
const hosted: Reader = { ...release, channel: 'terminal', mode: 'installation', installation: 'prod' };
const local: Reader = { ...release, channel: 'terminal', mode: 'folder', stateDir: 'state' };
const job: Reader = {
  ...release,
  channel: 'job',
  mode: 'postgres',
  form: (environment) => (environment === 'production' ? 'the form' : undefined),
};
const reconcile: Step = { verb: 'reconcile', line: 'db', to: 'revert it' };

describe('one step in each channel', () => {
  const command = 'lockkeeper drift reconcile db --env production --branch main';
  it.each([
    [local, `run \`${command} --state-dir state\``],
    [hosted, `run \`${command} --installation prod\``],
    [job, `paste \`${command}\` into the form`],
    [{ ...hosted, channel: 'comment' }, 'comment `/lockkeeper reconcile db --env production`'],
    [
      { ...hosted, channel: 'slack' },
      `comment \`/lockkeeper reconcile db --env production\` on a merged pull request, or run \`${command} --installation prod\``,
    ],
    [{ ...local, channel: 'console' }, `run \`${command} --state-dir state\``],
  ] as [Reader, string][])('is spelled for $channel in $mode', (reader, phrase) => {
    expect(say(reader, reconcile)).toBe(`To revert it, ${phrase}.`);
  });
});

it('a job without the form, or a command that no job runs, is a command', () => {
  expect(say({ ...job, environment: 'staging' }, { verb: 'cancel' })).toBe('Run `lockkeeper run cancel 5d41402abc4b`.');
  expect(say(job, { verb: 'output', line: 'db' })).toContain(
    'in a clone that has the state’s secret. No job runs it, because',
  );
});

it('a comment names its plan among several, and is not offered for another scope', () => {
  const onPullRequest: Reader = {
    ...hosted,
    channel: 'comment',
    environment: 'preview',
    pullRequest: 7,
    amongPlans: true,
  };
  expect(say(onPullRequest, reconcile)).toContain('`/lockkeeper reconcile db --plan release.plan.yaml`');
  expect(say(onPullRequest, { ...reconcile, scope: { pullRequest: 8 } })).toContain(
    'run `lockkeeper drift reconcile db --pr 8',
  );
});

it('a dashboard run is started again by its checkbox, and no run by repeating the command', () => {
  expect(say({ ...hosted, isDashboardRun: true }, { verb: 'retry' })).toBe('Select the dashboard checkbox again.');
  expect(say({ ...hosted, isDashboardRun: true }, { verb: 'retry', run: 'another00000' })).toContain(
    'run retry another00000',
  );
  expect(say(anyReader, { verb: 'retry', first: 'sign in' })).toBe('Sign in, then repeat the command.');
});

describe('a step for approvers', () => {
  const hotfix: Step = { verb: 'hotfix', to: 'release it now' };
  it('follows the policy’s channels', () => {
    expect(say(hosted, { ...hotfix, through: ['console'] })).toBe(
      'To release it now, an approver can press Hotfix in the console.',
    );
    expect(say(hosted, { ...hotfix, through: ['comment'] })).toContain(
      '`/lockkeeper hotfix 5d41402abc4b why` on any pull request.',
    );
    expect(say(hosted, { ...hotfix, through: ['check'] })).toMatch(
      /^It is not possible to release it now.*`approval_channels`/,
    );
  });
  it('follows the reader’s role', () => {
    expect(say({ ...hosted, isApprover: false }, hotfix)).toMatch(/^To release it now, ask an approver to run/);
    expect(say({ ...hosted, isApprover: true }, hotfix)).toMatch(/^To release it now, run/);
    expect(say(local, { ...hotfix, through: ['check'] })).toMatch(/^To release it now, run/);
  });
});

it('a verb of a newer version is left out', () => {
  expect(say(local, 'Wait.', { verb: 'teleport' } as unknown as Step)).toBe('Wait.');
});

it('a problem for programs has its steps in `hint`, and spelling it again changes nothing', () => {
  const spelled = spellProblem({ code: 'DRIFT_CHANGED', message: 'Changed.', details: { line: 'db' } }, hosted);
  expect(spelled).toEqual({
    code: 'DRIFT_CHANGED',
    message: 'Changed.',
    details: { line: 'db' },
    hint: expect.stringContaining('drift accept db --until 7d'),
  });
  expect(spellProblem(spelled, local)).toEqual(spelled);
});

it('a user’s text that looks like a command is never rewritten', () => {
  const problem = {
    code: 'FROZEN',
    message: 'Frozen: do not run `lockkeeper apply`.',
    hint: 'Ask about `lockkeeper plan`.',
  } as const;
  expect(spellProblem(problem, hosted)).toEqual(problem);
  expect(hintOf(problem, hosted)).toBe(problem.hint);
});

it.each([
  ['lockkeeper run retry <run>', 'lockkeeper run retry 5d41402abc4b --installation prod'],
  ['lockkeeper retry', 'lockkeeper run retry 5d41402abc4b --installation prod'],
  ['lockkeeper prune db --pr 3 --stack old', 'lockkeeper resource prune db --pr 3 --installation prod'],
  ['lockkeeper resource prune', 'lockkeeper resource prune --env production --branch main --installation prod'],
  [
    'lockkeeper resource forget --orphans db',
    'lockkeeper resource forget db --orphans --env production --branch main --installation prod',
  ],
  ['lockkeeper show 3f2a9c81e4d0 --full', 'lockkeeper show 3f2a9c81e4d0 --full --installation prod'],
  ['lockkeeper run undo 0123456789ab --restore', 'lockkeeper run undo 0123456789ab --restore --installation prod'],
  ['lockkeeper teleport db', 'lockkeeper teleport db'],
])('the stored `%s` still fits its reader', (stored, shown) => {
  expect(respellStored(`Run \`${stored}\`.`, hosted)).toBe(`Run \`${shown}\`.`);
});
