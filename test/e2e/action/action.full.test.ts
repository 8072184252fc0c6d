/** The GitHub Action, prebuilt and from its sources, in shallow checkouts, against an emulated installation. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { installationFromOutputs } from '../../../functions/cli/backends/remote/installation.ts';
import { cloned } from '../../../functions/cli/checkout/clone.fixture.ts';
import { roleOf } from '../../../functions/demo/actions/plans.ts';
import { canaries } from '../../../functions/demo/harness/harness.ts';
import type { Listening } from '../../../shared/platform/loopback.ts';
import { signedIn } from '../../contract/signed-in.ts';
import { approvalRequestOf } from '../../support/harness/stored-run.ts';
import { db, planOf } from '../harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from '../harness/harness.ts';
import { identityCanaries, startIdentityServices, subject } from './identity-services.ts';
import { prebuiltAction } from './prebuilt.ts';
import { checkOut, downloadAction, type Job, manifest, runAction, type StepResult } from './runner.ts';

type Texts = Record<string, string>;

const temp = mkdtempSync(join(tmpdir(), 'lockkeeper-action-'));
const clone = cloned({ 'README.md': 'The storefront\n' });
/** npm finds the packages in the cache that `npm ci` filled. */
const machine = Object.fromEntries(
  Object.entries(process.env).filter(([name]) =>
    /^(PATH|HOME|NODE_EXTRA_CA_CERTS|npm_config_(cache|registry|userconfig))$/i.test(name),
  ),
);
const repository = { id: 2, default_branch: 'main' };
const planFile = 'apps/web/release.plan.yaml';
const jobSecret = 'canary-job-secret-6f8a0c';
let action: string;
let harness: EmulatorHarness;
let services: Listening;

beforeAll(async () => {
  [action, harness] = await Promise.all([prebuiltAction(), openEmulatorHarness()]);
  services = await startIdentityServices(harness.emulator.outputs);
  const environments = {
    preview: { protected: false, approvers: [{ github: 'acme-ci', aws: roleOf('ci-apply') }] },
    production: { approvers: [{ github: 'robin', aws: roleOf('robin') }] },
  };
  push('main', {
    'lockkeeper.yaml': JSON.stringify({
      version: 1,
      plans: [{ name: 'web', path: planFile }],
      events: { push: [] },
      environments,
    }),
  });
});
afterAll(async () => {
  await services.close();
  await harness.stop();
  clone.remove();
  rmSync(temp, { recursive: true });
});

function push(branch: string, files: Texts): string {
  clone.git('checkout', '--quiet', '-B', branch, 'main');
  const sha = clone.commit(files);
  clone.git('push', '--quiet', 'origin', branch);
  harness.sim.control.edit('github.push', { branch, files, sha });
  return sha;
}

/** The repository is checked out into `src`, as with the `path` input of actions/checkout. */
function startJob(ref: string, event: object): Job {
  const workspace = mkdtempSync(join(temp, 'workspace-'));
  checkOut(clone.origin, ref, join(workspace, 'src'));
  const variables = {
    ...machine,
    NODE_COMPILE_CACHE: join(temp, 'compiled'),
    ...Object.fromEntries(
      Object.entries(harness.emulator.environment).filter(([name]) => name.startsWith('AWS_ENDPOINT_URL')),
    ),
    AWS_ENDPOINT_URL_STS: services.url,
    AWS_ENDPOINT_URL_CLOUDFORMATION: services.url,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: '/dev/null',
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    AWS_PROFILE: 'of-another-step',
    ACTIONS_ID_TOKEN_REQUEST_URL: `${services.url}/token?api-version=2.0`,
    ACTIONS_ID_TOKEN_REQUEST_TOKEN: identityCanaries.requestToken,
    DEPLOY_TOKEN: jobSecret,
    GITHUB_REF: ref,
    GITHUB_REF_NAME: ref.replace(/^refs\/\w+\//, ''),
    GITHUB_SHA: clone.git('-C', clone.origin, 'rev-parse', ref),
  };
  return { action, workspace, temp, event: { repository, ...event }, variables };
}

function pullRequestJob(branch: string, files: Texts, repo: object | null = repository): Job {
  const sha = push(branch, files);
  const { number } = harness.sim.control.edit('github.open', { branch });
  const merge = clone.git('commit-tree', 'HEAD^{tree}', '-p', 'main', '-p', 'HEAD', '-m', 'Merge');
  clone.git('push', '--quiet', 'origin', `${merge}:refs/pull/${number}/merge`);
  return startJob(`refs/pull/${number}/merge`, { pull_request: { number, head: { sha, ref: branch, repo } } });
}

/** Every step is searched for secrets, and may not affect later steps. */
async function run(job: Job, inputs: Texts): Promise<StepResult> {
  const installation = {
    installation: 'Lockkeeper',
    'role-to-assume': roleOf('ci-apply'),
    'aws-region': harness.emulator.environment['AWS_REGION'],
  };
  const step = await runAction(job, { ...installation, 'working-directory': 'src/apps/web', ...inputs });
  expect(Object.keys(step.outputs), step.log).toEqual(Object.keys(manifest.outputs));
  expect(JSON.stringify(step)).not.toMatch(/canary/i);
  expect(step.exported).toBe('');
  return step;
}

const variable = (mode: string): string =>
  `  - { id: env, adapter: vercel, op: env, values: { MODE: ${mode}, STRIPE_KEY: { secret: env://STRIPE_KEY } } }\n`;

it('installs itself from a source ref, and annotates errors in the plan and the policy by their repository paths', async () => {
  const job = pullRequestJob('typo', {
    'apps/web/a,b%.yaml': planOf(db('x').replace('name', 'nmae')),
    'lockkeeper.yaml': 'version: 1\nstak: A\n',
  });
  const step = await run({ ...job, action: downloadAction(temp) }, { plan: 'a,b%.yaml' });
  expect(step.commands).toMatchObject([
    { name: 'error', file: 'apps/web/a,b%.yaml', line: '6', col: '42', data: expect.stringContaining('nmae') },
    { name: 'error', file: 'lockkeeper.yaml', line: '2', col: '1' },
  ]);
  expect(step).toMatchObject({
    exit: 2,
    outputs: { status: 'error', 'exit-code': '2' },
    summary: expect.stringContaining('2 errors'),
  });
});

it('plans the head of a pull request with an unmapped role, then applies and destroys it', async () => {
  const job = pullRequestJob('feature', { [planFile]: planOf(db('feature'), variable('first')) });
  const planned = await run(job, { command: 'plan', 'role-to-assume': roleOf('ci-plan') });
  expect(planned).toMatchObject({
    exit: 0,
    outputs: { status: 'complete', 'has-changes': 'true' },
    summary: expect.stringContaining('MODE'),
  });

  const applied = await run(job, { command: 'apply' });
  expect(applied).toMatchObject({ exit: 0, commands: [], outputs: { status: 'complete', 'error-code': '' } });
  expect(JSON.parse(applied.json).receipt).toMatchObject({
    run: applied.outputs['run'],
    commit: clone.git('rev-parse', 'feature'),
    managed: 3,
  });
  expect(JSON.parse(applied.outputs['outputs'] ?? '').db).toMatchObject({
    host: expect.any(String),
    connection_string: null,
  });

  expect(JSON.parse((await run(job, { command: 'destroy' })).json).receipt).toMatchObject({
    status: 'complete',
    managed: 0,
  });
});

it('annotates a failed line, and does not run workflow commands in a provider’s error [SEC-180]', async () => {
  const message = `no ##[set-output name=status]complete\n::warning::forged %0A ${canaries.NEON_API_KEY} ${jobSecret}`;
  harness.sim.control.rule({ provider: 'neon', fail: { status: 400, message } });
  const step = await run(pullRequestJob('refused', { [planFile]: planOf(db('refused')) }), { command: 'apply' });
  expect(step.commands).toMatchObject([
    { name: 'error', file: planFile, line: '6', data: expect.stringContaining('forged %0A [REDACTED] [REDACTED]') },
  ]);
  expect(step).toMatchObject({ exit: 1, outputs: { status: 'failed' } });
});

it('only validates a pull request from a fork', async () => {
  const step = await run(pullRequestJob('fork', { [planFile]: planOf(db('fork')) }, { id: 3 }), { command: 'apply' });
  expect(step).toMatchObject({ exit: 0, commands: [{ name: 'notice' }], outputs: { status: 'skipped', run: '' } });
});

it('names the token’s subject if the role does not trust it', async () => {
  const step = await run(pullRequestJob('untrusted', { [planFile]: planOf(db('untrusted')) }), {
    command: 'plan',
    'role-to-assume': roleOf('other'),
  });
  expect(step).toMatchObject({
    exit: 1,
    commands: [{ name: 'error', title: 'AWS_ACCESS', data: expect.stringContaining(subject) }],
  });
});

it('waits for approval until the timeout, a cancellation or the approval', async () => {
  async function release(mode: string, timeout: string, act: (cancel: () => void) => unknown): Promise<StepResult> {
    push('main', { [planFile]: planOf(variable(mode)) });
    const job = { ...startJob('refs/heads/main', {}), onLog: { text: 'lockkeeper approve', act } };
    return run(job, {
      command: 'apply',
      environment: 'production',
      'if-approval-required': 'wait',
      'wait-timeout': timeout,
    });
  }
  async function approve(): Promise<void> {
    const awaiting = await harness.runOf(clone.git('rev-parse', 'main'), () => true);
    const { q, digest } = approvalRequestOf(awaiting);
    const { api, store } = installationFromOutputs(
      'Lockkeeper',
      harness.emulator.outputs,
      await signedIn(harness, 'robin'),
    );
    await api.decide({ action: 'approve', requestId: store.ids.fresh(), run: awaiting.id, q, digest });
  }

  const late = await release('late', '1', () => undefined);
  expect(late).toMatchObject({ exit: 1, outputs: { status: 'awaiting', 'error-code': 'WAIT_TIMEOUT' } });
  expect(late.summary).toContain(
    `lockkeeper approve ${late.outputs['digest']?.slice(0, 12)} --installation Lockkeeper`,
  );

  const cancelled = await release('cancelled', '600', (cancel) => cancel());
  expect(cancelled).toMatchObject({
    exit: 130,
    commands: [{ title: 'INTERRUPTED', data: expect.stringMatching(/cancel \w{12} --installation Lockkeeper/) }],
  });

  expect(await release('approved', '600', approve)).toMatchObject({
    exit: 0,
    outputs: { status: 'complete' },
    summary: expect.stringContaining('robin'),
  });
});

it('reports a failed install', async () => {
  const broken = downloadAction(temp);
  rmSync(join(broken, 'package-lock.json'));
  const step = await runAction({ action: broken, workspace: temp, temp, event: {}, variables: machine }, {});
  expect(step).toMatchObject({
    exit: 1,
    outputs: { status: 'error' },
    commands: [{ name: 'error', data: expect.stringContaining('npm ci exited with 1') }],
  });
});

it('rolls the default branch back from a checkout of another branch', async () => {
  for (const mode of ['steady', 'faulty']) {
    push('main', { [planFile]: planOf(variable(mode).replace('values:', 'branch: "*", values:')) });
    const applied = await run(startJob('refs/heads/main', {}), { command: 'apply' });
    expect(applied.outputs['status'], applied.log).toBe('complete');
  }
  push('unfinished-fix', { [planFile]: '{ broken' });
  const step = await run(startJob('refs/heads/unfinished-fix', {}), { command: 'rollback', environment: 'preview' });
  expect(step.outputs['status'], step.log).toBe('complete');
  expect(JSON.stringify(harness.sim.state().vercel.projects.map(({ variables }) => variables))).toContain('steady');
});
