/** How a worker uses a build that runs several jobs (P9). Each job keeps its own record and mailbox. */
import { repeatUntil } from '../../async/retry.ts';
import type { ToolRecord } from '../../model/iac/tool-record.ts';
import type { Clock } from '../../ports/clock.ts';
import type { MemoryNeed, ToolJobRequest, ToolRunner } from '../../ports/tool-runner.ts';
import { fillEntry, hasExited, nameListBuild, readEntry, readListBuild } from './build-list.ts';
import { type Mailbox, mailboxKey } from './mailbox.ts';
import { admissionMs } from './serve-build.ts';
import { createBuildToken, isBuildToken } from './tool-token.ts';
import { closeSlot, type MailboxPorts, readCancel, readInput } from './worker-mailbox.ts';

interface BuildPorts extends MailboxPorts {
  readonly tools: ToolRunner;
}

/** Only this many neighbouring lines share builds, so that a job reads few lists even in a very large plan. */
const linesPerGroup = 48;

/**
 * Puts a job on the first open list of its group, and starts that list's build unless it has one. Safe to repeat: the
 * job finds its entry.
 * @param group everything that jobs must have in common to trust each other, besides their run, round, phase and
 * purpose.
 * @returns the runner's id of the build.
 * @throws what `ToolRunner.start` throws.
 */
export async function joinBuild(
  { objects, keys, tools, clock }: BuildPorts & { readonly clock: Clock },
  { run, round, phase, order }: Pick<ToolRecord, 'run' | 'round' | 'phase'> & { readonly order: number },
  group: string,
  job: ToolJobRequest,
  need: MemoryNeed | undefined,
): Promise<string> {
  // mutation-point: shared-build.group
  const shared = [round, phase, job.purpose, group, job.timeoutMs, Math.floor(order / linesPerGroup)];
  for (let number = 0; ; number += 1) {
    const list = { purpose: job.purpose, token: createBuildToken(keys.sealing, run, [...shared, number]) };
    const place = await addToList({ objects, keys, tools }, list, job.token, need);
    if (place === undefined) continue;
    // The first job starts the build. The others start it too, with the same idempotency token, if that worker seems to
    // have failed.
    const known = await repeatUntil(
      () => readListBuild(objects, list),
      (build) => build !== undefined || place === 0,
      { attempts: 8, pause: (attempt) => clock.sleep(5 * 2 ** attempt) },
    );
    if (known !== undefined) return known;
    return nameListBuild(objects, list, await tools.start({ ...job, ...list, timeoutMs: job.timeoutMs + admissionMs }));
  }
}

/** Returns the job's place, or undefined if the list is closed or full. */
async function addToList(
  { objects, tools }: BuildPorts,
  list: Mailbox,
  token: string,
  need: MemoryNeed | undefined,
): Promise<number | undefined> {
  for (let place = 0; place < (tools.jobsPerBuild ?? 1); place += 1) {
    const entry = (await readEntry(objects, list, place)) ?? (await fillEntry(objects, list, place, token, need));
    if (entry === 'closed') break;
    if (entry !== token) continue;
    // A build with a closed list ends with its last job, instead of being billed while it waits for another.
    if (place + 1 === tools.jobsPerBuild) await fillEntry(objects, list, place + 1, 'closed');
    return place;
  }
  return undefined;
}

/**
 * Stops the build of a job that has ignored its cancel request. A shared build is stopped only when none of its jobs is
 * entitled to go on; until then the job counts as running.
 * @param overdue cancel requests up to this time, epoch ms, have used up their grace period.
 */
export async function stopBuild(ports: BuildPorts, { purpose }: Mailbox, job: string, overdue: number): Promise<void> {
  // The runner knows best: the worker that joined the build may have crashed before it recorded that.
  const token = ports.tools.jobsPerBuild === undefined ? undefined : (await ports.tools.inspect(job)).token;
  // mutation-point: shared-build.spare-siblings
  if (isBuildToken(token) && !(await retireBuild(ports, { purpose, token }, job, overdue))) return;
  await ports.tools.stop(job);
}

/** If no job of the build is at work within its rights, makes sure that none can begin, and returns true. */
async function retireBuild(ports: BuildPorts, list: Mailbox, job: string, overdue: number): Promise<boolean> {
  const { objects } = ports;
  const isOver = async (sibling: Mailbox): Promise<boolean> =>
    (await hasExited(objects, sibling, job)) ||
    (await objects.get(mailboxKey(sibling, 'result'))) !== undefined ||
    ((await readCancel(ports, sibling)) ?? Number.POSITIVE_INFINITY) <= overdue;

  // The first pass only reads, so that waiting for one sibling does not disturb the others.
  for (const closes of [false, true]) {
    for (let place = 0; ; place += 1) {
      const token = await (closes ? fillEntry(objects, list, place, 'closed') : readEntry(objects, list, place));
      if (token === undefined || token === 'closed') break;
      const sibling = { purpose: list.purpose, token };
      if (await isOver(sibling)) continue;
      // mutation-point: shared-build.close-siblings
      if (closes) await closeSlot(ports, sibling, 'input');
      if ((await readInput(ports, sibling)) === 'given') return false;
    }
  }
  return true;
}
