import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { isPausedOrDone } from '../../functions/demo/harness/harness.ts';
import { isAfterMerge, providerWrites, scheduleOf } from '../../functions/demo/harness/queries.ts';
import { advanceUntil } from '../../functions/demo/harness/until.ts';
import { latestChecks } from '../../infra/simulator/github/checks.ts';
import type { CheckRun } from '../../infra/simulator/github/state.ts';
import type { WebhookInput, WebhookKind } from '../../infra/simulator/github/webhook.ts';
import { submitDecision } from '../../shared/approvals/decisions/submit-decision.ts';
import type { Run } from '../../shared/model/run/run.ts';
import type { RequestedApproval } from '../../shared/model/run/run-approval.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { ulids } from '../../shared/platform/ids.ts';
import { chain, openAndRun, openPull, planOf, queuesOf, stateOf, untilRunsIdle } from './harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';
import { expectCleanState } from './harness/invariants.ts';

/** Runs started by pushes, "Re-run" and comments. */
let harness: EmulatorHarness;
beforeAll(async () => {
  harness = await openEmulatorHarness();
  harness.sim.control.edit('github.role', { login: 'robin', role: 'maintain' });
});
afterEach(() => expectCleanState(harness));
afterAll(() => harness?.stop());

const now = () => harness.sim.requests().at(-1)?.at ?? 0;
const live = (mode: string) =>
  planOf(`  - { id: live, adapter: vercel, op: env, target: production, values: { LIVE_MODE: ${mode} } }\n`);
const sendWebhook = <Kind extends WebhookKind>(kind: Kind, input: WebhookInput[Kind]) =>
  harness.sim.control.deliver(harness.webhookUrl, harness.sim.control.webhook(kind, input), harness.webhookSecret);
const github = () => harness.sim.state().github.repositories[0];
const checksOf = (sha: string): CheckRun[] =>
  latestChecks(github()?.checks).filter((check) => check.sha === sha && !isAfterMerge(check));
const commentsOn = (number: number): string[] =>
  (github()?.comments ?? []).filter((comment) => comment.issue === number).map(({ body }) => body);
const awaitsApproval = (run: Run) => run.phase === 'awaiting';

/** A pull request with this plan, merged: its number and the commit it was merged as. */
function merged(branch: string, plan: string | null): { number: number; sha: string; before: string | undefined } {
  harness.sim.control.edit('github.push', { branch, files: { 'release.plan.yaml': plan, 'notes.md': branch } });
  const { number } = harness.sim.control.edit('github.open', { branch });
  return { number, ...harness.sim.control.edit('github.merge', { number }) };
}

async function decide(run: Run, verdict: 'approve' | 'reject'): Promise<Run> {
  const timing = { leaseTtl: 900_000, skew: 0, functionTimeout: 100_000, storeTimeout: 5_000, httpTimeout: 30_000 };
  const quiet = { info: () => undefined, warn: () => undefined, error: () => undefined };
  const ports = {
    table: harness.table,
    queues: queuesOf(harness),
    clock: systemClock,
    ids: ulids(),
    log: quiet,
    timing,
  };
  await submitDecision(ports, run, run.approval.request as RequestedApproval, {
    verdict,
    person: { name: 'robin', through: 'github' },
  });
  return harness.runOf(run.commit, isPausedOrDone);
}

describe('a merge to the default branch', () => {
  it('requests approval on the commit and the pull request, then applies the approved plan (I7)', async () => {
    const since = now();
    const { number, sha, before = '' } = merged('first', live('first'));
    expect((await sendWebhook('push', { before })).status).toBe(202);

    const asked = await harness.runOf(sha, awaitsApproval);
    expect(asked).toMatchObject({ environment: 'production', scope: 'main', request: { triggeredBy: 'kim' } });
    expect(providerWrites(harness, since)).toEqual([]);
    await advanceUntil(harness.emulator, 'the approval request on the commit', () =>
      checksOf(sha).find(({ conclusion }) => conclusion !== null),
    );
    expect(commentsOn(number)).toEqual([expect.stringContaining('Waiting for approval')]);
    expect(checksOf(sha)).toMatchObject([
      { name: 'lockkeeper / production', conclusion: 'action_required', externalId: asked.id },
    ]);

    expect((await decide(asked, 'approve')).outcome).toBe('complete');
    const written = providerWrites(harness, since).length;
    expect(written).toBeGreaterThan(0);
    expect(commentsOn(number)).toEqual([expect.stringContaining('Applied: 1 created')]);
    expect(checksOf(sha)).toMatchObject([{ conclusion: 'success' }]);

    // A redelivery and a late close event must not change production.
    expect((await harness.sim.control.redeliver())?.status).toBe(202);
    await sendWebhook('pull_request.closed', { number });
    await harness.emulator.idle({ ignoreDelayed: true });
    expect(providerWrites(harness, since)).toHaveLength(written);
    expect(checksOf(sha)).toHaveLength(1);
  });

  it('lists the still-managed resources if it deletes the plan file', async () => {
    const since = now();
    const { sha, before = '' } = merged('planless', null);
    await sendWebhook('push', { before });
    const [check] = await advanceUntil(harness.emulator, 'a check', () =>
      checksOf(sha).length > 0 ? checksOf(sha) : undefined,
    );
    expect(check).toMatchObject({ conclusion: 'neutral', title: 'No plan file; 1 resource still managed' });
    expect(providerWrites(harness, since)).toEqual([]);
  });

  it('gets a new approval request from "Re-run" after a rejection', async () => {
    const { sha, before = '' } = merged('again', live('again'));
    await sendWebhook('push', { before });
    const first = await decide(await harness.runOf(sha, awaitsApproval), 'reject');
    expect(first.outcome).toBe('rejected');
    const [check] = checksOf(sha);
    expect(check).toMatchObject({ conclusion: 'failure' });

    expect((await sendWebhook('check_run.rerequested', { id: check?.id ?? 0, sender: 'lou' })).status).toBe(202);
    const second = await harness.runOf(sha, (run) => run.id !== first.id && awaitsApproval(run));
    expect(second).toMatchObject({ request: { retryOf: first.id, triggeredBy: 'lou' } });
    expect((await decide(second, 'approve')).outcome).toBe('complete');
    expect(checksOf(sha)).toMatchObject([{ conclusion: 'success', externalId: second.id }]);
  });
});

describe('a failed run of a pull request', () => {
  it('is retried only by "Re-run all checks" or a comment from a user with write access', async () => {
    harness.sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', fail: { status: 422 }, times: 20 });
    const { pull, run } = await openAndRun(harness, 'flaky', chain('flaky'));
    expect(run.outcome).toBe('failed');
    expect((await sendWebhook('check_suite.rerequested', { sha: pull.sha })).status).toBe(202);
    expect((await untilRunsIdle(harness, pull, 2)).map(({ outcome }) => outcome)).toEqual(['failed', 'failed']);
    harness.sim.control.clear();

    expect(
      (
        await sendWebhook('issue_comment.created', {
          number: pull.number,
          body: '/lockkeeper retry',
          sender: 'stranger',
        })
      ).status,
    ).toBe(202);
    expect(
      (
        await sendWebhook('issue_comment.created', {
          number: pull.number,
          body: 'try /lockkeeper retry',
          sender: 'robin',
        })
      ).status,
    ).toBe(204);
    await harness.emulator.idle({ ignoreDelayed: true });
    expect((await stateOf(harness, pull)).runs).toHaveLength(2);

    expect(
      (
        await sendWebhook('issue_comment.created', {
          number: pull.number,
          body: '/lockkeeper retry\r\n',
          sender: 'robin',
        })
      ).status,
    ).toBe(202);
    const [newest] = await untilRunsIdle(harness, pull, 3);
    expect(newest).toMatchObject({ outcome: 'complete', request: { triggeredBy: 'robin' } });
    expect(await stateOf(harness, pull)).toMatchObject({ branches: ['flaky'], checks: [{ conclusion: 'success' }] });
  });
});

describe('a missed webhook', () => {
  const fire = () => harness.emulator.fire(scheduleOf(harness));

  it('is redelivered at the schedule’s request if its delivery failed', async () => {
    const pull = openPull(harness, 'undelivered', chain('undelivered'));
    const guid = harness.sim.control.lose(
      harness.webhookUrl,
      harness.sim.control.webhook('pull_request.opened', { number: pull.number }),
      harness.webhookSecret,
    );
    fire();
    await harness.emulator.idle({ ignoreDelayed: true });
    expect(await harness.sim.control.tellAgain()).toEqual([]); // it may still be on its way

    harness.sim.control.edit('github.age', { delivery: guid, minutes: 20 });
    fire();
    await advanceUntil(harness.emulator, 'GitHub is asked', () => harness.sim.state().github.askedAgain?.at(0));
    expect(await harness.sim.control.tellAgain()).toMatchObject([{ id: guid, status: 202 }]);
    expect((await harness.runOf(pull.sha)).outcome).toBe('complete');

    fire();
    await harness.emulator.idle({ ignoreDelayed: true });
    expect(await harness.sim.control.tellAgain()).toEqual([]);
  });

  it('is detected from an open pull request whose head has no run', async () => {
    const pull = openPull(harness, 'missed', chain('missed'));
    fire();
    await harness.emulator.idle({ ignoreDelayed: true });
    expect((await stateOf(harness, pull)).runs).toEqual([]);

    harness.sim.control.edit('github.age', { pull: pull.number, minutes: 20 });
    fire();
    expect((await harness.runOf(pull.sha)).outcome).toBe('complete');
    fire();
    await harness.emulator.idle({ ignoreDelayed: true });
    expect(await stateOf(harness, pull)).toMatchObject({ branches: ['missed'], runs: [{ outcome: 'complete' }] });
  });

  it('does not block the sweep or cause dead letters while GitHub is down', async () => {
    harness.sim.control.rule({ provider: 'github', on: 'GET /**', fail: { status: 503 }, times: 100 });
    fire();
    await advanceUntil(harness.emulator, 'the poll to give up', () =>
      harness.logs.lines.find((line) => line.includes('could not check')),
    );
    await harness.emulator.idle({ ignoreDelayed: true });
    expect(harness.logs.lines.some((line) => line.includes('"swept"'))).toBe(true);
  });
});
