import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { providerWrites, scheduleOf } from '../../functions/demo/harness/queries.ts';
import { everyItem, everyVersion } from '../../functions/demo/harness/stored.ts';
import { advanceUntil } from '../../functions/demo/harness/until.ts';
import { MAX_BODY_BYTES } from '../../functions/github-webhook/admission.ts';
import { type ParsedEvent, parseEvent } from '../../functions/github-webhook/parse-event.ts';
import { recordAndQueue } from '../../functions/github-webhook/record.ts';
import { deliveryHeaders } from '../../infra/simulator/github/deliver.ts';
import { ulids } from '../../shared/platform/ids.ts';
import {
  chain,
  closeAndRun,
  deliverPull,
  openAndRun,
  openPull,
  pushAndRun,
  pushTo,
  queuesOf,
  stateOf,
  untilRunsIdle,
} from './harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';
import { expectChain, expectCleanState } from './harness/invariants.ts';

let harness: EmulatorHarness;
beforeAll(async () => {
  harness = await openEmulatorHarness();
  // Keys, app token and webhook secret are read once per process: from here on every read of a secret is a run's own.
  await openAndRun(harness, 'warm', chain('warm'));
});
afterEach(() => expectCleanState(harness));
afterAll(() => harness?.stop());

const writes = (since: number) => providerWrites(harness, since);
const now = () => harness.sim.requests().at(-1)?.at ?? 0;

/** Everything that is stored or shown, for a comparison of before and after. */
async function snapshot(): Promise<unknown> {
  await harness.emulator.idle({ ignoreDelayed: true });
  const { neon, vercel, clerk, github } = harness.sim.state();
  const { comments = [], checks = [] } = github.repositories[0] ?? {};
  // Each sweep records how far it has compared GitHub's state.
  const items = (await everyItem(harness)).filter(({ pk, sk }) => !pk.startsWith('SWEEP#') && !sk.startsWith('REF#'));
  return { items, objects: await everyVersion(harness), comments, checks, neon, vercel, clerk };
}

describe('webhook responses', () => {
  const payload = (change: object = {}) => {
    const hook = harness.sim.control.webhook('pull_request.opened', { number: 1 });
    return JSON.stringify({ ...hook.payload, ...change });
  };
  const elsewhere = () => {
    const { repository } = JSON.parse(payload()) as { repository: object };
    return payload({ repository: { ...repository, id: 1, name: 'elsewhere', owner: { login: 'somebody' } } });
  };
  const post = (body: string, headers: Record<string, string> = {}, event = 'pull_request') =>
    fetch(harness.webhookUrl, {
      method: 'POST',
      body,
      headers: { ...deliveryHeaders(event, body, harness.webhookSecret, randomUUID()), ...headers },
    });
  const forged = { 'x-hub-signature-256': `sha256=${'0'.repeat(64)}` };

  it.each([
    ['413 for an oversized body, signed or not', 413, () => post('x'.repeat(MAX_BODY_BYTES + 1), forged)],
    ['401 for a forged signature, before the body is parsed', 401, () => post('no json', forged)],
    ['401 for a forged signature, whatever repository it names', 401, () => post(elsewhere(), forged)],
    ['400 for a signed body with invalid JSON', 400, () => post('no json')],
    ['400 for a signed body that is not an object', 400, () => post('[]')],
    ['200 for a ping', 200, () => post(payload(), {}, 'ping')],
    ['204 for an event that starts nothing', 204, () => post(payload(), {}, 'watch')],
    [
      '204 for an action that starts nothing, before its shape is looked at',
      204,
      () => post(JSON.stringify({ action: 'assigned' })),
    ],
    [
      '400 for a handled event of another shape, before the allow-list',
      400,
      () => post(JSON.stringify({ action: 'opened', repository: { id: 1 } })),
    ],
    ['400 for a delivery without a proper id', 400, () => post(payload(), { 'x-github-delivery': 'a b' })],
    ['403 for a repository that is not on the allow-list', 403, () => post(elsewhere())],
  ])('are %s; nothing is stored and nothing queued [SEC-57]', async (_, status, send) => {
    await harness.emulator.idle({ ignoreDelayed: true });
    const before = await everyItem(harness);
    await harness.emulator.resetCounts();

    const answer = await send();

    expect(answer.status).toBe(status);
    // Before a 403, the handler looks up the repository's former names.
    expect((await harness.emulator.counts()).functions).toEqual(status === 403 ? { 'dynamodb.GetItem': 1 } : {});
    expect(await everyItem(harness)).toEqual(before);
  });

  it('are 202 for what starts a run, with one write and one message', async () => {
    await harness.emulator.idle({ ignoreDelayed: true });
    await harness.emulator.resetCounts();
    const pull = openPull(harness, 'accepted', null);
    expect((await deliverPull(harness, pull, 'opened')).status).toBe(202);
    await harness.emulator.idle({ ignoreDelayed: true });
    // A function reads its secret again once the cached one has expired, which depends on how long the file has run.
    const { 'aws.GetSecretValue': _secretReads, ...requests } = (await harness.emulator.counts()).functions;
    // The other requests come from processing the inbound event.
    expect(requests).toEqual({
      'dynamodb.PutItem': 1,
      'sqs.SendMessage': 1,
      'dynamodb.GetItem': expect.any(Number),
      // One looks for the preview of an earlier pull request from this branch, and one for merge previews in its comment.
      'dynamodb.Query': 3,
      'dynamodb.UpdateItem': 2,
    });
  });
});

describe('a duplicate event (I10)', () => {
  it('changes nothing when GitHub delivers it again, when its queue messages come again, and when the schedule fires [SEC-78]', async () => {
    const { pull, run } = await openAndRun(harness, 'again', chain('again'));
    const before = await snapshot();

    expect((await harness.sim.control.redeliver())?.status).toBe(202);
    const { control, lines } = queuesOf(harness);
    const group = run.repository.id;
    await control({ format: 1, run: run.id, group });
    await lines(
      ['db', 'env', 'callback'].map((line) => ({ format: 1, run: run.id, round: 1, phase: 'applying', line, group })),
    );
    harness.emulator.fire(scheduleOf(harness));

    expect(await snapshot()).toEqual(before);
    await expectChain(harness, pull);
  });

  it('writes nothing at any provider when the same commit comes under another delivery id', async () => {
    const { pull } = await openAndRun(harness, 'twice', chain('twice'));
    const since = now();
    await deliverPull(harness, pull, 'reopened');
    const runs = await untilRunsIdle(harness, pull, 2);
    expect(runs.map((run) => run.outcome)).toEqual(['complete', 'complete']);
    expect(writes(since)).toEqual([]);
    expect((await stateOf(harness, pull)).comments).toHaveLength(1);
    expect(await expectChain(harness, pull)).toHaveLength(2);
  });

  it('is found by the sweep if the handler crashed before queueing it', async () => {
    const pull = openPull(harness, 'unqueued', chain('unqueued'));
    const hook = harness.sim.control.webhook('pull_request.opened', { number: pull.number });
    const dies = async () => {
      throw new Error('died before it queued');
    };
    // Backdate the delivery, because the sweep ignores events younger than a minute.
    const ports = {
      table: harness.table,
      queues: { control: dies },
      clock: { now: () => Date.now() - 120_000 },
      ids: ulids(),
    };
    await expect(
      recordAndQueue(ports, randomUUID(), parseEvent(hook.event, hook.payload) as ParsedEvent),
    ).rejects.toThrow('died');
    expect(await harness.runs()).not.toContainEqual(expect.objectContaining({ commit: pull.sha }));

    harness.emulator.fire(scheduleOf(harness));

    expect((await harness.runOf(pull.sha)).outcome).toBe('complete');
    expect(await stateOf(harness, pull)).toMatchObject({ branches: ['unqueued'], runs: [{ outcome: 'complete' }] });
  });
});

describe('a pull request', () => {
  it('without a plan file gets no run, no comment and no check', async () => {
    const pull = openPull(harness, 'planless', null);
    expect((await deliverPull(harness, pull, 'opened')).status).toBe(202);
    await harness.emulator.idle({ ignoreDelayed: true });
    expect(await stateOf(harness, pull)).toMatchObject({
      lease: undefined,
      head: undefined,
      runs: [],
      comments: [],
      checks: [],
    });
    harness.sim.control.edit('github.close', { number: pull.number });
    await deliverPull(harness, pull, 'closed');
    await harness.emulator.idle({ ignoreDelayed: true });
    expect(await stateOf(harness, pull)).toMatchObject({ runs: [], comments: [], checks: [] });
  });

  it('that deletes its plan file keeps its resources, with a check, until it closes', async () => {
    const { pull } = await openAndRun(harness, 'removed', chain('removed'));
    const since = now();

    const next = pushTo(harness, pull, null);
    await harness.sim.control.deliver(
      harness.webhookUrl,
      harness.sim.control.webhook('pull_request.synchronize', { number: pull.number, before: pull.sha }),
      harness.webhookSecret,
    );
    await advanceUntil(harness.emulator, 'a check on the new commit', async () =>
      (await stateOf(harness, next)).checks.length > 0 ? true : undefined,
    );

    expect(writes(since)).toEqual([]);
    const after = await stateOf(harness, next);
    expect(after.checks).toMatchObject([{ conclusion: 'neutral', title: 'No plan file; 4 resources still managed' }]);
    expect(after.checks[0]?.text).toContain('env:preview:removed:DATABASE_URL');
    expect(after.runs).toHaveLength(1);
    expect(after.entries).toHaveLength(4);

    expect((await closeAndRun(harness, next)).outcome).toBe('complete');
    expect(await stateOf(harness, next)).toMatchObject({ branches: [], variables: [], redirects: [], entries: [] });
  });

  it('from a fork gets no secret read, no run and no write [SEC-1]', async () => {
    await harness.emulator.resetCounts();
    await openAndRun(harness, 'member', chain('member'));
    await harness.emulator.idle({ ignoreDelayed: true });
    expect((await harness.emulator.counts()).functions).toHaveProperty(['aws.GetSecretValue']);

    const fork = { owner: 'stranger', name: 'storefront' };
    const { sha } = harness.sim.control.edit('github.forkPush', {
      fork,
      branch: 'gift',
      files: { 'release.plan.yaml': chain('gift') },
    });
    const { number } = harness.sim.control.edit('github.open', { branch: 'gift', fork, sha });
    const pull = { number, branch: 'gift', sha };
    const since = now();
    await harness.emulator.resetCounts();

    expect((await deliverPull(harness, pull, 'opened')).status).toBe(202);
    await harness.emulator.idle({ ignoreDelayed: true });

    expect((await harness.emulator.counts()).functions).not.toHaveProperty(['aws.GetSecretValue']);
    expect(writes(since)).toEqual([]);
    expect(await stateOf(harness, pull)).toMatchObject({
      runs: [],
      comments: [],
      branches: [],
      variables: [],
      redirects: [],
    });
  });

  it('that closes before its opened event is processed creates nothing', async () => {
    const pull = openPull(harness, 'hasty', chain('hasty'));
    const opened = harness.sim.control.webhook('pull_request.opened', { number: pull.number });
    harness.sim.control.edit('github.close', { number: pull.number });
    const since = now();

    await deliverPull(harness, pull, 'closed');
    await harness.sim.control.deliver(harness.webhookUrl, opened, harness.webhookSecret);
    const runs = await untilRunsIdle(harness, pull, 1);

    expect(runs.map((run) => run.outcome)).toEqual(['complete']);
    expect(writes(since)).toEqual([]);
    expect(await stateOf(harness, pull)).toMatchObject({ branches: [], entries: [], comments: [] });
  });

  it('that is closed ignores a repeated opened event, and is recreated on reopening', async () => {
    const { pull } = await openAndRun(harness, 'back', chain('back'));
    const opened = harness.sim.control.webhook('pull_request.opened', { number: pull.number });
    await closeAndRun(harness, pull);
    const since = now();

    await harness.sim.control.deliver(harness.webhookUrl, opened, harness.webhookSecret);
    await untilRunsIdle(harness, pull, 3);
    expect(writes(since)).toEqual([]);
    expect(await stateOf(harness, pull)).toMatchObject({ branches: [], entries: [], head: { tombstone: {} } });

    harness.sim.control.edit('github.reopen', { number: pull.number });
    await deliverPull(harness, pull, 'reopened');
    await untilRunsIdle(harness, pull, 4);
    const after = await stateOf(harness, pull);
    expect(after).toMatchObject({
      branches: ['back'],
      variables: ['APP_MODE', 'DATABASE_URL'],
      redirects: ['https://back.acme.example/cb'],
    });
    expect(after.head?.tombstone).toBeUndefined();
    expect(after.comments).toHaveLength(1);
    await expectChain(harness, pull);
  });

  it('is not reverted by a late webhook for an older commit', async () => {
    const { pull } = await openAndRun(harness, 'older', chain('older'));
    const late = harness.sim.control.webhook('pull_request.opened', { number: pull.number });
    const next = await pushAndRun(harness, pull, chain('older').replace('preview', 'newer'), { 'notes.md': 'newer' });
    const before = (await stateOf(harness, next.pull)).comments[0]?.body;
    const since = now();

    await harness.sim.control.deliver(harness.webhookUrl, late, harness.webhookSecret);
    const runs = await untilRunsIdle(harness, pull, 3);

    expect(runs.map((run) => run.outcome)).toEqual(['superseded', 'complete', 'complete']);
    expect(writes(since)).toEqual([]);
    expect((await stateOf(harness, next.pull)).comments.map((comment) => comment.body)).toEqual([before]);
    expect(await expectChain(harness, pull)).toHaveLength(2);
  });
});
