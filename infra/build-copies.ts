/**
 * In a checkout, commands run from a copy of `dist`, because they load chunks on demand and a rebuild replaces `dist`. A copy is named after the
 * modification time of `dist/cli/main.mjs`. The launcher registers each command as `users/<pid>` in it.
 */
import {
  constants,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { isAlive } from '../shared/platform/process-start.ts';

const prefix = 'dist.copy-';

/** Copies a finished build. This process counts as a user, so that a concurrent build leaves the copy alone. */
export function copyBuild(root: string, build: string): void {
  const copy = join(root, `${prefix}${statSync(join(build, 'cli', 'main.mjs')).mtimeMs}`);
  mkdirSync(join(copy, 'users'), { recursive: true });
  writeFileSync(join(copy, 'users', String(process.pid)), '');
  cpSync(build, copy, { recursive: true, mode: constants.COPYFILE_FICLONE });
}

export function removeUnusedCopies(root: string): void {
  for (const name of readdirSync(root))
    if (name.startsWith(prefix) && closeIfUnused(join(root, name, 'users')))
      rmSync(join(root, name), { recursive: true, force: true });
}

/** `rmdir` fails if a command has just registered, and none can register after it. */
function closeIfUnused(users: string): boolean {
  try {
    for (const pid of readdirSync(users))
      if (!isAlive(Number(pid), undefined)) rmSync(join(users, pid), { force: true });
    rmdirSync(users);
    return true;
  } catch {
    return !existsSync(users);
  }
}
