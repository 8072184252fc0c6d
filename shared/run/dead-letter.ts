import type { ControlMessage } from '../../events/control-message.ts';
import type { LineMessage } from '../../events/line-message.ts';
import type { Problem } from '../errors/error.ts';
import { closeClick } from '../intake/close-click.ts';
import { answerCommand } from '../intake/command-step.ts';
import { redeployFailed } from '../redeploys/redeploy-failed.ts';
import { equal } from '../table/condition.ts';
import { isClickId, isCommandId, runKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import { Again } from './again.ts';
import { forgetSecrets } from './forget-secrets.ts';
import type { LineResult, Phase, Run } from './items.ts';
import { queueStep, readOpenWork, tail } from './phase.ts';
import { isRemoval } from './report.ts';
import { logEvent } from './run-log.ts';
import { claimLine, claimStep, readRun, readRunLine, saveLine, saveRun } from './run-store.ts';
import { stopIfFailed } from './stop.ts';
import { longestCrashLoop } from './wait-limits.ts';
import type { JobWorld } from './world.ts';

const died = (what: string): Problem => ({ code: 'INTERRUPTED', message: `${what} crashed repeatedly and reached the retry limit.` });

/** Claims a dead-lettered line job and marks it failed (P1). Retries later if another worker holds the claim. */
export async function deadLine(world: JobWorld, message: LineMessage, problem: Problem = died(`The job of line ${message.line}`)): Promise<void> {
  const run = await readRun(world.table, message.run);
  const line = await readRunLine(world.table, message.run, message.line);
  if (!run || !line || line.round !== message.round || line.phase !== message.phase || run.round !== message.round || run.phase !== message.phase) return;
  // mutation-point: dead-letter.repeat-tail
  if (line.result) return tail(world, run, line);
  const answer = await claimLine(world, line);
  if (answer === 'moved') return;
  if ('live' in answer) throw new Again(`line ${line.spec.id} is claimed by another worker`, (answer.live - world.clock.now()) / 1000 + 1);
  const status = run.phase === 'rolling-back' ? 'rollback_failed' : run.phase === 'planning' ? 'error' : isRemoval(run.kind) ? 'destroy_failed' : 'failed';
  // A crashed redeploy, like a failed one, triggers no rollback (P8).
  const result: LineResult = line.spec.redeploy ? redeployFailed(line.spec, problem.message) : { status, changes: [], outputs: {}, problem };
  world.log.error('line job was dead-lettered', { run: run.id, line: line.spec.id, phase: run.phase, code: problem.code });
  if (!(await saveLine(world, answer.claimed, { result }))) return;
  await stopIfFailed(world, run, line.spec.id, result);
  await tail(world, run, answer.claimed);
}

/**
 * Handles a dead-lettered control message. The run stops, running lines finish, and the run rolls back or finalizes (P1). A crash during
 * rollback skips to finalization. A crash during finalization, or a second one while preparing, ends the run: its lease expires and the
 * scope's next run cleans up.
 */
export async function deadStep(world: JobWorld, message: ControlMessage): Promise<void> {
  // The schedule sends these messages again.
  if (message.format === 4) return world.log.error('clean-up was dead-lettered');
  if (message.format === 3) return world.log.error('search for lost events was dead-lettered');
  // The pending work is still marked in the table, so the sweep retries it.
  if (message.format === 5) return world.log.error('dashboard step was dead-lettered', { repository: message.group });
  // The scan schedule has not advanced, so the same scans are requested again.
  if (message.format === 6) return world.log.error('scans could not be started', { repository: message.group, environment: message.environment });
  // The line also polls its tool job.
  if (message.format === 7) return world.log.error('tool job completion was dead-lettered');
  if (isCommandId(message.run)) return answerCommand(world, message.run, 'died', { problem: died('The command') });
  if (isClickId(message.run)) return deadClick(world, message.run);
  const item = await world.table.get(runKey(message.run));
  if (item?.['kind'] === 'intake') return deadIntake(world, message.run);
  const run = await readRun(world.table, message.run);
  if (!run || run.phase === 'done' || run.phase === 'waiting') return;
  if (run.stopping?.cause === 'died' && run.stopping.attempt === run.step?.attempt) return retryStep(world, run); // Duplicate delivery.
  await stopRun(world, run, died(`The ${run.phase} step`));
}

/** Stops a run whose control step cannot succeed, as {@link handleDeadStep} describes. */
export async function stopRun(world: JobWorld, run: Run, problem: Problem): Promise<void> {
  const claimed = await claimStep(world, run);
  world.log.error('control step was dead-lettered', { run: run.id, phase: run.phase, code: problem.code });
  await logEvent(world, run, 'died', { problem });
  const next = await afterDeath(world, run);
  const attempt = claimed.step?.attempt ?? 0;
  const freed = { step: { attempt, until: 0 }, problem };
  if (next === 'done') {
    await forgetSecrets(world, run);
    await saveRun(world, claimed, { ...freed, phase: 'done', outcome: 'failed', status: 'failed' }, ['since', 'cursor']);
    world.log.info('run ended', { run: run.id, kind: run.kind, status: 'failed', environment: run.environment, scope: run.scope });
    return;
  }
  // No write was in progress in these phases, so the run ends as failed even if it has lost the lease.
  const ending = next === 'settling' && beforeItsLines.has(run.phase) ? { ending: 'failed' as const } : {};
  const since = run.stopping?.since ?? world.clock.now();
  const stopping = { cause: 'died', round: run.round, phase: run.phase, attempt, problem, since } as const;
  await saveRun(world, claimed, { ...freed, ...ending, phase: next, stopping });
  await (next === run.phase ? retryStep(world, { ...run, stopping }) : queueStep(world, run));
}

/** Queues a crashed step again, until its deadline. After that, only a finishing line or the schedule wakes the run. */
async function retryStep(world: JobWorld, run: Run): Promise<void> {
  if (world.clock.now() - (run.stopping?.since ?? Date.parse(run.startedAt)) <= longestCrashLoop) return queueStep(world, run);
  world.log.error('a control step keeps crashing and is left to the schedule', { run: run.id, phase: run.phase });
}

const beforeItsLines: ReadonlySet<Phase> = new Set(['preparing', 'awaiting', 'guarding']);

async function afterDeath(world: JobWorld, run: Run): Promise<Phase> {
  const again = run.stopping?.cause === 'died' && run.stopping.phase === run.phase;
  if (run.phase === 'settling') return 'done';
  if (run.phase === 'preparing') return again ? (run.gated ? 'settling' : 'done') : 'preparing';
  const drained = (await readOpenWork(world, run)).length === 0;
  // mutation-point: dead-letter.next-phase
  return drained && (run.phase === 'rolling-back' || again) ? 'settling' : run.phase;
}

async function deadIntake(world: JobWorld, id: string): Promise<void> {
  world.log.error('inbound event was dead-lettered', { intake: id });
  // Keep the event for GitHub's redelivery, but hide it from the sweep, which would only repeat the crash.
  await write(world, runKey(id), { set: { status: 'died' }, remove: ['since'] }, equal('status', 'recorded'));
}

/** The user is not notified. The approval request stays open, so they can click again. */
async function deadClick(world: JobWorld, id: string): Promise<void> {
  world.log.error('Slack click was dead-lettered', { delivery: id });
  await closeClick(world, id, 'died');
}
