import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createStateFolder, findStateFolder } from './state-folder.ts';

let cwd: string;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-state-'));
});
afterEach(() => rmSync(cwd, { recursive: true, force: true }));

it('fails promptly if the folder cannot be created', { skip: process.platform !== 'linux' }, () => {
  expect(() => createStateFolder(cwd, '/proc/nope/deeper', false)).toThrow(
    'Cannot use the state folder /proc/nope/deeper',
  );
});

it('finds an existing state folder and never creates one', () => {
  expect(findStateFolder(cwd, '.lockkeeper', true)).toBeUndefined();
  expect(existsSync(join(cwd, '.lockkeeper'))).toBe(false);
  const created = createStateFolder(cwd, '.lockkeeper', true);
  expect(findStateFolder(cwd, '.lockkeeper', true)).toBe(created);
});
