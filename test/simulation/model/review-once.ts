/**
 * A search over `approve_on_pull_request`: every order of a few events and all deliveries, starting from an open merge
 * preview.
 */

import { withdrawDecisionByDigest } from '../../../shared/approvals/decisions/submit-decision.ts';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import type { RunWithRequest } from '../../../shared/model/run/run.ts';
import { openRequestOf } from '../../../shared/store/approvals/find-request.ts';
import { throughAws } from '../../support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../support/harness/harness.ts';
import {
  decideOn,
  enableReviewOnce,
  type ReviewedRepository,
  requestingRun,
  reviewedPull,
} from '../../support/harness/review-once.ts';
import type { Queued } from '../../support/ports/memory-queues.ts';
import { canonical } from './canonical.ts';

interface Stage extends ReviewedRepository {
  readonly harness: Harness;
  readonly preview: RunWithRequest;
}

const plan = (x: string): object[] => [{ id: 'a', things: { x } }];
const approved = 'approved';

const release = ({ harness }: Stage, commit: string): Promise<string> =>
  harness.command({
    ...{ intent: 'follow', commit, start: commit, environment: 'production', scope: 'main', branch: 'main' },
    options: { busy: 'wait' },
    triggeredBy: 'ann',
  });

const isOpen = async ({ harness, preview }: Stage): Promise<boolean> =>
  (await openRequestOf(harness.world(), preview)) !== undefined;

const hasStarted = ({ harness }: Stage): boolean =>
  ['one', 'two'].some((commit) => requestingRun(harness, commit)?.approval.consumed !== undefined);

async function pushAgain(stage: Stage, past: readonly string[], value: string): Promise<boolean> {
  if (!past.includes('merges')) return false;
  stage.harness.clock.advance(1);
  stage.commit('two', plan(value), 'ann');
  return Boolean(await release(stage, 'two'));
}

/** Each happens at most once on a path. It returns false if it is refused or cannot happen yet. */
const events = {
  approves: async (stage) => (await isOpen(stage)) && decideOn(stage.harness, stage.preview, 'ann', 'approve'),
  rejects: async (stage) => (await isOpen(stage)) && decideOn(stage.harness, stage.preview, 'bob', 'reject'),
  withdraws: ({ harness, preview }) =>
    withdrawDecisionByDigest(harness.world(), repository.id, preview.approval.request.digest, throughAws('ann')).then(
      () => true,
      (error: unknown) => (error instanceof LockkeeperError ? false : Promise.reject(error)),
    ),
  async 'force-pushes'(stage, past) {
    if (!past.includes('merges')) stage.reset();
    return !past.includes('merges');
  },
  async merges(stage) {
    stage.merge('ann', plan(approved));
    return Boolean(await release(stage, 'one'));
  },
  'merges something unrelated': (stage, past) => pushAgain(stage, past, approved),
  'merges another value': (stage, past) => pushAgain(stage, past, 'other'),
  async 'waits a day'(stage) {
    if (hasStarted(stage)) return false;
    stage.harness.clock.advance(25 * 3_600_000);
    return true;
  },
} satisfies Record<string, (stage: Stage, past: readonly string[]) => Promise<boolean>>;

export type ReviewEvent = keyof typeof events;

const voiding: readonly string[] = ['rejects', 'withdraws', 'force-pushes', 'waits a day'];

/** Judged only by what the users were told had happened. */
function violation({ harness }: Stage, past: readonly string[], isAtRest: boolean): string | undefined {
  const values = harness.provider.things().map(({ value }) => value);
  const isInTime = past.includes('approves') && past.indexOf('approves') < past.indexOf('merges');
  const stands = isInTime && !past.some((event) => voiding.includes(event));
  if (values.some((value) => value !== approved)) return 'I7: a value that nobody approved was written';
  if (values.length > 0 && !stands) return 'I7: a write without an approval that stands';
  const isDue = stands && isAtRest && !past.includes('merges another value');
  return isDue && values.length === 0 ? 'P7: an approval was lost' : undefined;
}

interface ReviewSearch {
  readonly states: number;
  /** States in which the approved value is live. */
  readonly released: number;
  /** The first violation and the path to it. */
  readonly found?: string;
}

export async function searchReviewOnce(allowed: readonly ReviewEvent[]): Promise<ReviewSearch> {
  const stage = await begin();
  const { harness } = stage;
  const seen = new Set<string>();
  let released = 0;
  async function visit(past: readonly string[], path: readonly string[]): Promise<string | undefined> {
    const state = `${canonical(harness)}${past}`;
    if (seen.has(state)) return undefined;
    seen.add(state);
    released += harness.provider.things().length;
    const due = harness.queues.waiting().filter(({ at }) => at <= harness.clock.now());
    const broken = violation(stage, past, harness.queues.waiting().length === 0);
    if (broken) return `${broken}: ${path.join(', ')}`;
    const back = harness.keep();
    for (const event of allowed.filter((one) => !past.includes(one))) {
      back();
      const found = (await events[event](stage, past)) && (await visit([...past, event], [...path, event]));
      if (found) return found;
    }
    for (const at of due.keys()) {
      back();
      await harness.deliver(harness.queues.takeAt(at) as Queued);
      const found = await visit(past, [...path, `delivery ${at}`]);
      if (found) return found;
    }
    return undefined;
  }
  const found = await visit([], []);
  return { states: seen.size, released, ...(found && { found }) };
}

async function begin(): Promise<Stage> {
  const harness = createHarness();
  harness.secrets.set('READ_TOKEN', 'read-only-token');
  const reviewed = enableReviewOnce(harness);
  harness.pull(reviewedPull, 'head', plan(approved));
  await harness.event('opened', reviewedPull, 'head');
  await harness.quiet();
  return { ...reviewed, harness, preview: requestingRun(harness, 'head') as RunWithRequest };
}
