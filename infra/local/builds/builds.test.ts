import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AssumeRoleCommand } from '@aws-sdk/client-sts';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { assumedRoles } from '../../../shared/platform/aws/assumed-roles.ts';
import { codebuild, sts } from '../../../shared/platform/aws/aws-clients.ts';
import { codebuildRunner } from '../../../shared/platform/aws/codebuild-runner.ts';
import type { ToolJobState, ToolRunner } from '../../../shared/ports/tool-runner.ts';
import { manualClock } from '../../../test/support/ports/manual-clock.ts';
import { type Emulator, startEmulator } from '../emulator.ts';

/** Records its environment, then behaves according to the first letter of its token. */
const program = `
import { appendFileSync } from 'node:fs';
import { spawn } from 'node:child_process';
const token = process.env.LOCKKEEPER_TOOL_TOKEN;
appendFileSync(process.env.SEEN, JSON.stringify(process.env) + '\\n');
if (token.startsWith('f')) process.exit(3);
if (token.startsWith('c')) spawn('/bin/sleep', ['60'], { stdio: ['ignore', 'ignore', 'inherit'] });
if (/^[hc]/.test(token)) setInterval(() => {}, 1000);
`;

let folder: string;
let emulator: Emulator;
let tools: ToolRunner;
const clock = manualClock(Date.now());

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'lockkeeper-builds-'));
  writeFileSync(join(folder, 'program.mjs'), program);
  const project = (purpose: string) => ({
    Type: 'AWS::CodeBuild::Project',
    Metadata: { 'lockkeeper:program': 'job' },
    Properties: {
      Environment: {
        EnvironmentVariables: [
          { Name: 'SEEN', Value: join(folder, 'seen'), Type: 'PLAINTEXT' },
          { Name: 'PURPOSE', Value: purpose },
        ],
      },
    },
  });
  const rule = {
    EventPattern: {
      source: ['aws.codebuild'],
      detail: { 'build-status': ['SUCCEEDED', 'FAILED', 'STOPPED'], 'project-name': [{ Ref: 'Plan' }] },
    },
    Targets: [
      {
        Id: 'one',
        Arn: { 'Fn::GetAtt': ['Ends', 'Arn'] },
        InputTransformer: {
          InputPathsMap: { status: '$.detail.build-status', nothing: '$.detail.nothing.at' },
          InputTemplate: '{"was":<status>,"no":<nothing>}',
        },
      },
    ],
  };
  const Resources = {
    Plan: project('plan'),
    Apply: project('apply'),
    Ends: { Type: 'AWS::SQS::Queue', Properties: {} },
    Rule: { Type: 'AWS::Events::Rule', Properties: rule },
  };
  emulator = await startEmulator({
    template: { Resources },
    handlers: {},
    programs: { job: { file: join(folder, 'program.mjs') } },
    buildPath: '/only/these',
    stopWithinMs: 50,
  });
  tools = codebuildRunner({
    client: codebuild(emulator.environment),
    projects: { plan: emulator.physical('Plan'), apply: emulator.physical('Apply') },
    clock,
  });
});
afterEach(async () => {
  await emulator.stop();
  rmSync(folder, { recursive: true, force: true });
});

const start = (token: string) => tools.start({ token, purpose: 'plan', timeoutMs: 60_000 });

async function until(job: string, state: ToolJobState): Promise<void> {
  await expect.poll(() => tools.state(job)).toBe(state);
}

/** Environments of the processes that have begun. */
async function seen(count: number): Promise<Record<string, string>[]> {
  const lines = (): string[] => readFileSync(join(folder, 'seen'), 'utf8').split('\n').filter(Boolean);
  await expect.poll(() => lines().length).toBeGreaterThanOrEqual(count);
  return lines().map((line) => JSON.parse(line) as Record<string, string>);
}

const isThere = (pid: number | undefined): boolean => {
  try {
    return pid !== undefined && process.kill(pid, 0);
  } catch {
    return false;
  }
};

describe('emulated CodeBuild builds', () => {
  it('are processes that see the project’s variables, the token, the bucket, and nothing of this process', async () => {
    const job = await start('ok');
    await until(job, 'succeeded');
    const [environment] = await seen(1);
    const { SEEN: _seen, AWS_ENDPOINT_URL_S3, AWS_SECRET_ACCESS_KEY, CODEBUILD_BUILD_ARN, ...rest } = environment ?? {};
    expect(rest).toEqual({
      PATH: '/only/these',
      LOCAL_EMULATOR: 'yes',
      PURPOSE: 'plan',
      LOCKKEEPER_TOOL_TOKEN: 'ok',
      AWS_REGION: 'us-east-1',
      AWS_ACCESS_KEY_ID: 'local',
      CODEBUILD_BUILD_ID: job,
      CI: 'true',
    });
    expect(AWS_ENDPOINT_URL_S3).toBe(emulator.environment['AWS_ENDPOINT_URL_S3']);
  });

  it('start once per idempotency token (P9)', async () => {
    const [first, second] = await Promise.all([start('hold'), start('hold')]);
    expect(second).toBe(first);
    expect(emulator.buildPids()).toHaveLength(1);
  });

  it('report failed, stopped and unknown builds, and stop child processes', async () => {
    await until(await start('fail'), 'failed');
    const job = await start('child');
    expect(await tools.state(job)).toBe('running');
    await seen(2);
    const [pid] = emulator.buildPids();
    await tools.stop(job);
    await until(job, 'stopped');
    expect(isThere(pid)).toBe(false);
    await tools.stop(job);
    await tools.stop(`${emulator.physical('Plan')}:never`);
    expect(await tools.state(`${emulator.physical('Plan')}:never`)).toBe('unknown');
    expect(await tools.state('no build at all')).toBe('unknown');
  });

  it('send completion events only for projects that match the rule', async () => {
    await tools.start({ token: 'elsewhere', purpose: 'apply', timeoutMs: 1 });
    await until(await start('fail'), 'failed');
    await emulator.idle();
    const depth = async () => (await emulator.queueDepths())['Ends']?.visible;
    await expect.poll(depth).toBe(1);
  });

  it('do not outlive the emulator', async () => {
    await start('hold');
    await seen(1);
    const [pid] = emulator.buildPids();
    expect(isThere(pid)).toBe(true);
    await emulator.stop();
    expect(isThere(pid)).toBe(false);
  });
});

describe('emulated STS roles', () => {
  it('can be assumed only in the emulated account', async () => {
    const roles = assumedRoles(sts(emulator.environment));
    const own = await roles.assume('arn:aws:iam::000000000000:role/lockkeeper-stack-preview', 'run 1/line');
    expect(Object.keys(own)).toEqual(['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN']);
    await expect(roles.assume('arn:aws:iam::123456789012:role/lockkeeper-stack-preview', 'run')).rejects.toMatchObject({
      code: 'ROLE_REFUSED',
      message: 'The role arn:aws:iam::123456789012:role/lockkeeper-stack-preview cannot be assumed: AccessDenied.',
    });
    await expect(
      sts(emulator.environment).send(
        new AssumeRoleCommand({ RoleArn: 'arn:aws:iam::000000000000:role/x', RoleSessionName: 'ok' }),
      ),
    ).resolves.toBeDefined();
  });
});
