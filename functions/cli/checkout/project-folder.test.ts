import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { CommandName } from '../command-table.ts';
import { atHome } from './project-folder.ts';

let top: string;
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'lockkeeper-home-'));
  mkdirSync(join(top, '.git'));
  mkdirSync(join(top, 'apps', 'web'), { recursive: true });
});
afterEach(() => rmSync(top, { recursive: true, force: true }));

const typed = (folder: string, flags: { plan?: string; stateDir?: string; command?: CommandName } = {}) =>
  atHome(join(top, folder), { command: 'show', plan: 'release.plan.yaml', stateDir: '.lockkeeper', ...flags });

it('uses the repository root from a subfolder', () => {
  expect(typed('apps/web')).toMatchObject({ cwd: top, invocation: { plan: 'release.plan.yaml', stateDir: '.lockkeeper' } });
});

it('prefers the nearest plan file, then the nearest state', () => {
  mkdirSync(join(top, '.lockkeeper'));
  expect(typed('apps/web').cwd).toBe(top);
  writeFileSync(join(top, 'apps', 'release.plan.yaml'), '');
  expect(typed('apps/web').cwd).toBe(join(top, 'apps'));
});

it('resolves explicit paths from the starting folder', () => {
  expect(typed('apps/web', { plan: '../other.yaml', stateDir: '../state' })).toMatchObject({
    cwd: top,
    invocation: { plan: 'apps/other.yaml', stateDir: join(top, 'apps', 'state') },
  });
});

it('runs a first init in the starting folder', () => {
  expect(typed('apps/web', { command: 'init' }).cwd).toBe(join(top, 'apps', 'web'));
});

it('uses the starting folder outside a repository', () => {
  rmSync(join(top, '.git'), { recursive: true });
  expect(typed('apps/web').cwd).toBe(join(top, 'apps', 'web'));
});
