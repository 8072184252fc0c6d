/** Decides which runs this process executes on a state that many runners share (P15). */

import { controlFormat } from '../../../../../events/control/control-format.ts';
import { codedError, hasCode } from '../../../../../shared/errors/error.ts';
import { type Run, runScope } from '../../../../../shared/model/run/run.ts';
import type { SqliteQueues } from '../../../../../shared/platform/sqlite/queues.ts';
import { ResponseLost } from '../../../../../shared/ports/table.ts';
import { isLive, readIntactLease } from '../../../../../shared/store/lease/lease.ts';
import { queueLines, queueStep } from '../../../../../shared/store/runs/phase.ts';
import { readIntactLinesOfRound, readIntactRun, readRun } from '../../../../../shared/store/runs/run-store.ts';
import { notificationSortKey } from '../../../../../shared/table/outbox-keys.ts';
import { fetchMissing } from '../../../checkout/fetch-missing.ts';
import type { Context } from '../../../model/context.ts';
import { isReadingRun } from '../../../model/read-only.ts';
import type { Runner } from '../../../model/session.ts';
import { hasLineJobs, isPausedOrDone, isSamePlace } from '../../../runs/poll-run.ts';
import type { LocalStore } from '../state/store.ts';
import { attendedUntil, claimRun, isUnclaimed, releaseRunClaim, renewRunClaim, runClaimMs } from './run-claim.ts';

export interface StartedRunner extends Runner {
  /** The state, with queues that drop the messages of runs that this runner has not claimed. */
  readonly store: LocalStore;
  /** Marks a run for whose sake no other is taken up, because the command may not act in its scope and environment. */
  isolate(run: string): void;
  /** Set once this runner must stop working. */
  failure(): unknown;
  /** The ids of the runs that it has claimed. */
  claimed(): string[];
  /** Gives up the claims. Call it after the workers have stopped. */
  close(): Promise<void>;
}

interface OwnRun {
  run: Run;
  renewedAt: number;
}

const tickMs = 1_000;
const renewEveryMs = runClaimMs / 10;

export function startRunner(base: LocalStore, gitFolder: string, { reporter, log, readOnly }: Context): StartedRunner {
  const id = base.ids.fresh();
  const own = new Map<string, OwnRun>();
  const isolated = new Set<string>();
  const refusedAt = new Map<string, number>();
  let failure: unknown;
  const store: LocalStore = { ...base, queues: { ...base.queues, control, lines } };

  /** Queues the jobs that were lost with the run's previous runner. A job that is still claimed waits in the queue. */
  async function serve(run: Run): Promise<boolean> {
    if (own.has(run.id)) return true;
    if (readOnly && !isReadingRun(run)) return false;
    if (performance.now() - (refusedAt.get(run.id) ?? -tickMs) < tickMs / 4) return false;
    if (!(await claimRun(base, run.id, id))) {
      refusedAt.set(run.id, performance.now());
      return false;
    }
    own.set(run.id, { run, renewedAt: base.clock.now() });
    // A new run has its command's commit. Any other may come from another checkout.
    if (run.progress.step && run.phase !== 'done')
      await fetchMissing({ ...run, folder: gitFolder, sha: run.commit }, reporter.note);
    const current = run.progress.step ? ((await readRun(base.table, run.id)) ?? run) : run;
    const begun = hasLineJobs(current) ? await readIntactLinesOfRound(base.table, current) : [];
    const claimed = begun.filter(({ phase, result, until }) => phase === current.phase && !result && until > 0);
    await queueLines(
      base,
      current,
      claimed.map(({ spec }) => spec.id),
    );
    await queueStep(base, run);
    return true;
  }

  async function control(...[message, delay]: Parameters<SqliteQueues['control']>): Promise<void> {
    // A notification has a claim of its own, so any runner may send it.
    if ('key' in message && message.key.sk === notificationSortKey) return base.queues.control(message, delay);
    // mutation-point: runner.own-runs
    const isOwn = 'run' in message ? own.has(message.run) : message.format === controlFormat.toolEnded;
    if (isOwn) return base.queues.control(message, delay);
    if ('run' in message && own.size > 0) await serveSibling(message.run);
  }

  function lines(...[messages, delay]: Parameters<SqliteQueues['lines']>): Promise<void> {
    return base.queues.lines(
      messages.filter(({ run }) => own.has(run)),
      delay,
    );
  }

  /** A run may supersede or start another in its scope and environment, which then has no runner. */
  async function serveSibling(runId: string): Promise<void> {
    const run = await readRun(base.table, runId);
    const isSibling = run && [...own.values()].some((one) => !isolated.has(one.run.id) && isSamePlace(one.run, run));
    if (isSibling && (await isUnclaimed(base, runId))) await serve(run);
  }

  async function renew(one: OwnRun): Promise<void> {
    const now = base.clock.now();
    if (now - one.renewedAt < renewEveryMs) return;
    const isOurs = await renewRunClaim(base, one.run.id, id);
    // mutation-point: runner.claim-lost
    if (isOurs) one.renewedAt = now;
    else {
      own.delete(one.run.id);
      const message = `This runner did not reach the state for ${runClaimMs / 1000} s, and another has taken over run ${one.run.id.slice(0, 12)}.`;
      failure ??= codedError('LOCK_LOST', message);
    }
  }

  /** No message comes from another runner, so a run that waits for something is woken here. */
  async function watch(one: OwnRun): Promise<void> {
    const run = await readRun(base.table, one.run.id);
    const isStill = run?.version === one.run.version;
    if (!run) return;
    one.run = run;
    if (!isStill || run.phase === 'done' || hasLineJobs(run) || (run.progress.step?.until ?? 0) > 0) return;
    const isStopped = run.progress.stopping !== undefined;
    if (isPausedOrDone(run) && !isStopped) return;
    if (isStopped || !(await isBlocked(run))) await queueStep(base, run);
  }

  /** Whether another run holds the lease. If that run's runner is gone, takes it over. */
  async function isBlocked(run: Run): Promise<boolean> {
    const lease = await readIntactLease(base, runScope(run));
    if (!lease || !isLive(lease, base.clock.now()) || lease.holder === run.id) return false;
    const holder =
      own.has(lease.holder) || isolated.has(run.id) ? undefined : await readIntactRun(base.table, lease.holder);
    const isGone = holder && isSamePlace(holder, run) && (await attendedUntil(base, holder)) < base.clock.now();
    if (isGone && (await serve(holder)))
      reporter.note(`Run ${holder.id.slice(0, 12)} holds the lease, and its runner has stopped. Finishing it first.`);
    return true;
  }

  function forEachRun(task: (one: OwnRun) => Promise<void>): Promise<unknown> {
    const failed = (error: unknown): void => {
      if (error instanceof ResponseLost || hasCode(error, 'STORE_UNREACHABLE')) log('cannot reach the state', error);
      else failure ??= error;
    };
    return Promise.all([...own.values()].map((one) => task(one).catch(failed)));
  }

  /** Skips a turn while the last one is still at work. */
  function repeat(task: (one: OwnRun) => Promise<void>): () => Promise<unknown> {
    let turn: Promise<unknown> | undefined;
    const timer = setInterval(() => {
      turn ??= forEachRun(task).finally(() => {
        turn = undefined;
      });
    }, tickMs);
    return async () => {
      clearInterval(timer);
      await turn;
    };
  }

  const stops = [repeat(renew), repeat(watch)];
  return {
    store,
    serve,
    isolate: (run) => void isolated.add(run),
    claimed: () => [...own.keys()],
    failure: () => failure,
    async close() {
      await Promise.all(stops.map((stop) => stop()));
      await forEachRun(async ({ run }) => {
        const [last, lease] = await Promise.all([readRun(base.table, run.id), readIntactLease(base, runScope(run))]);
        const holdsLease = lease?.holder === run.id && !lease.released;
        await releaseRunClaim(base, run.id, id, holdsLease || (last !== undefined && !isPausedOrDone(last)));
      });
      own.clear();
    },
  };
}
