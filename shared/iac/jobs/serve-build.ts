/** How a build serves its list of jobs (P9): which job begins when, and when the build ends. */
import { fillEntry, type ListObjects, nameListBuild, readEntry, writeExit, writeWaiting } from './build-list.ts';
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

/**
 * `waiting`: its worker has been told that memory is short. `ended`: its process is over, or it was turned away. It leaves the build
 * once its `exit` is written.
 */
interface ListedJob {
  readonly token: string;
  readonly place: number;
  at: 'listed' | 'waiting' | 'running' | 'ended';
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
  /** Sets memory aside for the job in this place of the list, if enough is free. */
  admit(token: string, place: number): Promise<boolean>;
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
 * Begins the list's jobs for which memory is free, and reports those that have ended. Repeat it, also after an error.
 * @returns false once the build has nothing left to do, and can get nothing more.
 * @throws LockkeeperError STORE_UNREACHABLE
 */
export async function advanceBuild(host: BuildHost, build: SharedBuild, now: number): Promise<boolean> {
  build.isNamed ||= (await nameListBuild(host.objects, build.list, build.id)) === build.id;
  if (!build.isNamed) return false;
  if (build.jobs.length > 0) build.busyAt = now;
  const isLate = host.isEnding || now - build.began >= admissionMs;
  await takeJobs(host, build, now, isLate);
  // A job that is turned away gets a build of its own, and with it a whole machine.
  for (const job of build.jobs.filter(({ at }) => at === 'listed' || at === 'waiting'))
    job.at = isLate ? 'ended' : await beginIfAdmitted(host, build, job);
  for (const job of build.jobs) if (job.at === 'running' && host.hasEnded(job.token)) job.at = 'ended';
  for (const job of build.jobs.filter(({ at }) => at === 'ended')) {
    await writeExit(host.objects, { purpose: build.list.purpose, token: job.token }, build.id);
    build.jobs = build.jobs.filter((other) => other !== job);
  }
  return build.next !== 'closed' || build.jobs.length > 0;
}

async function beginIfAdmitted(host: BuildHost, { list }: SharedBuild, job: ListedJob): Promise<ListedJob['at']> {
  if (await host.admit(job.token, job.place)) {
    host.begin(job.token);
    return 'running';
  }
  if (job.at === 'listed') await writeWaiting(host.objects, { purpose: list.purpose, token: job.token });
  return 'waiting';
}

/** @param isLate closes the list. */
async function takeJobs(host: BuildHost, build: SharedBuild, now: number, isLate: boolean): Promise<void> {
  const { objects, pace } = host;
  while (build.next !== 'closed') {
    const closes = isLate || (build.jobs.length === 0 && now - build.busyAt >= pace.lingerMs);
    // mutation-point: shared-build.close-list
    const token = await (closes ? fillEntry : readEntry)(objects, build.list, build.next, 'closed');
    if (token === undefined) return;
    if (token !== 'closed') build.jobs.push({ token, place: build.next, at: 'listed' });
    build.next = token === 'closed' ? token : build.next + 1;
  }
}
