import { controlFormat } from '../../events/control/control-format.ts';
import type { ControlMessage, ToolEndedMessage } from '../../events/control/control-message.ts';
import { readerAt } from '../advice/reader.ts';
import { say } from '../advice/sentences.ts';
import { isPermanent, requestOf } from '../errors/details.ts';
import { type Problem, problemOf, RetryLater, StillWorking } from '../errors/error.ts';
import { tokenVariable } from '../iac/jobs/job-environment.ts';
import { parseToolToken } from '../iac/jobs/tool-token.ts';
import { storeCommandResult } from '../intake/cli/command-result.ts';
import { commandStep } from '../intake/cli/command-step.ts';
import { consoleStep } from '../intake/console/console-step.ts';
import { dashboardStep } from '../intake/dashboard/dashboard-step.ts';
import { processInboundEvent } from '../intake/github/process-event.ts';
import { cleanUp } from '../intake/schedule/clean-up.ts';
import { recoverMissedEvents } from '../intake/schedule/missed-events.ts';
import { startScheduledScans } from '../intake/schedule/start-scheduled-scans.ts';
import { clickStep } from '../intake/slack/slack-click.ts';
import { isFromOldExecution, receiveTask, type StateMachineTask } from '../lifecycle/control/receive-task.ts';
import { completeAllTasks, completeObsoleteTasks } from '../lifecycle/control/task-tokens.ts';
import { advanceStage } from '../lifecycle/promotion/advance.ts';
import { isIdle } from '../model/phase/phase.ts';
import type { Run } from '../model/run/run.ts';
import { damagedRunAdvice, isDamagedRun, parseRun, runIdOfItem } from '../model/run/run-codec.ts';
import { type Item, present, ResponseLost } from '../ports/table.ts';
import { publishDamagedRun } from '../reporting/publish/github/damaged-run.ts';
import { outboxStep } from '../reporting/publish/outbox-step.ts';
import type { BasePorts, Ports } from '../runtime/ports.ts';
import { LedgerConflict } from '../store/ledger/ledger-line.ts';
import { isStageItem, stageTargetOf } from '../store/promotion/stage.ts';
import { lineMessageOf, queueLines, queueStep, readOpenWork } from '../store/runs/phase.ts';
import { isBusyWaiting, repeatStep } from '../store/runs/repeat-step.ts';
import { claimStep, freeStep, readIntactLines, readIntactRun, readRun } from '../store/runs/run-store.ts';
import { isClickId, isCommandId, isConsoleRequestId, runKey } from '../table/keys.ts';
import { inBatches, write } from '../table/write.ts';
import { stepOfPhase } from '../workflows/run-lifecycle.ts';
import { handleDeadLine, stopRun } from './dead-letter.ts';
import { portsForRun } from './retired-repository.ts';

const claimPollSeconds = 5;

const cannotHeal = (problem: Problem): boolean => isPermanent(problem) || problem.code === 'RECEIPT_CORRUPT';

/**
 * Routes a control queue message to its handler.
 * @throws RetryLater to retry after a delay. Other errors are also retried, until the message is dead-lettered.
 */
export async function controlStep(ports: Ports, message: ControlMessage): Promise<void> {
  if (message.format === controlFormat.missedEvents) return recoverMissedEvents(ports, message);
  if (message.format === controlFormat.cleanUp) return cleanUp(ports, message);
  try {
    if (message.format === controlFormat.dashboard) return await dashboardStep(ports, message);
    if (message.format === controlFormat.scan) return await startScheduledScans(ports, message);
    if (message.format === controlFormat.toolEnded) return await handleToolEnded(ports, message);
    if (message.format === controlFormat.publish) return await outboxStep(ports, message.key);
    if (isCommandId(message.run)) return await commandStep(ports, message.run);
    if (isClickId(message.run)) return await clickStep(ports, message.run);
    if (isConsoleRequestId(message.run)) return await consoleStep(ports, message.run);
    // mutation-point: step.run-item
    const item = await ports.table.get(runKey(message.run));
    if (!item) return ports.log.warn('control message refers to an unknown run', { run: message.run });
    if (item['kind'] === 'intake') return await processInboundEvent(ports, item);
    if (isStageItem(item)) return await advanceStage(ports, stageTargetOf(item));
    if (item['item'] !== 'run') return;
    if (isDamagedRun(item)) return await setAside(ports, item, parseTask(message));
    const run = parseRun(item);
    // A new message has no deliveries that count towards a dead letter (P2).
    if (isBusyWaiting(ports, run)) return await ports.queues.control(message, claimPollSeconds);
    // mutation-point: step.advance
    return await advance(await portsForRun(ports, run), run, parseTask(message));
  } catch (error) {
    if (error instanceof RetryLater) throw error;
    if (error instanceof LedgerConflict) throw new RetryLater(error.message, 1);
    if (error instanceof ResponseLost) throw new RetryLater(error.message, 1, 'unavailable');
    const problem = problemOf(error);
    if (cannotHeal(problem) && 'run' in message) {
      const why = ports.redactor.mask(problem.message);
      ports.log.error('a job failed permanently', { run: message.run, code: problem.code, why });
      if (await failStep(ports, message.run, { ...problem, message: why })) return;
    }
    const { at } = requestOf(problem);
    if (problem.code !== 'PROVIDER_AGAIN' || at === undefined) throw error;
    ports.log.warn('control step was rate limited and will be retried', {
      ...('run' in message ? { run: message.run } : { look: message.look, repository: message.group }),
      code: problem.code,
      why: ports.redactor.mask(problem.message),
    });
    throw new RetryLater(problem.message, (at - ports.clock.now()) / 1000, 'limited');
  }
}

/** No retry can heal a damaged run. It is reported on its check and card, and then taken out of the index that the sweep reads. */
async function setAside(ports: Ports, item: Item, task: StateMachineTask | undefined): Promise<void> {
  const id = runIdOfItem(item);
  const key = runKey(id);
  const why = `Item ${key.pk} ${key.sk} is damaged. ${say(readerAt(ports, 'terminal'), ...damagedRunAdvice)}`;
  ports.log.error('a damaged run was set aside', { run: id, code: 'RECEIPT_CORRUPT', why });
  if (task) await ports.machine.succeed(task.token, { next: 'done' });
  if (await publishDamagedRun(ports, item)) await write(ports, key, { remove: ['since'] }, present);
}

function parseTask(message: Extract<ControlMessage, { run: string }>): StateMachineTask | undefined {
  if (
    message.format === controlFormat.wake ||
    message.step === 'expired' ||
    message.token === undefined ||
    message.entered === undefined
  )
    return undefined;
  const { step, token, entered, execution } = message;
  return { step, token, entered, ...(execution === undefined ? {} : { execution }) };
}

/**
 * Runs one control step. The stored phase decides what to do, not the message (P2). The run needs no second read, because the claim is
 * conditional on its version.
 * @throws RetryLater if the message must be redelivered.
 */
async function advance(ports: Ports, run: Run, task?: StateMachineTask): Promise<void> {
  if (isIdle(run)) {
    if (task) await ports.machine.succeed(task.token, { next: 'done' });
    await completeAllTasks(ports, run);
    // A decision on a merge preview can start Conftest after its run has ended.
    return stepOfPhase(ports, run).catch((error: unknown) => {
      if (!(error instanceof StillWorking)) throw error;
      return queueStep(ports, run, error.seconds);
    });
  }
  const claimed = await claimStep(ports, run, await completeObsoleteTasks(ports, run));
  try {
    const now = task ? await receiveTask(ports, claimed, task) : claimed;
    await stepOfPhase(ports, now, task && !isFromOldExecution(claimed, task) ? task : undefined);
  } catch (error) {
    // The step may have saved the run since its claim. Failing or waking the run needs the claim at once.
    const waits = error instanceof StillWorking;
    const latest = waits || cannotHeal(problemOf(error)) ? await readRun(ports.table, run.id) : undefined;
    const own = latest && latest.progress.step?.attempt === claimed.progress.step?.attempt ? latest : claimed;
    if (waits) return repeatStep(ports, own, error.seconds);
    await freeStep(ports, own);
    throw error;
  }
}

/**
 * Fails the command or run whose control step met a permanent problem, as the dead-letter function would after ten deliveries, but at
 * once and with the reason. Each call moves the run towards its end, so a problem that repeats cannot loop.
 *
 * @returns false when there is no command or active run to fail.
 */
async function failStep(ports: BasePorts, id: string, problem: Problem): Promise<boolean> {
  if (isCommandId(id)) {
    await storeCommandResult(ports, id, 'died', { problem });
    return true;
  }
  if (isClickId(id) || (await ports.table.get(runKey(id)))?.['kind'] === 'intake') return false;
  const run = await readRun(ports.table, id);
  if (!run || isIdle(run)) return false;
  const repeated = run.progress.stopping?.cause === 'died' && run.progress.stopping.phase === run.phase;
  if (!repeated || !(await failOpenLines(ports, run, problem))) await stopRun(ports, run, problem);
  return true;
}

/** The controller cannot queue these lines, so they would never drain. False: none is open. */
async function failOpenLines(ports: BasePorts, run: Run, problem: Problem): Promise<boolean> {
  const open = await readOpenWork(ports, run);
  const withoutLines: BasePorts = {
    ...ports,
    queues: { control: (...message) => ports.queues.control(...message), lines: async () => undefined },
  };
  await inBatches(open, ({ line }) => handleDeadLine(withoutLines, lineMessageOf(run, line), problem));
  return open.length > 0;
}

/** Queues a line as soon as its tool job ends. This only saves a polling delay: the line worker relies on its record and the mailbox, not on this event. */
async function handleToolEnded(ports: Pick<Ports, 'table' | 'queues'>, { variables }: ToolEndedMessage): Promise<void> {
  const owner = parseToolToken(variables.find(({ name }) => name === tokenVariable)?.value ?? '');
  const run = owner && (await readIntactRun(ports.table, owner.run));
  if (!run) return;
  const line = (await readIntactLines(ports.table, run.id)).find(
    ({ spec, round, phase }) => spec.order === owner?.order && round === run.round && phase === run.phase,
  );
  if (line) await queueLines(ports, run, [line.spec.id]);
}
