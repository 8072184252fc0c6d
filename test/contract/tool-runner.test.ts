/** What the ToolRunner port promises (P9), on the CodeBuild client and in the CLI. The test ends the jobs' processes. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { createLocalStore } from '../../functions/cli/backends/local/state/store.ts';
import { localToolRunner } from '../../functions/cli/backends/local/workers/tool-runner.ts';
import type { Context } from '../../functions/cli/model/context.ts';
import { buildOperations } from '../../infra/local/aws/build-operations.ts';
import { jsonService } from '../../infra/local/aws/json-service.ts';
import type { BuildProgram } from '../../infra/local/builds/build-process.ts';
import { createBuilds } from '../../infra/local/builds/builds.ts';
import { purposeVariable, tokenVariable } from '../../shared/iac/jobs/job-environment.ts';
import { codebuild } from '../../shared/platform/aws/aws-clients.ts';
import { codebuildRunner } from '../../shared/platform/aws/codebuild-runner.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { createDatabase } from '../../shared/platform/sqlite/database.ts';
import type { ToolJobRequest, ToolRunner } from '../../shared/ports/tool-runner.ts';
import { createRedactor } from '../../shared/redact/redactor.ts';
import { emulated } from './endpoints.ts';

async function onCodeBuild(program: BuildProgram): Promise<ToolRunner> {
  const builds = createBuilds(program, undefined, vi.fn());
  for (const name of ['plan', 'apply'])
    builds.add({ name, entry: 'job', variables: { [purposeVariable]: name }, timeoutMinutes: 480 });
  const server = jsonService(buildOperations(builds), () => false).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => builds.stop(0).then(() => server.close().closeAllConnections()));
  const client = codebuild({
    ...emulated,
    AWS_ENDPOINT_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  });
  return codebuildRunner({ client, projects: { plan: 'plan', apply: 'apply' }, clock: systemClock });
}

async function inTheCli(program: BuildProgram): Promise<ToolRunner> {
  const context = { environment: {}, log: vi.fn(), redactor: createRedactor() } as Partial<Context> as Context;
  const runner = localToolRunner('state', createLocalStore(createDatabase(':memory:'), context), context, program);
  onTestFinished(runner.close);
  return runner;
}

const request: ToolJobRequest = { token: 'run-0-token', purpose: 'apply', timeoutMs: 600_000 };

describe.each([
  ['the CodeBuild emulator', onCodeBuild],
  ['the CLI', inTheCli],
])('the tool runner on %s', (_name, open) => {
  async function started(more: Partial<ToolJobRequest> = {}) {
    const processes: { variables: object; exit(code: number | null): void }[] = [];
    const runner = await open((_entry, variables) => {
      const { promise: ended, resolve: exit } = Promise.withResolvers<number | null>();
      processes.push({ variables, exit });
      return { pid: undefined, ended, terminate: () => exit(0), kill: () => exit(null) };
    });
    return { runner, processes, job: await runner.start({ ...request, ...more }) };
  }

  test.each(['plan', 'apply'] as const)('a job to %s gets its token and purpose', async (purpose) => {
    const { runner, processes, job } = await started({ purpose });
    expect(processes).toMatchObject([{ variables: { [tokenVariable]: request.token, [purposeVariable]: purpose } }]);
    expect(await runner.state(job)).toBe('running');
  });

  test('a token starts one job, even after it has ended', async () => {
    const { runner, processes, job } = await started();
    expect(await runner.start(request)).toBe(job);
    await runner.stop(job);
    expect(await runner.start(request)).toBe(job);
    expect(await runner.start({ ...request, token: 'run-1-token' })).not.toBe(job);
    expect(processes).toHaveLength(2);
  });

  test.each([
    [0, 'succeeded'],
    [1, 'failed'],
    [null, 'failed'],
  ])('exit code %s means %s, which a later stop does not change', async (code, state) => {
    const { runner, processes, job } = await started();
    processes[0]?.exit(code);
    await expect.poll(() => runner.state(job)).toBe(state);
    await runner.stop(job);
    expect(await runner.inspect(job)).toMatchObject({ state, summary: expect.any(String) });
  });

  test('stops a running job, and ignores an unknown one', async () => {
    const { runner, job } = await started();
    for (const one of [job, 'apply:other']) await runner.stop(one);
    await expect.poll(() => runner.state(job)).toBe('stopped');
    expect(await runner.inspect('apply:other')).toEqual({ state: 'unknown' });
  });

  test.each([
    [1, 5],
    [301_000, 6],
  ])('a timeout of %i ms becomes %i minutes', async (timeoutMs, minutes) => {
    const { runner, job } = await started({ timeoutMs });
    expect((await runner.inspect(job)).timeout?.ms).toBe(minutes * 60_000);
  });
});
