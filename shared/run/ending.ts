import { closeQuestion } from '../approvals/question.ts';
import { lookAfterEnd } from '../dashboard/look-after-end.ts';
import { markDashboard } from '../dashboard/mark.ts';
import { noteEnd, noteOpen } from '../dashboard/note-run.ts';
import { problemOf } from '../errors/error.ts';
import { announceStops } from '../guard/stale.ts';
import { addOpenRun, readHead } from '../ledger/head.ts';
import { wakeTickers } from '../ticks/look-after.ts';
import { untilNextRound } from './backoff.ts';
import { deployWaitsOf, firstPollAfter, longestDeployWait } from './deploy-wait.ts';
import { forgetSecrets } from './forget-secrets.ts';
import type { Run, RunLine } from './items.ts';
import { releaseAndWake } from './release.ts';
import type { RunReport } from './report.ts';
import { resumeRun } from './resume.ts';
import { logEvent } from './run-log.ts';
import { runScope } from './run-scope.ts';
import { freedStep, readRunLines, saveOrAgain } from './run-store.ts';
import { dismissMachine, tellMachine } from './tell-machine.ts';
import type { ControlWorld } from './world.ts';

/** Ends a run: deletes its secrets, saves the final status, releases the state machine and then the lease (P3). */
export async function close(world: ControlWorld, run: Run, report: RunReport, key: string, lines: readonly RunLine[] = []): Promise<void> {
  await forgetSecrets(world, run);
  const retryAt = retryOf(world, run, report);
  const due = retryAt === undefined ? {} : { since: new Date(retryAt).toISOString(), resumeAt: retryAt };
  // After a break-glass approval GitHub may still be down, so the sweep publishes the result again later.
  const untold = run.honoured?.head === undefined ? {} : { untold: true as const, status: 'untold', since: new Date(world.clock.now()).toISOString() };
  const problem = report.problem ? { problem: report.problem } : {};
  const change = {
    ...ended(run, report, key),
    phase: 'done' as const,
    status: report.status,
    kind: report.kind,
    ...watchOf(world, run, report, lines),
    ...untold,
    ...due,
    ...problem,
  };
  await noteEnd(world, run, report);
  // If this save loses, another step ends the run and releases the lease.
  await saveOrAgain(world, run, change, 'since' in change ? ['cursor'] : ['since', 'cursor']);
  await logEvent(world, run, 'settled', { detail: report.status });
  world.log.info('run ended', { run: run.id, kind: report.kind, status: report.status, environment: run.environment, scope: run.scope });
  if (report.stops !== undefined) await announceStops(world, run);
  await announce(world, report);
  // A consumed request was already closed by the approval check.
  const asks = run.question && run.honoured?.q !== run.question.q;
  // mutation-point: request.close-on-finalize
  if (run.question && asks) await closeQuestion(world, { ...run.question, run: run.id });
  await (asks ? dismissMachine : tellMachine)(world, { ...run, phase: 'done' });
  await releaseAndWake(world, run);
  await wakeTickers(world, run);
  if (run.kind === 'drift' && run.board) await markDashboard(world, run.repository);
  await lookAfterEnd(world, run, report);
}

/** Pauses a run until an external event. Releases the lease and rechecks the head's event notes, since the event may already have arrived (P5). */
export async function wait(world: ControlWorld, run: Run, report: RunReport, key: string): Promise<void> {
  await forgetSecrets(world, run, 'wait');
  await addOpenRun(world, runScope(run), run.id);
  const lines = await readRunLines(world.table, run.id);
  const resumeAt = lines.flatMap((line) => line.result?.resumeAt ?? []).sort((a, b) => a - b)[0];
  const deployWaits = deployWaitsOf(run, lines, world.clock.now());
  const polls = Object.keys(deployWaits).length > 0;
  // `since` puts the run into the sweep's index, where it stays until it is resumed.
  const wakeAt = polls ? world.clock.now() + firstPollAfter : resumeAt;
  const timed = {
    ...(resumeAt !== undefined && { resumeAt }),
    ...(wakeAt !== undefined && { since: new Date(wakeAt).toISOString() }),
    ...(polls && { deployWaits }),
  };
  const unset = (['since', 'resumeAt', 'deployWaits'] as const).filter((name) => !(name in timed));
  await noteOpen(world, run, 'waiting');
  const change = { ...ended(run, report, key), phase: 'waiting' as const, status: 'waiting', ...timed };
  const waiting = await saveOrAgain(world, run, change, unset);
  await logEvent(world, run, 'settled', { detail: report.status });
  await afterWait(world, waiting);
}

/** Repeated on every step of a waiting run, so a crash cannot lose the event. */
export async function afterWait(world: ControlWorld, waiting: Run): Promise<void> {
  // Read before releasing the lease, because the next holder consumes the notes.
  const head = await readHead(world.table, runScope(waiting));
  await releaseAndWake(world, waiting);
  // mutation-point: deployment.check-notes
  if (head && head.notes.length > 0 && head.openRuns.includes(waiting.id)) await resumeRun(world, waiting);
}

const ended = (run: Run, report: RunReport, key: string) => ({ outcome: report.status, report: key, step: freedStep(run) });

/** The event is informational, so bus errors are only logged. */
async function announce(world: ControlWorld, { run, kind, status, repository, environment, scope, commit }: RunReport): Promise<void> {
  try {
    await world.bus.announce('run.settled', { run, kind, status, repository, environment, scope, commit });
  } catch (error) {
    world.log.warn('could not publish the run.settled event', { run, code: problemOf(error).code });
  }
}

/**
 * When the sweep should retry a failed pull request destroy, or a run that crashed before learning whether it is one (P4). Clean-up runs are
 * not retried; the next night starts a new one.
 */
function retryOf(world: ControlWorld, run: Run, report: RunReport): number | undefined {
  const unasked = run.stopping?.cause === 'died' && run.kind === undefined && run.intent === 'follow';
  const removes = report.kind === 'destroy' && run.pullRequest !== undefined;
  if (report.status !== 'failed' || run.options.cleanUp || !(removes || unasked)) return undefined;
  return world.clock.now() + untilNextRound(run.round);
}

/** Keeps a complete apply in the sweep's index until a build has picked up its values. */
function watchOf(world: ControlWorld, run: Run, report: RunReport, lines: readonly RunLine[]): { status?: string; since?: string; watchUntil?: number } {
  const retriable = report.kind === 'apply' && report.status === 'complete' && !run.options.ticked && run.honoured?.head === undefined;
  if (!retriable || world.stack === 'embedded' || !lines.some(({ result }) => result?.buildPending)) return {};
  const now = world.clock.now();
  return { status: 'deploying', since: new Date(now + firstPollAfter).toISOString(), watchUntil: now + longestDeployWait };
}
