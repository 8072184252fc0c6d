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
    // Only one process can create it.
    if (mkdirSync(staging, { recursive: true }) !== undefined) await buildAtomically(folder, staging, make);
    // real-time: another process is building.
    else await setTimeout(100);
  }
  return folder;
}

async function buildAtomically(folder: string, staging: string, make: Make): Promise<void> {
  try {
    if (existsSync(folder)) return;
    const made = join(staging, 'made');
    await make(made);
    renameSync(made, folder);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}
