import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { throughAws } from '../../test/support/harness/approvals.ts';
import { commandLine, withCommand } from '../../test/support/harness/commands.ts';
import {
  commitOf,
  createHarness,
  type Harness,
  type HarnessOptions,
  repository,
} from '../../test/support/harness/harness.ts';
import {
  decideOn,
  enableReviewOnce,
  type ReviewedRepository,
  requestingRun,
  reviewedPull,
} from '../../test/support/harness/review-once.ts';
import { exampleRegistry } from '../../test/support/ports/example-op.ts';
import type { Decision } from '../model/approval/decision.ts';
import type { Run, RunWithRequest } from '../model/run/run.ts';
import type { CodeHost } from '../ports/code-host.ts';
import { readDecisions, recordDecision } from '../store/approvals/decision.ts';
import { listOpenReviews } from '../store/approvals/find-request.ts';
import { listHolds } from '../store/holds/holds.ts';
import { isoNow, isoTime } from '../time/timestamps.ts';
import { withdrawDecisionByDigest, withdrawFrom } from './decisions/submit-decision.ts';
import { holdLateRejection } from './holds/unread-rejection.ts';

const lines = [{ id: 'a', things: { x: '1' } }];
const hour = 3_600_000;

interface Review extends ReviewedRepository {
  readonly harness: Harness;
  readonly preview: RunWithRequest;
  decide(login: string, verdict?: Decision['verdict'], run?: RunWithRequest): Promise<boolean>;
  /** Sends the push event of the tip, and returns its run once everything is delivered. */
  release(commit: string): Promise<Run>;
}

async function previewed(changes: readonly object[] = lines, production = {}, parts?: HarnessOptions): Promise<Review> {
  const harness = createHarness('installation', parts);
  harness.secrets.set('READ_TOKEN', 'read-only-token');
  const reviewed = enableReviewOnce(harness, production);
  harness.pull(reviewedPull, 'head', changes);
  await harness.event('opened', reviewedPull, 'head');
  await harness.quiet();
  const preview = requestingRun(harness, 'head') as RunWithRequest;
  return {
    ...reviewed,
    harness,
    preview,
    async decide(login, verdict = 'approve', run = preview) {
      const isRecorded = await decideOn(harness, run, login, verdict);
      await harness.quiet();
      return isRecorded;
    },
    async release(commit) {
      harness.clock.advance(1000);
      const id = await harness.push(commit);
      await harness.quiet();
      return harness.run(id);
    },
  };
}

/** ann has approved and merged. */
async function merged(...given: Parameters<typeof previewed>): Promise<Review> {
  const review = await previewed(...given);
  await review.decide('ann');
  review.merge('ann', given[0] ?? lines);
  return review;
}

test('an approval does not carry over to another value [SEC-361]', async () => {
  const review = await merged();
  review.commit('one', [{ id: 'a', things: { x: '2' } }]);
  expect((await review.release('one')).phase).toBe('awaiting');
  expect(review.harness.provider.writes).toEqual([]);
});

test('an approval does not carry over to another secret, even with the same value [SEC-368]', async () => {
  const using = (name: string) => [{ id: 'a', things: { x: { secret: `env://${name}` } } }];
  const review = await previewed(lines, { required: 2 });
  for (const name of ['ONE', 'TWO']) review.harness.secrets.set(name, 'the-same-value');
  review.commit('one', using('ONE'));
  await review.decide('ann', 'approve', (await review.release('one')) as RunWithRequest);
  review.commit('two', using('TWO'));
  const second = (await review.release('two')) as RunWithRequest;
  await review.decide('bob', 'approve', second);
  expect((await review.harness.run(second.id)).approval.partial?.by).toEqual(['bob']);
});

test('code is not released on the approval of other files [SEC-362]', async () => {
  const promoting: typeof exampleRegistry = {
    ...exampleRegistry,
    find(adapter, name) {
      const op = exampleRegistry.find(adapter, name);
      return op && { ...op, promotes: 'production' };
    },
  };
  const review = await merged(lines, {}, { registry: promoting });
  const { id, phase } = await review.release('one');
  expect(phase).toBe('awaiting');
  expect((await review.harness.report(id)).approvalRequest?.difference?.reasons).toEqual([
    'Line a runs code, and the commit has other files than the approved one.',
  ]);
});

test('a preview that leaves a line unplanned has no request [SEC-366]', async () => {
  const secret = commandLine('migrate', { env: { URL: { secret: 'env://URL' } } });
  const { harness, preview } = await previewed([...lines, secret], { commands: {} }, { registry: withCommand });
  expect(preview).toBeUndefined();
  expect([...harness.code.checks.values()].at(-1)).toMatchObject({
    actions: [],
    summary: expect.stringContaining('Line migrate is planned only after the merge'),
  });
});

test('a force push back to the approved commit withdraws the approval without any event [SEC-363]', async () => {
  const review = await previewed();
  await review.decide('ann');
  review.reset();
  review.merge('bob', lines);
  expect((await review.release('one')).phase).toBe('awaiting');
});

test('merging keeps an approval given beforehand, but the author’s never counts [SEC-364]', async () => {
  const review = await merged();
  const released = await review.release('one');
  expect((await review.harness.report(released.id)).decisions).toMatchObject([
    { person: 'ann', from: { run: review.preview.id, pullRequest: reviewedPull } },
  ]);

  const own = await previewed();
  await own.decide('mona');
  own.merge('bob', lines);
  // As after a squash that names another author, and a push event by the merger.
  own.commit('one', lines, 'bob');
  const id = await own.harness.command({
    ...{ intent: 'follow', commit: 'one', environment: 'production', scope: 'main', branch: 'main' },
    triggeredBy: 'bob',
  });
  await own.harness.quiet();
  expect((await own.harness.run(id)).phase).toBe('awaiting');
});

test('the merger cannot approve the preview afterwards, even before the release has planned [MUT-361]', async () => {
  const review = await previewed();
  review.merge('ann', lines);
  expect(await review.decide('ann')).toBe(false);
  expect((await review.release('one')).phase).toBe('awaiting');
});

test('a rejection that races with the merge stops a release that waits [SEC-367]', async () => {
  const review = await merged(lines, { required: 2 });
  const waiting = (await review.release('one')) as RunWithRequest;
  const late = { verdict: 'reject', person: throughAws('bob'), at: '2026-01-01T00:00:00.000Z' } as const;
  await recordDecision(review.harness.world(), { ...review.preview.approval.request, run: review.preview.id }, late);
  await review.harness.sweep();
  expect((await review.harness.run(waiting.id)).outcome).toBe('rejected');
});

test('withdrawing on the pull request after the merge withdraws the copy [MUT-362]', async () => {
  const review = await merged(lines, { required: 2 });
  const waiting = await review.release('one');
  const { digest } = review.preview.approval.request;
  await withdrawDecisionByDigest(review.harness.world(), repository.id, digest, throughAws('ann'));
  await review.harness.quiet();
  expect((await review.harness.run(waiting.id)).approval.partial?.by).toEqual([]);
});

test('an approval that was withdrawn from the release is not taken from the pull request again [MUT-363]', async () => {
  const review = await merged(lines, { required: 2 });
  const { digest } = ((await review.release('one')) as RunWithRequest).approval.request;
  await withdrawDecisionByDigest(review.harness.world(), repository.id, digest, throughAws('ann'));
  review.commit('two', [{ id: 'a', things: { x: 'other' } }]);
  await review.release('two');
  review.commit('three', lines);
  expect((await review.release('three')).approval.partial?.by ?? []).toEqual([]);
});

test('a request expires with the approval that it took over [SEC-365]', async () => {
  const review = await merged(lines, { required: 2 });
  const { expiresAt } = review.preview.approval.request;
  for (const commit of ['one', 'two']) {
    review.harness.clock.advance(10 * hour);
    if (commit === 'two') review.commit(commit, lines);
    expect((await review.release(commit)).approval).toMatchObject({ request: { expiresAt }, partial: { by: ['ann'] } });
  }
});

test('an expired approval leaves the release a request of its own [MUT-364]', async () => {
  const review = await merged();
  review.harness.clock.advance(25 * hour);
  expect((await review.release('one')).phase).toBe('awaiting');
});

test('a plan that lacked an approval hides nothing from the next approvers [MUT-365]', async () => {
  const review = await merged(lines, { required: 2 });
  review.commit('one', [...lines, { id: 'b', things: { y: '1' } }]);
  const { id } = await review.release('one');
  expect((await review.harness.report(id)).approvalRequest?.difference).toBeUndefined();
});

test('an approval by the author of an unreleased change hides nothing either', async () => {
  const review = await previewed();
  await review.decide('ann');
  review.merge('bob', lines);
  review.harness.code.merged.clear();
  review.commit('one', lines, 'ann');
  await review.release('one');
  review.commit('two', [...lines, { id: 'b', things: { y: '1' } }]);
  review.harness.code.merged.set(commitOf('two'), reviewedPull);
  const { id, phase } = await review.release('two');
  expect(phase).toBe('awaiting');
  expect((await review.harness.report(id)).approvalRequest?.difference).toBeUndefined();
});

test.each([
  ['later', 1000, 'rejected'],
  ['earlier', -1000, undefined],
])(
  'a user’s %s rejection of the pull request is weighed against their approval of the release',
  async (_, ms, outcome) => {
    const review = await previewed(lines, { required: 2 });
    const { harness, preview } = review;
    review.merge('mona', lines);
    const waiting = (await review.release('one')) as RunWithRequest;
    const at = isoTime(harness.clock.now() + ms);
    await review.decide('bob', 'approve', waiting);
    const rejection = { verdict: 'reject', person: throughAws('bob'), at } as const;
    await recordDecision(harness.world(), { ...preview.approval.request, run: preview.id }, rejection);
    await harness.sweep();
    expect((await harness.run(waiting.id)).outcome).toBe(outcome);
  },
);

test('an approval on the pull request cannot be withdrawn once the release has used it', async () => {
  const { harness, preview, release } = await merged();
  await release('one');
  const request = { ...preview.approval.request, run: preview };
  await expect(withdrawFrom(harness.world(), request, throughAws('ann'), isoNow(harness.clock))).rejects.toMatchObject({
    code: 'TOO_LATE',
    message: expect.stringContaining('its release has used it'),
  });
});

test('a rejection that is read after the release has passed the approval check holds nothing', async () => {
  const { harness, preview, release } = await merged();
  const rejection = { verdict: 'reject', person: throughAws('bob'), at: isoNow(harness.clock) } as const;
  const released = await release('one');
  for (const { id } of [preview, released])
    expect(await holdLateRejection(harness.world(), await harness.run(id), rejection)).toBe(false);
  expect(await listHolds(harness.memory.table, repository.id, 'production')).toEqual([]);
});

test('a preview is listed as open until it expires or a release takes it over', async () => {
  const { harness, preview, release } = await merged(lines, { required: 2 });
  const openAt = async (now: number) =>
    (await listOpenReviews(harness.world(), repository.id, now)).map(({ run }) => run.id);
  expect(await openAt(harness.clock.now())).toEqual([preview.id]);
  expect(await openAt(preview.approval.request.expiresAt)).toEqual([]);
  await release('one');
  expect(await openAt(harness.clock.now())).toEqual([]);
});

test('an approval of a preview is ignored if a rule has denied the plan since', async () => {
  const { harness, preview, decide } = await previewed();
  enableReviewOnce(harness, parse('rules: [{ name: frozen, match: { line: a }, then: deny }]'));
  await decide('ann');
  expect(await readDecisions(harness.memory.table, { ...preview.approval.request, run: preview.id })).toMatchObject([
    { ignored: expect.stringContaining('frozen') },
  ]);
});

test('the check shows both of two approvals whose steps overlap', async () => {
  const { harness, decide } = await previewed(lines, { required: 2 });
  const channels = harness.code.host.channels as NonNullable<CodeHost['channels']>;
  const { upsertCheck } = channels;
  channels.upsertCheck = async (...given) => {
    channels.upsertCheck = upsertCheck;
    await decide('bob');
    return upsertCheck(...given);
  };
  await decide('ann');
  expect([...harness.code.checks.values()].at(-1)?.summary).toMatch(/ann.*bob/);
});

test('of two pull requests with the same head, the older one gets the request', async () => {
  const harness = createHarness();
  harness.secrets.set('READ_TOKEN', 'read-only-token');
  enableReviewOnce(harness);
  for (const number of [9, reviewedPull]) harness.pull(number, 'head', lines);
  await harness.event('opened', 9, 'head');
  await harness.quiet();
  expect(requestingRun(harness, 'head')?.approval.review?.pullRequest).toBe(reviewedPull);
});
