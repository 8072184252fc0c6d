import { controlFormat } from '../../events/control/control-format.ts';
import type { ControlMessage } from '../../events/control/control-message.ts';
import type { LineMessage } from '../../events/line-message.ts';
import { readerAt } from '../advice/reader.ts';
import { spellProblem } from '../advice/sentences.ts';
import { advised } from '../errors/advice.ts';
import { type Problem, RetryLater } from '../errors/error.ts';
import { storeCommandResult } from '../intake/cli/command-result.ts';
import { giveUpConsoleRequest } from '../intake/console/console-answer.ts';
import { closeClick } from '../intake/slack/close-click.ts';
import { isJobOpen } from '../model/iac/tool-record.ts';
import { openJobOf } from '../model/ledger/codec.ts';
import { isIdle, isPlanning, isRollingBack, type Phase, phaseTraits } from '../model/phase/phase.ts';
import { usesToolJob } from '../model/run/lines/line-spec.ts';
import type { RunLine } from '../model/run/lines/run-line.ts';
import { isCancelled, type Run, runScope } from '../model/run/run.ts';
import { changedRun } from '../model/run/run-change.ts';
import { equal } from '../ports/table.ts';
import type { BasePorts, Ports } from '../runtime/ports.ts';
import { longestCrashLoop } from '../runtime/wait-limits.ts';
import { deleteRunSecrets } from '../store/runs/delete-secrets.ts';
import { completeLine, isReplacedPoll, queueLines, queueStep, readOpenWork } from '../store/runs/phase.ts';
import { logEvent } from '../store/runs/run-log.ts';
import {
  claimLine,
  claimStep,
  freedStep,
  readIntactLine,
  readIntactLinesOfRound,
  readIntactRun,
  saveLine,
  saveRun,
} from '../store/runs/run-store.ts';
import { markUnpublished } from '../store/runs/unpublished.ts';
import { isClickId, isCommandId, isConsoleRequestId, ledgerKey, runKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import { failedResult, stopIfFailed } from './failed-line.ts';

const retriesExhausted = (what: string): Problem => ({
  code: 'INTERRUPTED',
  message: `${what} crashed repeatedly and reached the retry limit.`,
});

const commandGivenUp: Problem = {
  code: 'INTERRUPTED',
  message:
    'The installation gave up on the command after repeated failures, such as a GitHub outage. It may have had no effect.',
  ...advised({ verb: 'status', to: 'see whether it took effect', note: 'If not, repeat the command.' }),
};

/** How long a line rests before it is tried again beside a tool job that may be running, in seconds. */
const retrySeconds = 10;

/**
 * Claims a dead-lettered line job and marks it failed (P1). Retries later if another worker holds the claim. A line whose
 * tool job may be running is queued again instead, because failing it would interrupt the tool (P9).
 * @param cause why the line cannot go on, whatever its tool job does.
 */
export async function handleDeadLine(ports: BasePorts, message: LineMessage, cause?: Problem): Promise<void> {
  const problem = cause ?? retriesExhausted(`The job of line ${message.line}`);
  const run = await readIntactRun(ports.table, message.run);
  const line = await readIntactLine(ports.table, message.run, message.line);
  if (
    !run ||
    !line ||
    line.round !== message.round ||
    line.phase !== message.phase ||
    run.round !== message.round ||
    run.phase !== message.phase
  )
    return;
  // mutation-point: dead-letter.repeat-tail
  if (line.result) return completeLine(ports, run, line);
  if (isReplacedPoll(line, message)) return;
  if (!cause && (await waitsForTool(ports, run, line))) {
    ports.log.warn('line job was dead-lettered and queued again', { run: run.id, line: line.spec.id });
    return queueLines(ports, run, [line.spec.id], retrySeconds);
  }
  const answer = await claimLine(ports, line);
  if (answer === 'moved') return;
  if ('live' in answer)
    throw new RetryLater(
      `line ${line.spec.id} is claimed by another worker`,
      (answer.live - ports.clock.now()) / 1000 + 1,
    );
  const result = failedResult(run, line, problem);
  ports.log.error('line job was dead-lettered', {
    run: run.id,
    line: line.spec.id,
    phase: run.phase,
    code: problem.code,
  });
  if (!(await saveLine(ports, answer.claimed, { result }))) return;
  await stopIfFailed(ports, run, line.spec.id, result);
  await completeLine(ports, run, answer.claimed);
}

/** Whether the line has started a tool job that is within its deadline. A cancelled run does not wait for it. */
async function waitsForTool({ table, clock }: BasePorts, run: Run, line: RunLine): Promise<boolean> {
  if (!usesToolJob(line.spec) || isCancelled(run)) return false;
  const record = isPlanning(line) ? line.tool : openJobOf(await table.get(ledgerKey(runScope(run), line.spec.id)));
  if (!isJobOpen(record) || record.job === undefined) return false;
  const isOwn = record.run === run.id && record.round === line.round && record.phase === line.phase;
  return isOwn && clock.now() <= record.deadline;
}

/**
 * Handles a dead-lettered control message. The run stops, running lines finish, and the run rolls back or finalizes (P1). A crash during
 * rollback skips to finalization. A crash during finalization, or a second one while preparing, ends the run: its lease expires and the
 * scope's next run cleans up. A run that only waits for a tool job is not stopped.
 */
export async function handleDeadStep(ports: BasePorts, message: ControlMessage): Promise<void> {
  // The schedule sends these messages again.
  if (message.format === controlFormat.cleanUp) return ports.log.error('clean-up was dead-lettered');
  if (message.format === controlFormat.missedEvents) return ports.log.error('search for lost events was dead-lettered');
  // The pending work is still marked in the table, so the sweep retries it.
  if (message.format === controlFormat.dashboard)
    return ports.log.error('dashboard step was dead-lettered', { repository: message.group });
  if (message.format === controlFormat.publish)
    return ports.log.error('publication was dead-lettered', { repository: message.group });
  // The scan schedule has not advanced, so the same scans are requested again.
  if (message.format === controlFormat.scan)
    return ports.log.error('scans could not be started', {
      repository: message.group,
      environment: message.environment,
    });
  // The line also polls its tool job.
  if (message.format === controlFormat.toolEnded) return ports.log.error('tool job completion was dead-lettered');
  if (isCommandId(message.run))
    return storeCommandResult(ports, message.run, 'died', {
      problem: spellProblem(commandGivenUp, readerAt(ports, 'terminal')),
    });
  if (isClickId(message.run)) return handleDeadClick(ports, message.run);
  if (isConsoleRequestId(message.run)) return giveUpConsoleRequest(ports, message.run);
  const item = await ports.table.get(runKey(message.run));
  if (item?.['kind'] === 'intake') return handleDeadEvent(ports, message.run);
  const run = await readIntactRun(ports.table, message.run);
  if (!run || isIdle(run)) return;
  if (run.progress.stopping?.cause === 'died' && run.progress.stopping.attempt === run.progress.step?.attempt)
    return retryStep(ports, run); // Duplicate delivery.
  // The last line to finish wakes the run.
  if (await hasLineWithTool(ports, run))
    return ports.log.warn('control step was dead-lettered while a tool job runs', { run: run.id, phase: run.phase });
  await stopRun(ports, run, retriesExhausted(`The ${run.phase} step`));
}

async function hasLineWithTool(ports: BasePorts, run: Run): Promise<boolean> {
  for (const line of await readIntactLinesOfRound(ports.table, run))
    if (line.phase === run.phase && !line.result && (await waitsForTool(ports, run, line))) return true;
  return false;
}

/** Stops a run whose control step cannot succeed, as {@link handleDeadStep} describes. */
export async function stopRun(ports: BasePorts, run: Run, problem: Problem): Promise<void> {
  const claimed = await claimStep(ports, run);
  ports.log.error('control step was dead-lettered', { run: run.id, phase: run.phase, code: problem.code });
  await logEvent(ports, run, 'died', { problem });
  const next = await phaseAfterCrash(ports, run);
  const attempt = claimed.progress.step?.attempt ?? 0;
  const progress = { step: freedStep(claimed), problem };
  if (next === 'done') {
    await deleteRunSecrets(ports, run);
    // This function cannot reach GitHub or Slack, so the controller reports the failure.
    await markUnpublished(ports, run);
    await saveRun(ports, claimed, { phase: 'done', outcome: 'failed', status: 'failed', progress }, [
      'since',
      'progress.cursor',
    ]);
    ports.log.info('run ended', {
      run: run.id,
      kind: run.kind,
      status: 'failed',
      environment: run.environment,
      scope: run.scope,
    });
    return queueStep(ports, run);
  }
  // No write was in progress in these phases, so the run ends as failed even if it has lost the lease.
  const ending = next === 'settling' && phaseTraits[run.phase].precedesLines ? { ending: 'failed' as const } : {};
  const since = run.progress.stopping?.since ?? ports.clock.now();
  const stopping = { cause: 'died', round: run.round, phase: run.phase, attempt, problem, since } as const;
  const change = {
    ...(next === 'settling' && { phase: 'settling' as const }),
    progress: { ...progress, ...ending, stopping },
  };
  await saveRun(ports, claimed, change);
  await (next === run.phase ? retryStep(ports, changedRun(run, change)) : queueStep(ports, run));
}

/** Queues a crashed step again, until its deadline. After that, only a finishing line or the schedule wakes the run. */
async function retryStep(ports: Pick<Ports, 'queues' | 'clock' | 'log'>, run: Run): Promise<void> {
  if (ports.clock.now() - (run.progress.stopping?.since ?? Date.parse(run.request.startedAt)) <= longestCrashLoop)
    return queueStep(ports, run);
  ports.log.error('a control step keeps crashing and is left to the schedule', { run: run.id, phase: run.phase });
}

async function phaseAfterCrash(ports: Pick<Ports, 'table'>, run: Run): Promise<Phase> {
  const again = run.progress.stopping?.cause === 'died' && run.progress.stopping.phase === run.phase;
  if (run.phase === 'settling') return 'done';
  if (run.phase === 'preparing') return again ? (run.settings.gated ? 'settling' : 'done') : 'preparing';
  const drained = (await readOpenWork(ports, run)).length === 0;
  // mutation-point: dead-letter.next-phase
  return drained && (isRollingBack(run) || again) ? 'settling' : run.phase;
}

async function handleDeadEvent(ports: Pick<Ports, 'table' | 'ids' | 'log'>, id: string): Promise<void> {
  ports.log.error('inbound event was dead-lettered', { intake: id });
  // Keep the event for GitHub's redelivery, but hide it from the sweep, which would only repeat the crash.
  await write(ports, runKey(id), { set: { status: 'died' }, remove: ['since'] }, equal('status', 'recorded'));
}

/** The user is not notified. The approval request stays open, so they can click again. */
async function handleDeadClick(ports: Pick<Ports, 'table' | 'ids' | 'log'>, id: string): Promise<void> {
  ports.log.error('Slack click was dead-lettered', { delivery: id });
  await closeClick(ports, id, 'died');
}
