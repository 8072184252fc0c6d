import { closeSync, fsyncSync, openSync, renameSync } from 'node:fs';
import { dirname } from 'node:path';
import { replaceFile } from './write-file.ts';

/** Replaces a file atomically and flushes it to disk. Only its owner can read it. */
export function replaceDurably(file: string, text: string): void {
  replaceFile(file, text, 0o600);
  flushFolderOf(file);
}

/** Renames a file or folder so that the new name survives a power failure. */
export function renameDurably(from: string, to: string): void {
  renameSync(from, to);
  flushFolderOf(to);
}

function flushFolderOf(file: string): void {
  if (process.platform === 'win32') return; // cannot flush a folder
  const folder = openSync(dirname(file), 'r');
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}
