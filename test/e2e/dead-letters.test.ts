import { PurgeQueueCommand } from '@aws-sdk/client-sqs';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { isPausedOrDone } from '../../functions/demo/harness/harness.ts';
import { reportOf, scheduleOf } from '../../functions/demo/harness/queries.ts';
import { until } from '../../functions/demo/harness/until.ts';
import { demo } from '../../infra/simulator/seed.ts';
import type { Template } from '../../infra/template.ts';
import { sqs } from '../../shared/platform/aws/aws-clients.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { ulids } from '../../shared/platform/ids.ts';
import { present } from '../../shared/ports/table.ts';
import { latestKey } from '../../shared/store/receipts/chain.ts';
import { createRun } from '../../shared/store/runs/create-run.ts';
import { runKey } from '../../shared/table/keys.ts';
import {
  callback,
  chain,
  closeAndRun,
  db,
  deliverPull,
  killedAt,
  linesOf,
  openAndRun,
  openPull,
  planOf,
  pushAndRun,
  stateOf,
  untilRunsIdle,
} from './harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';
import { expectChain, expectCleanState } from './harness/invariants.ts';
import { logged } from './harness/logs.ts';
import { withProperties } from './harness/template.ts';

/** Fewer receives and shorter visibility than deployed, so that a message is dead-lettered before its run's lease expires. */
function fewerReceives(template: Template): Template {
  const receives = (seconds: number, times: number) => (queue: Readonly<Record<string, unknown>>) => ({
    VisibilityTimeout: seconds,
    RedrivePolicy: { ...(queue['RedrivePolicy'] as object), maxReceiveCount: times },
  });
  const lines = withProperties(template, 'AWS::SQS::Queue', 'QueuesLines', receives(200, 2));
  const control = withProperties(lines, 'AWS::SQS::Queue', 'QueuesControl', receives(100, 4));
  return withProperties(control, 'AWS::Lambda::EventSourceMapping', 'FunctionsLineWorkerFromLines', () => ({
    ScalingConfig: { MaximumConcurrency: 1 },
  }));
}

let harness: EmulatorHarness;
beforeAll(async () => {
  harness = await openEmulatorHarness({ isolatedWorker: true, template: fewerReceives });
});
afterEach(() => expectCleanState(harness));
afterAll(() => harness?.stop());

const errorsSince = (from: number): string =>
  logged({ ...harness.logs, lines: harness.logs.lines.slice(from) }, 'error').join('\n');

describe('a dead-lettered message', () => {
  it('interrupts its line and rolls back the run, including an unconfirmed write', async () => {
    const from = harness.logs.lines.length;
    const pull = openPull(harness, 'dying', planOf(db('dying'), callback('dying', '[db]')));
    await killedAt(harness, { provider: 'clerk', on: 'POST /redirect_urls' }, () =>
      deliverPull(harness, pull, 'opened'),
    );
    // Kill the second attempt at its first read, or it would find the redirect and finish.
    await killedAt(harness, { provider: 'clerk', on: 'GET /redirect_urls' });
    expect((await stateOf(harness, pull)).redirects).toHaveLength(1);

    const run = await harness.runOf(pull.sha, isPausedOrDone);

    expect(run.outcome).toBe('failed');
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject({ branches: [], redirects: [], entries: [] });
    expect(after.comments[0]?.body).toContain('**INTERRUPTED**');
    expect(after.checks).toMatchObject([{ conclusion: 'failure' }]);
    expect(errorsSince(from)).toMatch(/"line job was dead-lettered".*"line":"callback"/);
    await expectChain(harness, pull);
  });

  it('for a control step fails the run and releases its lease', async () => {
    const from = harness.logs.lines.length;
    const pull = openPull(harness, 'steps', chain('steps'));
    // Only the inbound event's request succeeds; the run's requests fail. A 5xx would only delay the run.
    harness.sim.control.rule({
      provider: 'github',
      on: 'GET /repos/*/*/pulls/*',
      fail: { status: 422 },
      skip: 1,
      times: 50,
    });

    await deliverPull(harness, pull, 'opened');
    const run = await harness.runOf(pull.sha, isPausedOrDone);

    expect(run).toMatchObject({ outcome: 'failed', progress: { stopping: { cause: 'died' } } });
    expect((await reportOf(harness, run)).problem).toMatchObject({ code: 'INTERRUPTED' });
    const after = await stateOf(harness, pull);
    expect(after.comments[0]?.body).toContain('**INTERRUPTED**');
    expect(after).toMatchObject({ branches: [], entries: [] });
    expect(errorsSince(from)).toContain('control step was dead-lettered');
  });

  it('is not awaited if a final step meets damage, and the next commit keeps its resources', async () => {
    const from = harness.logs.lines.length;
    const pull = openPull(harness, 'unsettled', planOf(db('unsettled')));
    harness.sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hold: true });
    await deliverPull(harness, pull, 'opened');
    await harness.sim.control.untilHeld();
    // Corrupt the latest receipt during the run, so that the new receipt cannot link to it.
    const latest = latestKey(`${demo.repositoryId}/main/preview/pr-${pull.number}`);
    await harness.objects.put(latest, 'no receipt', { ifAbsent: true });
    harness.sim.control.release();
    const run = await harness.runOf(pull.sha, isPausedOrDone);

    expect(run).toMatchObject({ outcome: 'failed', progress: { problem: { code: 'RECEIPT_CORRUPT' } } });
    expect(await stateOf(harness, pull)).toMatchObject({
      branches: ['unsettled'],
      entries: [{ createdBy: 'lockkeeper' }],
      lease: { holder: run.id, released: true },
    });
    expect(errorsSince(from)).toContain('control step was dead-lettered');

    const top = await harness.objects.get(latest);
    await harness.objects.put(
      latest,
      JSON.stringify({ format: 1, run: 'none', round: 1, fence: 0, ledger: [], history: [], previous: null }),
      {
        ifMatch: top?.etag ?? '',
      },
    );
    const next = await pushAndRun(harness, pull, planOf(db('unsettled')), { 'notes.md': 'mended' });
    expect(next.run.outcome).toBe('complete');
    expect(await stateOf(harness, next.pull)).toMatchObject({
      branches: ['unsettled'],
      entries: [{ createdBy: 'lockkeeper' }],
      lease: { released: true },
    });
  });
});

describe('the sweep', () => {
  const old = () => new Date(Date.now() - 120_000).toISOString();

  it('finds a line whose message is lost, and the run finishes', async () => {
    harness.sim.control.rule({
      provider: 'neon',
      on: 'POST /projects/*/branches',
      fail: { status: 429, retryAfter: 240 },
    });
    const pull = openPull(harness, 'lost-line', chain('lost-line'));
    await deliverPull(harness, pull, 'opened');
    const run = await harness.runOf(pull.sha, (one) => one.phase === 'applying');
    await until('the line to be put off', async () =>
      (await linesOf(harness, run)).some((line) => line.attempt === 1 && line.until === 0) ? true : undefined,
    );
    await harness.emulator.idle({ ignoreDelayed: true });
    await sqs(harness.emulator.environment).send(
      new PurgeQueueCommand({ QueueUrl: harness.emulator.functionEnvironment('line-worker')['LINES_QUEUE_URL'] }),
    );

    // Backdate the run, because the sweep ignores runs younger than a minute.
    await harness.table.write(runKey(run.id), { set: { since: old() } }, present);
    harness.emulator.fire(scheduleOf(harness));

    expect((await harness.runOf(pull.sha)).outcome).toBe('complete');
    expect(await stateOf(harness, pull)).toMatchObject({
      branches: ['lost-line'],
      variables: ['APP_MODE', 'DATABASE_URL'],
    });
    await expectChain(harness, pull);
  });

  it('queues a run that was recorded but not queued, after a minute', async () => {
    const { pull, run } = await openAndRun(harness, 'lost-run', planOf(db('lost-run')));
    const { request, repository, plan, environment, scope, commit, branch } = run;
    const asked = {
      purpose: request.purpose,
      repository,
      plan: { name: plan.name, path: plan.path },
      environment,
      scope,
      commit,
      branch,
      options: request.options,
      pullRequest: pull.number,
    };
    const dies = async () => {
      throw new Error('died before it queued');
    };
    const ports = { table: harness.table, ids: ulids(), clock: systemClock, queues: { control: dies, lines: dies } };
    await expect(createRun(ports, 'a start that died', asked)).rejects.toThrow('died');
    const lost = (await stateOf(harness, pull)).runs.find((one) => one.phase === 'preparing');

    harness.emulator.fire(scheduleOf(harness));
    await harness.emulator.idle({ ignoreDelayed: true });
    expect((await stateOf(harness, pull)).runs).toMatchObject([{ phase: 'preparing' }, { phase: 'done' }]);

    await harness.table.write(runKey(lost?.id ?? ''), { set: { since: old() } }, present);
    harness.emulator.fire(scheduleOf(harness));
    await untilRunsIdle(harness, pull, 2);
    expect((await stateOf(harness, pull)).runs).toMatchObject([{ outcome: 'complete' }, { outcome: 'complete' }]);
  });

  it('retries a failed destroy when it is due', async () => {
    const { pull } = await openAndRun(harness, 'stuck', chain('stuck'));
    harness.sim.control.rule({ provider: 'neon', on: 'DELETE /projects/*/branches/*', fail: { status: 500 } });
    const failed = await closeAndRun(harness, pull);
    expect(failed.outcome).toBe('failed');
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject({
      branches: ['stuck'],
      variables: [],
      redirects: [],
      entries: [{ op: 'branch' }],
      head: { tombstone: {} },
    });
    expect(after.comments[0]?.body).toContain('**DESTROY_FAILED**');

    harness.emulator.fire(scheduleOf(harness));
    await harness.emulator.idle({ ignoreDelayed: true });
    expect((await stateOf(harness, pull)).branches).toEqual(['stuck']);

    await harness.table.write(runKey(failed.id), { set: { since: old(), resumeAt: Date.now() - 1 } }, present);
    harness.emulator.fire(scheduleOf(harness));
    await harness.runOf(pull.sha, (run) => run.id === failed.id && run.round === 2 && run.outcome === 'complete');
    expect(await stateOf(harness, pull)).toMatchObject({ branches: [], entries: [] });
    await expectChain(harness, pull);
  });
});
