import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { isPausedOrDone } from '../../functions/demo/harness/harness.ts';
import { providerWrites } from '../../functions/demo/harness/queries.ts';
import { until } from '../../functions/demo/harness/until.ts';
import { demo } from '../../infra/simulator/seed.ts';
import type { Run } from '../../shared/model/run/run.ts';
import {
  callback,
  chain,
  db,
  deliverPull,
  deliverPush,
  env,
  linesOf,
  openPull,
  planOf,
  pushTo,
  queuesOf,
  stateOf,
  untilRunsIdle,
  whole,
} from './harness/actions.ts';
import { freezable, freezeNext, restore } from './harness/freeze.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';
import { expectChain, expectCleanState } from './harness/invariants.ts';

let harness: EmulatorHarness;
beforeAll(async () => {
  harness = await openEmulatorHarness({ handlers: freezable });
});
afterEach(() => expectCleanState(harness));
afterAll(async () => {
  restore();
  await harness?.stop();
});

const writes = (since: number) => providerWrites(harness, since).filter((write) => write.performed);
const now = () => harness.sim.requests().at(-1)?.at ?? 0;
const outcomes = (runs: readonly Run[]) => runs.map((run) => run.outcome).sort();
/** Delivers a webhook that was built before. */
const send = (hook: ReturnType<EmulatorHarness['sim']['control']['webhook']>) =>
  harness.sim.control.deliver(harness.webhookUrl, hook, harness.webhookSecret);
const held = (count = 1) => harness.sim.control.untilHeld(count);

describe('two events of one pull request', () => {
  it.each([1, 2, 3, 4])('concurrently, with the same head: only one run writes (%i)', async (time) => {
    const name = `same-${time}`;
    const pull = openPull(harness, name, chain(name));
    const since = now();

    await Promise.all([deliverPull(harness, pull, 'opened'), deliverPull(harness, pull, 'opened')]);
    const runs = await untilRunsIdle(harness, pull, 2);

    expect(outcomes(runs)).toEqual(['complete', 'complete']);
    const written = writes(since).map((write) => `${write.method} ${write.path}`);
    // The redeploy and the redirect both wait for the variables, and not for each other.
    expect([...written.slice(0, 3), ...written.slice(3).sort()]).toEqual([
      `POST /projects/${demo.neonProject}/branches`,
      expect.stringMatching(/reset_password$/),
      `POST /v10/projects/${demo.vercelProject}/env`,
      'POST /redirect_urls',
      'POST /v13/deployments',
    ]);
    await harness.emulator.idle({ ignoreDelayed: true });
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject(whole(name));
    expect(after.comments).toHaveLength(1);
    expect(after.checks).toHaveLength(1);
    expect(await expectChain(harness, pull)).toHaveLength(2);
  });

  it.each([1, 2, 3])('concurrently, with different commits: only the head is applied (%i)', async (time) => {
    const name = `ages-${time}`;
    const pull = openPull(harness, name, planOf(db(name), env(name, 'older'), callback(name, '[env]')));
    const older = harness.sim.control.webhook('pull_request.opened', { number: pull.number });
    const next = pushTo(harness, pull, planOf(db(name), env(name, 'newer'), callback(name, '[env]')));
    const newer = harness.sim.control.webhook('pull_request.synchronize', { number: pull.number, before: pull.sha });

    await Promise.all([send(older), send(newer)]);
    const runs = await untilRunsIdle(harness, pull, 2);

    expect(Object.fromEntries(runs.map((run) => [run.commit, run.outcome]))).toEqual({
      [pull.sha]: 'superseded',
      [next.sha]: 'complete',
    });
    await harness.emulator.idle({ ignoreDelayed: true });
    const after = await stateOf(harness, next);
    expect(after).toMatchObject(whole(name));
    expect(after.comments).toHaveLength(1);
    expect(
      harness.sim
        .state()
        .vercel.projects[0]?.variables.filter((one) => one.gitBranch === name && one.value === 'newer'),
    ).toHaveLength(1);
    expect(await expectChain(harness, pull)).toHaveLength(1);
  });

  it('a push during an apply waits for the lease, then applies its commit', async () => {
    harness.sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hold: true });
    const pull = openPull(harness, 'waits', chain('waits'));
    await deliverPull(harness, pull, 'opened');
    await held();

    const next = pushTo(harness, pull, planOf(db('waits'), env('waits', 'newer'), callback('waits', '[env]')));
    await deliverPush(harness, next, pull.sha);
    await until('the second run to wait', async () =>
      (await stateOf(harness, pull)).lease?.waiters.length === 1 ? true : undefined,
    );
    harness.sim.control.release();
    const runs = await untilRunsIdle(harness, pull, 2);

    expect(outcomes(runs)).toEqual(['complete', 'complete']);
    expect(runs[0]).toMatchObject({ commit: next.sha });
    expect(runs[0]?.progress.tookOver).toBeUndefined();
    await harness.emulator.idle({ ignoreDelayed: true });
    expect(await stateOf(harness, next)).toMatchObject(whole('waits'));
    expect((await expectChain(harness, pull)).map((receipt) => receipt.commit)).toEqual([pull.sha, next.sha]);
  });

  it('a close during an apply destroys what the apply created', async () => {
    harness.sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hold: true });
    const pull = openPull(harness, 'ends', chain('ends'));
    await deliverPull(harness, pull, 'opened');
    await held();

    harness.sim.control.edit('github.close', { number: pull.number });
    await deliverPull(harness, pull, 'closed');
    await until('the destroy to wait', async () =>
      (await stateOf(harness, pull)).lease?.waiters.length === 1 ? true : undefined,
    );
    harness.sim.control.release();
    await untilRunsIdle(harness, pull, 2);

    await harness.emulator.idle({ ignoreDelayed: true });
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject({
      branches: [],
      variables: [],
      redirects: [],
      entries: [],
      lease: { released: true, waiters: [] },
      head: { tombstone: {} },
    });
    expect(after.runs).toMatchObject([{ kind: 'destroy', outcome: 'complete' }, { kind: 'apply' }]);
  });

  it('a deployment event during a run still resumes the waiting line', async () => {
    const url =
      '  - { id: env, adapter: vercel, op: env, branch: early, values: { APP_MODE: preview } }\n  - { id: callback, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }\n';
    harness.sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hold: true });
    const pull = openPull(harness, 'early', planOf(db('early'), url));
    await deliverPull(harness, pull, 'opened');
    await held();
    const run = await harness.runOf(pull.sha, (one) => one.phase === 'applying');
    await until(
      'the callback to wait',
      async () =>
        (await linesOf(harness, run)).some(
          (line) => line.spec.id === 'callback' && line.result?.status === 'waiting',
        ) || undefined,
    );

    const built = harness.sim.control.edit('vercel.finish', { sha: pull.sha });
    await send(harness.sim.control.webhook('deployment_status', { sha: pull.sha, url: `https://${built.url}` }));
    await until('the note', async () => ((await stateOf(harness, pull)).head?.notes.length === 1 ? true : undefined));
    harness.sim.control.release();
    const done = await harness.runOf(pull.sha, (one) => one.phase === 'done');

    expect(done).toMatchObject({ outcome: 'complete', round: 2 });
    expect(harness.sim.state().clerk.redirects.map((one) => one.url)).toContain(`https://${built.url}`);
    expect((await expectChain(harness, pull)).map((receipt) => receipt.status)).toEqual(['partial', 'complete']);
  });

  it('five copies of a running line’s message cause no extra work', async () => {
    harness.sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hold: true });
    const pull = openPull(harness, 'copies', chain('copies'));
    const since = now();
    await deliverPull(harness, pull, 'opened');
    await held();
    const run = await harness.runOf(pull.sha, (one) => one.phase === 'applying');
    const copy = { format: 1, run: run.id, round: 1, phase: 'applying', line: 'db', group: run.repository.id } as const;

    const requeued = async () => (await harness.emulator.counts()).functions['sqs.ChangeMessageVisibility'] ?? 0;
    const before = await requeued();
    await queuesOf(harness).lines(Array.from({ length: 5 }, () => copy));
    await until('the copies to meet the claim', async () => (await requeued()) >= before + 5 || undefined);
    harness.sim.control.release();
    const done = await harness.runOf(pull.sha);

    expect(done.outcome).toBe('complete');
    expect(writes(since)).toHaveLength(5);
    // A copy that finds the job claimed is redelivered when the claim expires.
    await harness.emulator.idle({ ignoreDelayed: true });
    expect(writes(since)).toHaveLength(5);
    expect((await linesOf(harness, run)).find((line) => line.spec.id === 'db')?.attempt).toBe(1);
    expect(await stateOf(harness, pull)).toMatchObject(whole('copies'));
  });

  it('an attempt that outlives its claim records nothing', async () => {
    const frozen = freezeNext((method, path) => method === 'POST' && path.endsWith('/branches'));
    const pull = openPull(harness, 'thawed', chain('thawed'));
    await deliverPull(harness, pull, 'opened');
    await frozen.reached;

    const run = await harness.runOf(pull.sha, isPausedOrDone);
    const before = await stateOf(harness, pull);
    expect(await frozen.thaw()).toBe(409);

    expect(run.outcome).toBe('complete');
    expect((await linesOf(harness, run)).find((line) => line.spec.id === 'db')?.attempt).toBe(2);
    await harness.emulator.idle({ ignoreDelayed: true });
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject(whole('thawed'));
    expect(after.entries).toEqual(before.entries);
  });
});

describe('two pull requests at the same instant', () => {
  it.each([1, 2, 3, 4])('for one resource: only one creates it (%i)', async (time) => {
    const name = `both-${time}`;
    const pulls = [
      openPull(harness, `${name}-a`, planOf(callback(name))),
      openPull(harness, `${name}-b`, planOf(callback(name))),
    ];

    await Promise.all(pulls.map((pull) => deliverPull(harness, pull, 'opened')));
    for (const pull of pulls) await untilRunsIdle(harness, pull, 1);

    await harness.emulator.idle({ ignoreDelayed: true });
    expect(
      harness.sim.state().clerk.redirects.filter((one) => one.url === `https://${name}.acme.example/cb`),
    ).toHaveLength(1);
    const both = await Promise.all(pulls.map((pull) => stateOf(harness, pull)));
    // The later one is refused, or finds the resource finished and uses it.
    const entries = both.flatMap((one) => one.entries);
    expect(entries.filter(({ use }) => !use)).toMatchObject([{ createdBy: 'lockkeeper' }]);
    expect(entries).toHaveLength(both.filter((one) => one.runs[0]?.outcome === 'complete').length);
    for (const { runs, comments } of both.filter((one) => one.runs[0]?.outcome === 'failed')) {
      const owner = pulls.find((pull) => runs[0]?.scope !== `pr-${pull.number}`);
      expect(comments[0]?.body).toContain('**OWNED_BY_OTHER_SCOPE**');
      expect(comments[0]?.body).toContain(`pr-${owner?.number}`);
    }
  });

  it('for different resources: both are applied', async () => {
    const pulls = Array.from({ length: 6 }, (_, at) => openPull(harness, `own-${at}`, chain(`own-${at}`)));
    await Promise.all(pulls.map((pull) => deliverPull(harness, pull, 'opened')));
    for (const pull of pulls) await untilRunsIdle(harness, pull, 1);
    await harness.emulator.idle({ ignoreDelayed: true });
    for (const pull of pulls)
      expect(await stateOf(harness, pull)).toMatchObject({ ...whole(pull.branch), runs: [{ outcome: 'complete' }] });
  });
});
