import { join } from 'node:path';
import { retry } from '../../shared/async/retry.ts';
import { decryptObject } from '../../shared/iac/jobs/encrypted-object.ts';
import type { JobEnvironment } from '../../shared/iac/jobs/job-environment.ts';
import { type JobMailbox, openJobMailbox } from '../../shared/iac/jobs/job-mailbox.ts';
import type { Mailbox } from '../../shared/iac/jobs/mailbox.ts';
import { answerWaitMs, readAnswer, sendStateReport } from '../../shared/iac/jobs/state-report.ts';
import { findTool } from '../../shared/iac/stack-tools.ts';
import type { JobWork, ToolWork } from '../../shared/model/iac/tool-work.ts';
import type { Clock } from '../../shared/ports/clock.ts';
import type { Objects } from '../../shared/ports/objects.ts';
import { isoNow } from '../../shared/time/timestamps.ts';
import { bucketStore, folderStore } from './cache/store.ts';
import { watchCancellation } from './cancellation.ts';
import type { JobContext } from './driver/driver.ts';
import { executeWork, type JobRuntime } from './job.ts';
import type { JobEvent } from './memory/gate.ts';
import { commonFolderName, createPrivateFolder, type PrivateFolder } from './process/private-folder.ts';
import { stackFolderName } from './stack/stack-folder.ts';
import { predatesStackFolders } from './terraform/plan/saved-plan.ts';

export interface RunJobOptions extends Pick<JobRuntime, 'path' | 'inherited' | 'fetchesTool'> {
  readonly place: JobEnvironment;
  readonly objects: Pick<Objects, 'get' | 'put'>;
  readonly random: (count: number) => Uint8Array;
  readonly clock: Clock;
  /** Parent of the job's private folder. */
  readonly tmp: string;
  /** Keeps cached downloads here instead of in the bucket. */
  readonly cacheFolder?: string | undefined;
  /** A shared build's folder for unpacked downloads. Unused if there is a `cacheFolder`. */
  readonly buildFolder?: () => string;
  readonly times?: Partial<JobTimings>;
  /** Aborts when the job's shared build is told to end. The job then takes no more work. */
  readonly shutdown?: AbortSignal;
  /** For the memory gate that admitted the job. */
  readonly onEvent?: ((token: string, event: JobEvent) => void) | undefined;
}

export interface JobTimings {
  /** How long the job waits for its input. Allows time for a crashed worker to be replaced. */
  readonly waitMs: number;
  readonly lookMs: number;
  /** Time between interrupting a tool and killing it. */
  readonly graceMs: number;
  /** The grace period that the watchdog gives a tool after the job has crashed. */
  readonly guardGraceMs?: number;
  /** A fixed pause between progress reports. */
  readonly progressMs?: number;
}

const defaultTimings: JobTimings = { waitMs: 5 * 60_000, lookMs: 2_000, graceMs: 45_000 };

/**
 * Runs one job (P9): claims the mailbox, waits for work, runs it and writes the outcome. Returns `nothing` if another process claimed the
 * token or no work arrived.
 */
export async function runJob({
  place,
  objects,
  random,
  clock,
  path,
  inherited,
  fetchesTool = false,
  tmp,
  cacheFolder,
  buildFolder,
  times,
  shutdown,
  onEvent,
}: RunJobOptions): Promise<'answered' | 'nothing'> {
  const { waitMs, lookMs, graceMs } = { ...defaultTimings, ...times };
  const mailbox = await openJobMailbox(
    { objects, job: place.job, random },
    { purpose: place.purpose, token: place.token },
  );
  if (mailbox === undefined) return 'nothing';
  const tell = (event: JobEvent): void => onEvent?.(place.token, event);
  tell({ is: 'begun' });
  const work = await waitForWork(mailbox, clock, waitMs, lookMs, shutdown);
  if (work === 'closed') {
    tell({ is: 'ended', hasSucceeded: false });
    return 'nothing';
  }
  assertPurpose(work, place);
  const cancellation = watchCancellation({
    timeoutMs: work.timeoutMs,
    isCancelled: mailbox.isCancelled,
    everyMs: lookMs,
  });
  if (shutdown?.aborted) cancellation.end('stopped');
  try {
    const object = async (name: string): Promise<string | undefined> => (await objects.get(name))?.body;
    const outcome = await executeWork(work, {
      folder: tellingSpawns(createPrivateFolder(tmp, times?.guardGraceMs, await jobFolderName(work, object)), tell),
      object,
      cacheStore: cacheFolder === undefined ? bucketStore(objects, place.purpose) : folderStore(cacheFolder),
      unpackedFolder:
        cacheFolder === undefined
          ? buildFolder && { lasts: 'build', folder: buildFolder }
          : { lasts: 'days', folder: () => join(cacheFolder, 'unpacked') },
      path,
      inherited,
      fetchesTool,
      began: isoNow(clock),
      ending: cancellation.signal,
      ask: askEngine(objects, place, clock, cancellation.signal),
      progress: { send: mailbox.sendProgress, everyMs: times?.progressMs },
      graceMs,
      sleep: clock.sleep,
    });
    // Before the outcome, after which the line may ask for its next job.
    tell({ is: 'ended', hasSucceeded: outcome.did !== 'failed' });
    await sendOutcome(mailbox, outcome, clock);
    return 'answered';
  } finally {
    cancellation.close();
  }
}

/** The folder's guard learns of every program that the job starts. */
const tellingSpawns = (folder: PrivateFolder, tell: (event: JobEvent) => void): PrivateFolder => ({
  ...folder,
  guard: {
    unwatch: folder.guard.unwatch,
    watch(pid, interrupted) {
      folder.guard.watch(pid, interrupted);
      if (pid !== undefined) tell({ is: 'spawned', pid });
    },
  },
});

async function waitForWork(
  mailbox: JobMailbox,
  clock: Clock,
  waitMs: number,
  lookMs: number,
  shutdown: AbortSignal | undefined,
): Promise<JobWork | 'closed'> {
  const began = clock.now();
  while (clock.now() < began + waitMs && !shutdown?.aborted) {
    const found = await mailbox.input().catch(() => undefined);
    if (found !== undefined) return found;
    // Adds at most about a tenth to the wait.
    await clock.sleep(Math.min(lookMs, 1000, 10 + (clock.now() - began) / 10));
  }
  return mailbox.giveUp();
}

/** A job with the plan role must never apply, even if the worker asks it to. */
function assertPurpose(work: JobWork, { purpose }: JobEnvironment): void {
  if (purpose === 'plan' && work.do !== 'plan') throw new Error('a job that was started to plan was asked to apply');
}

/** Retries, because the outcome is the only record of what an apply changed. */
const sendOutcome = (mailbox: JobMailbox, outcome: Parameters<JobMailbox['sendOutcome']>[0], clock: Clock) =>
  retry(() => mailbox.sendOutcome(outcome), { attempts: 10, pause: (attempt) => clock.sleep(1000 * attempt) });

const isStackWork = (work: JobWork): work is ToolWork => findTool(work.tool) !== undefined;

/** A stack's job runs in the stack's own folder, unless it applies a plan that an earlier version made in the common one. */
async function jobFolderName(work: JobWork, object: JobRuntime['object']): Promise<string> {
  if (!isStackWork(work)) return commonFolderName;
  const plan = work.do === 'apply' ? work.approved?.plan : undefined;
  try {
    if (plan && predatesStackFolders(decryptObject((await object(plan.object)) ?? '', plan))) return commonFolderName;
  } catch {
    // The job reads the plan again, and reports why it cannot.
  }
  return stackFolderName(work.root);
}

/** Asks through the mailbox. An unavailable bucket counts as no answer, because the job's outcome reports the same state. */
export const askEngine =
  (objects: Pick<Objects, 'get' | 'put'>, mailbox: Mailbox, clock: Clock, ending: AbortSignal): JobContext['ask'] =>
  async (found) => {
    await sendStateReport(objects, mailbox, found).catch(() => undefined);
    const began = clock.now();
    while (clock.now() < began + answerWaitMs && !ending.aborted) {
      const limits = await readAnswer(objects, mailbox).catch(() => undefined);
      if (limits) return limits;
      await clock.sleep(Math.min(500, 10 + (clock.now() - began) / 10));
    }
    return undefined;
  };
