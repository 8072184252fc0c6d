import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** Replaces a file atomically and flushes it to disk. Only its owner can read it. */
export function replaceFile(file: string, text: string): void {
  const draft = `${file}.${process.pid}`;
  rmSync(draft, { force: true }); // the mode applies only to new files
  writeFileSync(draft, text, { mode: 0o600, flush: true });
  renameDurably(draft, file);
}

/** Renames a file or folder so that the new name survives a power failure. */
export function renameDurably(from: string, to: string): void {
  renameSync(from, to);
  if (process.platform === 'win32') return; // cannot flush a folder
  const folder = openSync(dirname(to), 'r');
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}
