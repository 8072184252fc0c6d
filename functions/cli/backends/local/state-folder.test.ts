import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createStateFolder, folderToRead } from './state-folder.ts';

let cwd: string;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-state-'));
});
afterEach(() => rmSync(cwd, { recursive: true, force: true }));

it('fails promptly if the folder cannot be created', { skip: process.platform !== 'linux' }, () => {
  expect(() => createStateFolder(cwd, '/proc/nope/deeper', false)).toThrow('Cannot use the state folder /proc/nope/deeper');
});

it('creates no state folder for a read, and removes the temporary one', () => {
  const { folder, leave } = folderToRead(cwd, '.lockkeeper', true);
  expect(existsSync(folder)).toBe(true);
  leave();
  expect([existsSync(folder), existsSync(join(cwd, '.lockkeeper'))]).toEqual([false, false]);
});

it('reads an existing state folder', () => {
  const made = createStateFolder(cwd, '.lockkeeper', true);
  const { folder, leave } = folderToRead(cwd, '.lockkeeper', true);
  leave();
  expect([folder, existsSync(folder)]).toEqual([made, true]);
});
