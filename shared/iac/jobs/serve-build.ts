/** How a build serves its list of jobs (P9): which job begins when, and when the build ends. */
import { fillEntry, type ListObjects, nameListBuild, readEntry, writeExit } from './build-list.ts';
import type { Mailbox } from './mailbox.ts';

/**
 * A shared build begins jobs for this long, ms. Its time-out is longer by as much, so that the last job has its full
 * time limit.
 */
export const admissionMs = 10 * 60_000;

export interface BuildPace {
  /** How long an idle build waits for another job, such as that of a dependent stack. */
  readonly lingerMs: number;
}

/** The wait outlasts a worker's longest poll delay. */
export const codeBuildPace: BuildPace = { lingerMs: 15_000 };

/** `ended`: its process is over, or it was turned away. It leaves the build once its `exit` is written. */
interface ListedJob {
  readonly token: string;
  at: 'running' | 'ended';
}

export interface SharedBuild {
  readonly list: Mailbox;
  /** The runner's id of this build. */
  readonly id: string;
  readonly began: number;
  isNamed: boolean;
  /** The next place on the list. */
  next: number | 'closed';
  /** When it last had a job, epoch ms. */
  busyAt: number;
  jobs: ListedJob[];
}

export interface BuildHost {
  readonly objects: ListObjects;
  readonly pace: BuildPace;
  /** The build was asked to shut down, and begins no more jobs. */
  readonly isEnding: boolean;
  begin(token: string): void;
  /** Whether a job that has begun, and all its processes, have ended. */
  hasEnded(token: string): boolean;
}

export const openBuild = (list: Mailbox, id: string, now: number): SharedBuild => ({
  list,
  id,
  began: now,
  isNamed: false,
  next: 0,
  busyAt: now,
  jobs: [],
});

/**
 * Begins the list's new jobs, and reports those that have ended. Repeat it, also after an error.
 * @returns false once the build has nothing left to do, and can get nothing more.
 * @throws LockkeeperError STORE_UNREACHABLE
 */
export async function advanceBuild(host: BuildHost, build: SharedBuild, now: number): Promise<boolean> {
  build.isNamed ||= (await nameListBuild(host.objects, build.list, build.id)) === build.id;
  if (!build.isNamed) return false;
  if (build.jobs.length > 0) build.busyAt = now;
  const isLate = host.isEnding || now - build.began >= admissionMs;
  await takeJobs(host, build, now, isLate);
  for (const job of build.jobs) if (job.at === 'running' && host.hasEnded(job.token)) job.at = 'ended';
  for (const job of build.jobs.filter(({ at }) => at === 'ended')) {
    await writeExit(host.objects, { purpose: build.list.purpose, token: job.token }, build.id);
    build.jobs = build.jobs.filter((other) => other !== job);
  }
  return build.next !== 'closed' || build.jobs.length > 0;
}

/** @param isLate turns new jobs away. Each then gets a build of its own. */
async function takeJobs(host: BuildHost, build: SharedBuild, now: number, isLate: boolean): Promise<void> {
  const { objects, pace } = host;
  while (build.next !== 'closed') {
    const closes = isLate || (build.jobs.length === 0 && now - build.busyAt >= pace.lingerMs);
    // mutation-point: shared-build.close-list
    const token = await (closes ? fillEntry : readEntry)(objects, build.list, build.next, 'closed');
    if (token === undefined) return;
    build.next = token === 'closed' ? token : build.next + 1;
    if (token === 'closed') return;
    build.jobs.push({ token, at: isLate ? 'ended' : 'running' });
    if (!isLate) host.begin(token);
  }
}
