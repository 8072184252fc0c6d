/** Releases against the CodeBuild emulator with the limits of a new account, through the AWS SDK. Each build is an in-memory tool job. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { buildOperations } from '../../infra/local/aws/build-operations.ts';
import { jsonService, ServiceError } from '../../infra/local/aws/json-service.ts';
import type { BuildProgram } from '../../infra/local/builds/build-process.ts';
import { type BuildLimits, createBuilds } from '../../infra/local/builds/builds.ts';
import type { BusEvent } from '../../infra/local/events/bus.ts';
import { tokenVariable } from '../../shared/iac/jobs/job-environment.ts';
import { codebuild } from '../../shared/platform/aws/aws-clients.ts';
import { codebuildRunner } from '../../shared/platform/aws/codebuild-runner.ts';
import { readLedgerLine } from '../../shared/store/ledger/ledger-line.ts';
import { putPolicy } from '../support/harness/approvals.ts';
import { scopeOf } from '../support/harness/harness.ts';
import { createStackHarness, stackLine, stacksPolicy } from '../support/harness/stacks.ts';
import { toolFailed } from '../support/ports/fake-stacks.ts';
import { emulated } from './endpoints.ts';

const minute = 60_000;

interface Account extends Partial<BuildLimits> {
  /** Every build exits with this code before it contacts its mailbox. */
  readonly exitCode?: number;
  /** Runs before each StartBuild; may throw. */
  readonly onStart?: (count: number) => void;
}

async function account({ exitCode, onStart, ...limits }: Account) {
  const stacks = createStackHarness();
  const { harness, runner } = stacks;
  const program: BuildProgram = (_entry, variables) => {
    const { promise: ended, resolve } = Promise.withResolvers<number | null>();
    if (exitCode !== undefined) resolve(exitCode);
    else
      runner.spawn(String(variables['CODEBUILD_BUILD_ID']), {
        token: String(variables[tokenVariable]),
        purpose: 'apply',
        timeoutMs: 480 * minute,
      });
    return { pid: undefined, ended, terminate: () => resolve(0), kill: () => resolve(null) };
  };
  const builds = createBuilds(
    program,
    { put: () => 'unused', stamped: () => ({}) as BusEvent },
    () => undefined,
    harness.clock.now,
  );
  builds.add({ name: 'tools', entry: 'job', variables: {}, timeoutMinutes: 480 });
  Object.assign(builds.limits, limits);
  const operations = buildOperations(builds);
  const startBuild = 'CodeBuild_20161006.StartBuild';
  let starts = 0;
  const counted = (input: unknown): unknown => {
    starts += 1;
    onStart?.(starts);
    return operations[startBuild]?.(input);
  };
  const server = jsonService({ ...operations, [startBuild]: counted }, () => false).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(async () => {
    server.close().closeAllConnections();
    await builds.stop(0);
  });
  const client = codebuild({
    ...emulated,
    AWS_ENDPOINT_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  });
  const real = codebuildRunner({ client, projects: { plan: 'tools', apply: 'tools' }, clock: harness.clock });
  Object.assign(runner.tools, real, { state: (job: string) => runner.step().then(() => real.state(job)) });

  async function release(variables: object = { a: '1' }) {
    const run = await harness.release(7, 'one', [stackLine('net', variables)]);
    return (await harness.report(run.id)).lines[0];
  }
  const stored = (): string =>
    JSON.stringify([
      harness.memory.items(),
      harness.logged,
      harness.bucket.keys().map((key) => harness.bucket.bodies(key)),
    ]);
  return { stacks, harness, release, stored, starts: () => starts };
}

const quotaFull = (): ServiceError =>
  new ServiceError('AccountLimitExceededException', 'Cannot have more than 1 builds in queue for the account');

test('a quota of zero fails the line promptly with AWS’s message, and records no resource', async () => {
  const { harness, release, starts } = await account({ concurrent: 0 });
  expect(await release()).toMatchObject({
    status: 'failed',
    problem: {
      code: 'TOOL_FAILED',
      message: expect.stringMatching(/Cannot have more than 0 builds in queue for the account/),
      next: [expect.objectContaining({ verb: 'doctor' })],
    },
  });
  expect(starts()).toBe(2);
  expect((await readLedgerLine(harness.memory.table, scopeOf(7), 'net'))?.entries ?? []).toEqual([]);
});

test.each(['before', 'after', 'lost'] as const)(
  'a fault (%s) while the refused job’s mailbox is closed still ends with AWS’s message',
  async (fate) => {
    const { harness, release } = await account({
      concurrent: 0,
      onStart: (count): void =>
        count === 2 ? harness.fates.plan(0, fate, (name) => name === 'objects.put') : undefined,
    });
    expect((await release())?.problem?.message).toContain('Cannot have more than 0 builds');
    expect(harness.fates.met()).toContain('hello');
  },
);

test.each(['AccessDeniedException', 'ResourceNotFoundException', 'InvalidInputException'])(
  '%s fails the line promptly, with secrets masked',
  async (type) => {
    const { harness, release, starts, stored } = await account({
      onStart() {
        throw new ServiceError(type, 'the reason, with canary-in-a-refusal');
      },
    });
    harness.secrets.set('PASSWORD', 'canary-in-a-refusal');
    expect((await release({ a: { secret: 'env://PASSWORD' } }))?.problem?.message).toContain(`(${type}): the reason`);
    expect(starts()).toBe(2);
    expect(stored()).not.toContain('canary-in-a-refusal');
  },
);

test('a full quota makes the line wait, logs why, and does not use up the job’s time', async () => {
  let startedAt = 0;
  const { harness, release, stored } = await account({
    onStart(count): void {
      if (count < 5) throw quotaFull();
      startedAt = harness.clock.now();
    },
  });
  expect(await release()).toMatchObject({ status: 'applied' });
  expect(stored()).toContain('Cannot have more than 1 builds');
  expect((await readLedgerLine(harness.memory.table, scopeOf(7), 'net'))?.external?.deadline).toBe(
    startedAt + 80 * minute,
  );
});

test('a quota that stays full ends the wait with AWS’s message', async () => {
  const { harness, release } = await account({
    onStart() {
      throw quotaFull();
    },
  });
  putPolicy(harness, stacksPolicy({ time_limit: '1m' }));
  expect(await release()).toMatchObject({
    status: 'failed',
    problem: { message: expect.stringContaining('Cannot have more than 1 builds') },
  });
});

test('a build that fails before the tool starts is reported with its id, phase and reason', async () => {
  const { release } = await account({ exitCode: 127 });
  expect((await release())?.problem?.message).toMatch(
    /CodeBuild build tools:[\w-]{36} .*phase BUILD.*COMMAND_EXECUTION_ERROR.*exit status 127/,
  );
});

test.each([
  [45, 40, /limits builds to 45 minutes/, /Raise `stacks.time_limit`/],
  [480, 60, /Raise `stacks.time_limit`/, /limits builds/],
])(
  'with builds capped at %i minutes the tool gets %i, and a time-out names the limit that applied',
  async (timeoutMinutes, given, cause, other) => {
    const { stacks, release } = await account({ timeoutMinutes });
    stacks.instead = () => ({ format: 1, toolOutput: '', ...toolFailed('timed-out') });
    const message = (await release())?.problem?.message;
    expect(stacks.runner.began[0]?.work.timeoutMs).toBe(given * minute);
    expect(message).toMatch(cause);
    expect(message).not.toMatch(other);
  },
);
