import { randomUUID } from 'node:crypto';
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  renameSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { endDetached } from './detached.ts';
import { startWatchdog, type Watchdog } from './watchdog.ts';

export interface PrivateFolder {
  readonly path: string;
  /** Marks the processes that work in the folder. They end before it is removed. */
  readonly jobId: string;
  /** Removes the folder if this process crashes. */
  readonly guard: Pick<Watchdog, 'watch' | 'unwatch'>;
  /** Never throws, so that a failed cleanup cannot hide the job's outcome. @param onEnded gets the programs of the processes that it ended. */
  remove(onEnded?: (programs: readonly string[]) => void): Promise<void>;
}

export const commonFolderName = 'lockkeeper-tool';

/** Whether a job got this folder because the one it asked for was taken. */
export const isSpareFolder = (name: string): boolean => name.startsWith(`${commonFolderName}-`);

/** Followed by the process id of the folder's watchdog. */
const ownerPrefix = 'guard-';

/**
 * Creates a folder with mode 0700, with the given name if that is free and a random one otherwise. Anyone can predict the name, so an existing
 * folder or link is never used.
 */
export function createPrivateFolder(tmp: string, guardGraceMs?: number, name = commonFolderName): PrivateFolder {
  const wanted = join(realpathSync(tmp), name);
  const isFree = tryCreate(wanted) || (moveAsideIfAbandoned(wanted) && tryCreate(wanted));
  const path = isFree ? wanted : mkdtempSync(join(dirname(wanted), `${commonFolderName}-`));
  const jobId = randomUUID();
  const guard = startWatchdog(path, guardGraceMs, jobId);
  writeFileSync(join(path, `${ownerPrefix}${guard.pid ?? process.pid}`), '');
  async function remove(onEnded?: (programs: readonly string[]) => void): Promise<void> {
    const ended = await endDetached(jobId);
    onEnded?.(ended);
    if (await tryRemove(path)) guard.release();
    else guard.abandon();
  }
  return { path, jobId, guard, remove };
}

function tryCreate(path: string): boolean {
  try {
    mkdirSync(path, { mode: 0o700 });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    return false;
  }
}

/**
 * After a power cut, nothing is left to remove a job's folder. Such a folder is renamed, not deleted, because it may hold
 * the only copy of a state.
 */
function moveAsideIfAbandoned(path: string): boolean {
  try {
    const stats = lstatSync(path);
    if (!stats.isDirectory() || stats.uid !== process.geteuid?.()) return false;
    const owner = readdirSync(path).find((name) => name.startsWith(ownerPrefix));
    if (owner === undefined || isRunning(Number(owner.slice(ownerPrefix.length)))) return false;
    // Of several jobs that find the folder, only one can remove this file.
    unlinkSync(join(path, owner));
    renameSync(path, mkdtempSync(`${path}-unsaved-`));
    return true;
  } catch {
    return false;
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

/** Asynchronous, because a large checkout would hold up the other jobs of this process. */
async function tryRemove(path: string): Promise<boolean> {
  for (const before of [() => undefined, () => makeWritable(path)]) {
    try {
      before();
      await rm(path, { recursive: true, force: true, maxRetries: 3 });
      return true;
    } catch {
      // Tools leave read-only folders, such as module caches. The second attempt makes them writable.
    }
  }
  return false;
}

function makeWritable(folder: string): void {
  chmodSync(folder, 0o700);
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) makeWritable(join(folder, entry.name));
}
