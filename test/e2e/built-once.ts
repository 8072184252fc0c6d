import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { inject } from 'vitest';

type Make = (folder: string) => Promise<unknown>;

/** Returns the folder that `make` fills, once per test run. Other callers wait for it, and the next one tries again if it fails. */
export async function builtOnce(name: string, make: Make): Promise<string> {
  const folder = join(inject('built'), name);
  const staging = `${folder}.staging`;
  while (!existsSync(folder)) {
    // The staging folder is the lock: only one caller can create it.
    if (mkdirSync(staging, { recursive: true }) !== undefined) await buildAtomically(folder, staging, make);
    // real-time: polls until another test process has finished the build.
    else await setTimeout(100);
  }
  return folder;
}

async function buildAtomically(folder: string, staging: string, make: Make): Promise<void> {
  try {
    if (existsSync(folder)) return;
    await make(staging);
    renameSync(staging, folder);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}
