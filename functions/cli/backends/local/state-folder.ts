import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { LockkeeperError } from '../../../../shared/errors/error.ts';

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
    throw new LockkeeperError({ code: 'STATE_FOLDER', message: `Cannot use the state folder ${folder}: ${(error as Error).message}` }, { cause: error });
  }
  return folder;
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

function ignoreEverything(folder: string): void {
  try {
    writeFileSync(join(folder, '.gitignore'), '*\n', { flag: 'wx', mode: 0o600 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
}
