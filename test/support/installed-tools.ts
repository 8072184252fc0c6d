import { spawnSync } from 'node:child_process';

/** Whether a program that `.ci/tools` installs is on the path. @throws Error if it is not and LOCKKEEPER_REQUIRE_TOOLS is set. */
export function isInstalled(program: string): boolean {
  const found = spawnSync(program, ['--version']).status === 0;
  if (!found && process.env['LOCKKEEPER_REQUIRE_TOOLS'])
    throw new Error(`${program} is not on the PATH. Install it with .ci/tools.`);
  return found;
}
