import { afterEach, describe, expect, it, test } from 'vitest';
import { emulated } from '../../../test/contract/endpoints.ts';
import {
  type ScriptedEndpoint,
  type ScriptedRequest,
  scriptedEndpoint,
} from '../../../test/contract/scripted-endpoint.ts';
import { manualClock } from '../../../test/support/ports/manual-clock.ts';
import type { ToolRunner } from '../../ports/tool-runner.ts';
import { codebuild } from './aws-clients.ts';
import { codebuildRunner } from './codebuild-runner.ts';

type Answer = { status?: number; body: unknown };

let endpoint: ScriptedEndpoint;
afterEach(() => endpoint.stop());
const clock = manualClock(1_000);

async function runnerOn(answer: (request: ScriptedRequest) => Answer): Promise<ToolRunner> {
  endpoint = await scriptedEndpoint(answer);
  const client = codebuild({ ...emulated, AWS_ENDPOINT_URL_CODEBUILD: endpoint.url });
  return codebuildRunner({
    client,
    projects: { plan: 'plans', apply: 'applies' },
    ownProjects: { 'apply:production': 'own' },
    clock,
  });
}

const started: Answer = { body: { build: { id: 'applies:1' } } };
const refused = (type: string): Answer => ({ status: 400, body: { __type: type, message: 'no' } });
const request = { token: 'run-0-token', purpose: 'apply', timeoutMs: 600_000 } as const;

describe('a tool job in CodeBuild', () => {
  it('overrides only its token and timeout, and uses the token for idempotency', async () => {
    const runner = await runnerOn(() => started);
    expect(await runner.start(request)).toBe('applies:1');
    expect(endpoint.requests).toEqual([
      {
        operation: 'StartBuild',
        input: {
          projectName: 'applies',
          idempotencyToken: 'run-0-token',
          environmentVariablesOverride: [{ name: 'LOCKKEEPER_TOOL_TOKEN', value: 'run-0-token', type: 'PLAINTEXT' }],
          timeoutInMinutesOverride: 10,
        },
      },
    ]);
  });

  it('uses an environment’s own project only for that environment and purpose [SEC-782]', async () => {
    const runner = await runnerOn(() => started);
    await runner.start({ ...request, environment: 'production' });
    await runner.start({ ...request, environment: 'production', purpose: 'plan' });
    await runner.start({ ...request, environment: 'preview' });
    expect(endpoint.requests.map(({ input }) => input['projectName'])).toEqual(['own', 'plans', 'applies']);
  });

  it('names the quota of its size', async () => {
    const runner = await runnerOn(() => refused('AccountLimitExceededException'));
    await expect(runner.start({ ...request, size: 'medium' })).rejects.toMatchObject({
      problem: { next: [{ verb: 'doctor', to: expect.stringContaining('quota for Linux/Medium') }] },
    });
  });

  it('runs on the image and size that the policy names', async () => {
    await (await runnerOn(() => started)).start({ ...request, image: 'node:24', size: 'large' });
    expect(endpoint.requests[0]?.input).toMatchObject({
      imageOverride: 'node:24',
      computeTypeOverride: 'BUILD_GENERAL1_LARGE',
    });
  });

  it("has its timeout clamped to CodeBuild's limits", async () => {
    const runner = await runnerOn(() => started);
    for (const timeoutMs of [1, 301_000, 99 * 3_600_000]) await runner.start({ ...request, timeoutMs });
    expect(endpoint.requests.map(({ input }) => input['timeoutInMinutesOverride'])).toEqual([5, 6, 480]);
  });

  it('repeats the same start request up to three times after lost responses (P9)', async () => {
    const answers = [{ status: 500, body: {} }, { status: 503, body: {} }, started];
    const runner = await runnerOn(() => answers.shift() ?? started);
    expect(await runner.start(request)).toBe('applies:1');
    expect(new Set(endpoint.requests.map((one) => JSON.stringify(one))).size).toBe(1);
    expect(endpoint.requests).toHaveLength(3);
    await endpoint.stop();
    const silent = await runnerOn(() => ({ status: 500, body: {} }));
    await expect(silent.start(request)).rejects.toMatchObject({ code: 'STORE_UNREACHABLE' });
    expect(endpoint.requests).toHaveLength(3);
  });

  it('can be retried when the quota is in use, and not after a permanent refusal', async () => {
    const full = await runnerOn(() => refused('AccountLimitExceededException'));
    await expect(full.start(request)).rejects.toMatchObject({ code: 'PROVIDER_AGAIN' });
    await endpoint.stop();
    const denied = await runnerOn(() => refused('AccessDeniedException'));
    await expect(denied.start(request)).rejects.toMatchObject({ code: 'TOOL_FAILED' });
    expect(endpoint.requests).toHaveLength(1);
  });

  test.each([
    ['SUCCEEDED', 'COMPLETED', 'succeeded'],
    ['FAILED', 'COMPLETED', 'failed'],
    ['FAULT', 'COMPLETED', 'failed'],
    ['STOPPED', 'COMPLETED', 'stopped'],
    ['TIMED_OUT', 'COMPLETED', 'timed-out'],
    ['IN_PROGRESS', 'SUBMITTED', 'queued'],
    ['IN_PROGRESS', 'QUEUED', 'queued'],
    ['IN_PROGRESS', 'PROVISIONING', 'running'],
    ['IN_PROGRESS', 'BUILD', 'running'],
  ])('that is %s in phase %s is %s', async (buildStatus, currentPhase, state) => {
    const runner = await runnerOn(() => ({ body: { builds: [{ id: 'applies:1', buildStatus, currentPhase }] } }));
    expect(await runner.state('applies:1')).toBe(state);
  });

  it('has timed out when a FAILED build has a TIMED_OUT phase; its time-out counts from the end of the queue', async () => {
    const phases = [
      { phaseType: 'QUEUED', phaseStatus: 'SUCCEEDED', endTime: 600 },
      {
        phaseType: 'BUILD',
        phaseStatus: 'TIMED_OUT',
        contexts: [{ statusCode: 'BUILD_TIMED_OUT', message: 'Build has timed out. ' }],
      },
      { phaseType: 'COMPLETED' },
    ];
    const runner = await runnerOn(() => ({
      body: { builds: [{ id: 'applies:1', buildStatus: 'FAILED', startTime: 1, timeoutInMinutes: 45, phases }] },
    }));
    expect(await runner.inspect('applies:1')).toEqual({
      state: 'timed-out',
      timeout: { ms: 45 * 60_000, at: 55 * 60_000 },
      summary: 'CodeBuild build applies:1 reports TIMED_OUT in phase BUILD: BUILD_TIMED_OUT: Build has timed out.',
    });
  });

  it('is unknown if not found, but throws if the request fails', async () => {
    const none = await runnerOn(() => ({ body: { builds: [], buildsNotFound: ['applies:1'] } }));
    expect(await none.state('applies:1')).toBe('unknown');
    await endpoint.stop();
    const silent = await runnerOn(() => ({ status: 500, body: {} }));
    await expect(silent.state('applies:1')).rejects.toMatchObject({ code: 'STORE_UNREACHABLE' });
  });

  it('ignores a missing build on stop and reports other failures', async () => {
    const gone = await runnerOn(() => refused('ResourceNotFoundException'));
    await gone.stop('applies:1');
    expect(endpoint.requests).toEqual([{ operation: 'StopBuild', input: { id: 'applies:1' } }]);
    await endpoint.stop();
    const denied = await runnerOn(() => refused('AccessDeniedException'));
    await expect(denied.stop('applies:1')).rejects.toMatchObject({ code: 'STORE_UNREACHABLE' });
  });
});
