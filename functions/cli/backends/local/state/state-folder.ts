import { existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { advised } from '../../../../../shared/errors/advice.ts';
import { codes } from '../../../../../shared/errors/codes.ts';
import { diskFault, LockkeeperError } from '../../../../../shared/errors/error.ts';
import { createFile, replaceFile } from '../../../../../shared/platform/write-file.ts';

/**
 * Creates the state folder, private and ignored by git. `--sim` uses a subfolder, to keep simulated and real state apart.
 * @throws LockkeeperError STATE_FOLDER
 */
export function createStateFolder(cwd: string, stateDir: string, sim: boolean): string {
  const top = resolve(cwd, stateDir);
  const folder = sim ? join(top, 'sim') : top;
  try {
    createFolder(folder);
    ignoreEverything(top);
  } catch (error) {
    throw stateFolderError(folder, error);
  }
  return folder;
}

export function stateFolderError(folder: string, cause: unknown): LockkeeperError {
  const fault = diskFault(cause);
  const message = `Cannot use the state folder ${folder}: ${fault ? `${fault}.` : (cause as Error).message}`;
  const problem = { code: 'STATE_FOLDER', message, ...(fault && advised(...codes.WRITE_FAILED.advice)) } as const;
  return new LockkeeperError(problem, { cause });
}

/** Returns the state folder if it exists. @throws LockkeeperError STATE_FOLDER */
export function findStateFolder(cwd: string, stateDir: string, sim: boolean): string | undefined {
  return existsSync(resolve(cwd, stateDir, sim ? 'sim' : '.')) ? createStateFolder(cwd, stateDir, sim) : undefined;
}

/** Creates one level at a time, because Node's recursive mkdir can loop forever when a folder cannot be created under an existing parent. */
function createFolder(folder: string): void {
  if (existsSync(folder)) return;
  const above = dirname(folder);
  if (above !== folder) createFolder(above);
  try {
    mkdirSync(folder, { mode: 0o700 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
}

/** Also repairs the empty file that a crash, or an older version on a full disk, left. */
function ignoreEverything(folder: string): void {
  const file = join(folder, '.gitignore');
  const size = statSync(file, { throwIfNoEntry: false })?.size;
  try {
    if (size === undefined) createFile(file, '*\n', 0o600);
    else if (size === 0) replaceFile(file, '*\n', 0o600);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
}
