/** Ends the processes that a job started and that left its process groups, such as build daemons. Needs Linux's /proc. */
import { readdir, readFile, readlink } from 'node:fs/promises';
import { basename } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { orUndefined } from '../../../shared/errors/error.ts';
import type { ToolWarning } from '../../../shared/model/iac/tool-work.ts';
import { foreignText } from '../../../shared/text/quoted.ts';

/** Every program of a job gets this variable, with a random value that only the job's processes inherit. */
export const jobIdVariable = 'LOCKKEEPER_JOB_ID';

/** A process can fork between the search and the signal, so the search is repeated. One that is stuck in the kernel must not hold up the job. */
const maxRounds = 100;

/**
 * Kills the processes that carry the job's id, with their descendants, and waits until they are gone. Never throws.
 * @returns the program of each.
 */
export async function endDetached(jobId: string): Promise<string[]> {
  const ended = new Map<number, string>();
  for (let round = 0; round < maxRounds; round++) {
    const found = await processesOf(jobId);
    const programs = await Promise.all(found.map(runningProgram));
    const killed = found.map(kill);
    for (const [index, pid] of found.entries()) if (killed[index] && programs[index]) ended.set(pid, programs[index]);
    if (!killed.includes(true)) break;
    await setTimeout(10);
  }
  return [...ended.values()];
}

const maxNamed = 5;

/** @param programs as {@link endDetached} returns them, masked. */
export function detachedWarning(programs: readonly string[]): ToolWarning {
  const names = [...new Set(programs)].sort();
  const shown = names.slice(0, maxNamed).map((name) => foreignText(name.slice(0, 40)));
  const what =
    programs.length === 1 ? 'a detached process that was' : `${programs.length} detached processes that were`;
  return {
    code: 'TOOL_WARNING',
    message: `The job ended ${what} still running: ${shown.join(', ')}${names.length > maxNamed ? ' and others' : ''}. Start a process in the line that needs it, or before Lockkeeper runs.`,
  };
}

/** The bit of SIGKILL in a mask of signals. */
const killBit = 0x100;

/**
 * The name of a process's executable. Its arguments and its title can hold secrets, the title even cut short, which masking would miss.
 * Undefined if it has ended, or was killed with its process group and is about to.
 */
async function runningProgram(pid: number): Promise<string | undefined> {
  const pending = /^ShdPnd:\s*\w*(\w{4})$/m.exec(await procFile(pid, 'status'))?.[1] ?? '0';
  if (Number.parseInt(pending, 16) & killBit) return undefined;
  const file = await readlink(`/proc/${pid}/exe`).catch(() => undefined);
  return file && basename(file).replace(/ \(deleted\)$/, '');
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

const kill = (pid: number): boolean => orUndefined(() => process.kill(pid, 'SIGKILL')) ?? false;
