/** Ends the processes that a job started and that left its process groups, such as build daemons. Needs Linux's /proc. */
import { readdir, readFile } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';

/** Every program of a job gets this variable, with a random value that only the job's processes inherit. */
export const jobIdVariable = 'LOCKKEEPER_JOB_ID';

/** A process can fork between the search and the signal, so the search is repeated. One that is stuck in the kernel must not hold up the job. */
const maxRounds = 100;

/** Kills the processes that carry the job's id, with their descendants, and waits until they are gone. Never throws. */
export async function endDetached(jobId: string): Promise<void> {
  for (let round = 0; round < maxRounds; round++) {
    const found = await processesOf(jobId);
    if (!found.map(kill).includes(true)) return;
    await setTimeout(10);
  }
}

/** Every process, with its `jobIdVariable` as `name=value`. */
type Marks = ReadonlyMap<number, readonly string[]>;

let latest: Promise<unknown> = Promise.resolve();
let upcoming: Promise<Marks> | undefined;

/** Jobs that end together share a search, but never one that began before they asked. */
function searchProcesses(): Promise<Marks> {
  upcoming ??= latest.then(async () => {
    upcoming = undefined;
    const marks = new Map<number, string[]>();
    for (const pid of (await readdir('/proc').catch(() => [])).map(Number).filter(Number.isInteger))
      marks.set(
        pid,
        (await procFile(pid, 'environ')).split('\0').filter((one) => one.startsWith(jobIdVariable)),
      );
    return marks;
  });
  latest = upcoming;
  return upcoming;
}

async function processesOf(jobId: string): Promise<number[]> {
  const marks = await searchProcesses();
  const pids = [...marks.keys()];
  const found = new Set(pids.filter((pid) => marks.get(pid)?.includes(`${jobIdVariable}=${jobId}`)));
  if (found.size === 0) return [];
  // A daemon may start its workers without its variables.
  const parents = new Map<number, number>();
  for (const pid of pids) parents.set(pid, Number(/^PPid:\s*(\d+)$/m.exec(await procFile(pid, 'status'))?.[1]));
  for (const pid of found) for (const [child, parent] of parents) if (parent === pid) found.add(child);
  return [...found];
}

/** Empty if the process has ended or belongs to another user. */
const procFile = (pid: number, name: string): Promise<string> =>
  readFile(`/proc/${pid}/${name}`, 'latin1').catch(() => '');

function kill(pid: number): boolean {
  try {
    return process.kill(pid, 'SIGKILL');
  } catch {
    return false;
  }
}
