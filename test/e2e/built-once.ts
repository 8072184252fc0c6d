import { existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { inject } from 'vitest';

type Make = (folder: string) => Promise<unknown>;

const builds = new Map<string, Promise<string>>();

/** Returns the folder that `make` fills, once per test run. */
export function builtOnce(name: string, make: Make): Promise<string> {
  const folder = join(inject('built'), name);
  const built = builds.get(folder) ?? buildAtomically(folder, make);
  builds.set(folder, built);
  return built;
}

/** If two processes race, the first result is kept. */
async function buildAtomically(folder: string, make: Make): Promise<string> {
  if (existsSync(folder)) return folder;
  const made = `${folder}.${process.pid}`;
  await make(made);
  try {
    renameSync(made, folder);
  } catch (error) {
    if (!['ENOTEMPTY', 'EEXIST'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    rmSync(made, { recursive: true });
  }
  return folder;
}
