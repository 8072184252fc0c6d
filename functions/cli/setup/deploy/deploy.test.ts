import { expect, it, vi } from 'vitest';
import { placeholders, type SetupPackages, setupDescription } from '../../../../infra/constructs/settings.ts';
import type { CfnStack } from '../../backends/remote/outputs.ts';
import type { Account } from '../account/account.ts';
import { testSession } from '../session/session.fixture.ts';
import type { SetupInput } from '../session/session.ts';
import { deploy } from './deploy.ts';
import { renderTemplate } from './package.ts';

const packaged: SetupPackages = {
  template: {
    Resources: {
      Key: { Type: 'AWS::SecretsManager::Secret', Properties: { Name: `${placeholders.secretsPrefix}/sealing-key` } },
    },
  },
  assets: { 'a.zip': 'schedule' },
  withConsole: {
    template: { Resources: { Api: { Type: 'AWS::ApiGatewayV2::Api' } } },
    assets: { 'a.zip': 'schedule', 'c.zip': 'console' },
  },
};
const { hash } = renderTemplate(packaged, {
  installation: 'Lockkeeper',
  secretsPrefix: 'lockkeeper',
  githubApiUrl: 'https://api.github.com',
  codeBucket: 'code',
});
const create = { yes: true, repositories: 'acme/*' };
const tooMany = Array.from({ length: 200 }, (_, index) => `acme/service-${index}`).join();
const nearlyFull = `acme/${'a'.repeat(2_750)}`;

const cfnStack = (status: string, outputs = {}, description = setupDescription): CfnStack => ({
  status,
  description,
  parameters: { Repositories: 'acme/*', LineConcurrency: '7' },
  outputs:
    status === 'ROLLBACK_COMPLETE'
      ? {}
      : {
          Version: '0.9.0',
          TemplateHash: hash,
          WebhookSecretName: 'lockkeeper/github-webhook',
          TableName: 't',
          BucketName: 'b',
          ControlQueueUrl: 'q',
          ...outputs,
        },
});
const complete = cfnStack('CREATE_COMPLETE');

/** CloudFormation reports `states` in order. */
function fakeAccount(...states: (CfnStack | undefined)[]): Account {
  return {
    probes: { cfnStack: async () => states.shift(), concurrency: async () => 10, buildQuota: async () => 0 },
    bucket: { name: 'code', ensureExists: vi.fn(), has: async () => true, upload: vi.fn(async () => 'url') },
    secretExists: async (name: string) => name === 'taken/sealing-key',
    startDeployment: vi.fn(),
    deleteStack: vi.fn(),
    events: async () => [
      { ResourceStatus: 'CREATE_COMPLETE' },
      { ResourceStatus: 'CREATE_FAILED', ResourceStatusReason: 'Resource creation cancelled' },
      { ResourceStatus: 'CREATE_FAILED', LogicalResourceId: 'Role', ResourceStatusReason: 'not authorized' },
    ],
  } as unknown as Account;
}

it('shows quotas, cost and progress, and fits a small Lambda quota', async () => {
  const account = fakeAccount(undefined, cfnStack('CREATE_IN_PROGRESS'), complete);
  const session = testSession(create, { needed: new Map([['preview/A', undefined]]) });
  expect(await deploy(session, account, packaged)).toMatchObject({ action: 'create', installed: complete });
  expect(account.startDeployment).toHaveBeenCalledWith('create', 'Lockkeeper', 'url', {
    Repositories: 'acme/*',
    ControlConcurrency: '2',
    LineConcurrency: '4',
  });
  expect(session.notes.join('\n')).toMatch(/0 CodeBuild.*10 Lambda.*\$0\.80 a month.*1 resource/s);
});

it('keeps the other parameters on an update', async () => {
  const account = fakeAccount(complete, cfnStack('UPDATE_COMPLETE'));
  await deploy(testSession({ yes: true, repositories: 'acme/api' }), account, packaged);
  expect(account.startDeployment).toHaveBeenCalledWith('update', 'Lockkeeper', 'url', {
    Repositories: 'acme/api',
    LineConcurrency: '7',
  });
});

const withConsole = cfnStack('CREATE_COMPLETE', { ConsoleUrl: 'https://console.example/', TemplateHash: 'other' });

it.each<[string, Partial<SetupInput>, CfnStack, boolean, RegExp]>([
  ['--console adds it', { console: true }, complete, true, /Console +on \(was off\).*\$0\.40 a month/s],
  ['an update keeps it', {}, withConsole, true, /Console +on\n/],
  ['--no-console removes it', { console: false }, withConsole, false, /off \(was on\).*Links to it stop/s],
])('the console: %s', async (_name, input, found, isDeployed, text) => {
  const account = fakeAccount(found, cfnStack('UPDATE_COMPLETE'));
  const session = testSession({ yes: true, ...input });
  await deploy(session, account, packaged);
  const uploads = new Map(vi.mocked(account.bucket.upload).mock.calls);
  expect(uploads.has('c.zip')).toBe(isDeployed);
  expect(String([...uploads.values()].at(-1)?.()).includes('AWS::ApiGatewayV2::Api')).toBe(isDeployed);
  expect(session.notes.join('\n')).toMatch(text);
});

it.each<[Partial<SetupInput>, object, string]>([
  [{ console: true }, {}, '`npx cdk deploy -c console=true`'],
  [{ console: false }, { ConsoleUrl: 'u' }, '`npx cdk deploy`'],
  [{ lineConcurrency: 9 }, { ConsoleUrl: 'u' }, 'LineConcurrency=9 -c console=true`'],
  [{ maxFunctionMemory: 600 }, {}, '--parameters MaxFunctionMemory=512`'],
  [{ maxFunctionMemory: 512 }, { MaxFunctionMemory: '1024' }, 'Set the prop `maxFunctionMemory` to 512.'],
  [{ console: true }, { AllowedRepositories: 'acme/*' }, 'Set the prop `console` to true.'],
])('names the CDK command that gives the wanted console (%o, %o)', async (input, outputs, hint) => {
  const account = fakeAccount(cfnStack('CREATE_COMPLETE', { TemplateHash: '', ...outputs }));
  await expect(deploy(testSession(input), account, packaged)).rejects.toMatchObject({
    problem: { hint: expect.stringContaining(hint) },
  });
});

it('names the cause of a failed creation, and replaces the empty stack next time', async () => {
  const account = fakeAccount(
    undefined,
    cfnStack('ROLLBACK_COMPLETE'),
    cfnStack('ROLLBACK_COMPLETE'),
    cfnStack('DELETE_IN_PROGRESS'),
    undefined,
    complete,
  );
  await expect(deploy(testSession(create), account, packaged)).rejects.toThrow('Role: not authorized');
  expect(await deploy(testSession(create), account, packaged)).toMatchObject({ action: 'create', installed: complete });
  expect(account.deleteStack).toHaveBeenCalledOnce();
});

it('reports a rolled-back update as a failure', async () => {
  const account = fakeAccount(
    cfnStack('CREATE_COMPLETE', { TemplateHash: 'old' }),
    cfnStack('UPDATE_ROLLBACK_COMPLETE'),
  );
  await expect(deploy(testSession(create), account, packaged)).rejects.toThrow('UPDATE_ROLLBACK_COMPLETE');
});

it.each<[string, Partial<SetupInput>, CfnStack[], string]>([
  ['an interrupted deployment finishes', create, [cfnStack('CREATE_IN_PROGRESS'), complete], 'none'],
  ['the CDK manages the installation', create, [cfnStack('CREATE_COMPLETE', { TemplateHash: '' })], 'none'],
  ['it is a dry run', { ...create, dryRun: true }, [cfnStack('ROLLBACK_COMPLETE')], 'create'],
  ['the user declines', { repositories: 'acme/*' }, [], 'create'],
])('writes nothing when %s', async (_name, input, states, action) => {
  const account = fakeAccount(...states);
  expect(await deploy(testSession(input, { prompt: async () => '' }), account, packaged)).toMatchObject({ action });
  for (const write of [account.bucket.ensureExists, account.startDeployment, account.deleteStack])
    expect(write).not.toHaveBeenCalled();
});

it.each<[string, Partial<SetupInput>, CfnStack?]>([
  ['no terminal', { yes: false }],
  ['--repositories=acme:', { repositories: 'acme' }],
  ['HTTPS', { githubUrl: 'http://github.example.test' }],
  ['earlier installation', { secretsPrefix: 'taken' }],
  ['replace the encryption keys', { secretsPrefix: 'other' }, complete],
  ['needs another App', { githubUrl: 'https://github.example.test' }, complete],
  ['have room for', { repositories: tooMany }],
  ['have room for', { repositories: tooMany }, complete],
  [
    'have room for',
    { console: true, repositories: nearlyFull },
    { ...complete, parameters: { Repositories: nearlyFull } },
  ],
  ['Only the console', { replaceClientSecret: true }, complete],
  ['cannot be downgraded', {}, cfnStack('CREATE_COMPLETE', { Version: '0.10.0' })],
  ['UPDATE_ROLLBACK_FAILED', {}, cfnStack('UPDATE_ROLLBACK_FAILED')],
  ['deployed with the CDK', { repositories: 'other/*' }, cfnStack('CREATE_COMPLETE', { TemplateHash: '' })],
  ['TableName', {}, cfnStack('ROLLBACK_COMPLETE', {}, 'An unrelated stack')],
])('refuses before any write: %s', async (message, input, found = undefined) => {
  const account = fakeAccount(found);
  await expect(deploy(testSession({ ...create, ...input }), account, packaged)).rejects.toThrow(message);
  for (const write of [account.bucket.ensureExists, account.startDeployment, account.deleteStack])
    expect(write).not.toHaveBeenCalled();
});

it.each([
  [{}, ['a.zip']],
  [{ dryRun: true }, []],
])('uploads missing code although the installation is up to date (%o)', async (input, uploaded) => {
  const account = fakeAccount(complete);
  account.bucket.has = async () => false;
  const session = testSession(input);
  expect(await deploy(session, account, packaged)).toMatchObject({ action: 'none' });
  expect(vi.mocked(account.bucket.upload).mock.calls.map(([key]) => key)).toEqual(uploaded);
  expect(session.notes[0]).toContain('lacks the code of schedule');
});

it.each<[string, Partial<SetupInput>, string[], 'execute' | 'discard']>([
  ['confirmed', { yes: true }, ['Add Schedule'], 'execute'],
  ['declined', {}, ['Add Schedule'], 'discard'],
  ['a dry run', { yes: true, dryRun: true }, ['Add Schedule'], 'discard'],
  ['empty', { yes: true }, [], 'discard'],
])('--revert-drift leaves no change set behind when it is %s', async (_name, input, changes, expected) => {
  const calls: string[] = [];
  const repair = {
    changes,
    execute: async () => void calls.push('execute'),
    discard: async () => void calls.push('discard'),
  };
  const session = testSession({ ...input, revertDrift: true }, { prompt: async () => 'n' });
  await deploy(
    session,
    { ...fakeAccount(complete, cfnStack('UPDATE_COMPLETE')), planDriftRepair: async () => repair },
    packaged,
  );
  expect(calls).toEqual([expected]);
  expect(session.notes.join()).toContain(changes[0] ?? 'no drift');
});

it('asks again after an empty or invalid list of repositories', async () => {
  const typed = ['', 'acme', 'acme/api', 'n'];
  const session = testSession({}, { prompt: async () => String(typed.shift()) });
  await deploy(session, fakeAccount(), packaged);
  expect(session.notes.join()).toMatch(/Enter a list.*Enter a list.*Repositories +acme\/api/s);
});

it.each([undefined, complete])('warns before deploying a concurrency above the quota (%#)', async (found) => {
  const session = testSession({ ...create, dryRun: true, lineConcurrency: 900 });
  await deploy(session, fakeAccount(found), packaged);
  expect(session.notes.at(-1)).toContain('Lambda will throttle');
});
