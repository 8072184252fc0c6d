import { chmodSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { startWatchdog, type Watchdog } from './watchdog.ts';

export interface PrivateFolder {
  readonly path: string;
  /** Removes the folder if this process crashes. */
  readonly guard: Pick<Watchdog, 'watch' | 'unwatch'>;
  /** Never throws, so that a failed cleanup cannot hide the job's outcome. */
  remove(): void;
}

/**
 * Creates a folder with mode 0700. It uses a fixed name when that is free, because some configurations put their own path into a value and two
 * plans of one commit must be equal.
 */
export function createPrivateFolder(tmp: string, guardGraceMs?: number): PrivateFolder {
  const path = createUniqueFolder(join(realpathSync(tmp), 'lockkeeper-tool'));
  const guard = startWatchdog(path, guardGraceMs);
  function remove(): void {
    if (tryRemove(path)) guard.release();
    else guard.abandon();
  }
  return { path, guard, remove };
}

function createUniqueFolder(name: string): string {
  try {
    mkdirSync(name, { mode: 0o700 });
    return name;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    return mkdtempSync(`${name}-`);
  }
}

function tryRemove(path: string): boolean {
  for (const before of [() => undefined, () => makeWritable(path)]) {
    try {
      before();
      rmSync(path, { recursive: true, force: true, maxRetries: 3 });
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
