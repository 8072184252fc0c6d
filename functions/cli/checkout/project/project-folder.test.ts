import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { CommandName } from '../../command-table.ts';
import { chosenPlan } from '../../model/input.ts';
import { resolveProjectFolder } from './project-folder.ts';

let top: string;
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'lockkeeper-home-'));
  mkdirSync(join(top, '.git'));
  mkdirSync(join(top, 'apps', 'web'), { recursive: true });
});
afterEach(() => rmSync(top, { recursive: true, force: true }));

const resolveFrom = (folder: string, flags: { plan?: string; stateDir?: string; command?: CommandName } = {}) =>
  resolveProjectFolder(join(top, folder), {
    command: 'show',
    plan: 'release.plan.yaml',
    stateDir: '.lockkeeper',
    ...flags,
  });

it('uses the repository root from a subfolder', () => {
  expect(resolveFrom('apps/web')).toMatchObject({
    cwd: top,
    invocation: { plan: 'release.plan.yaml', stateDir: '.lockkeeper' },
  });
});

it('prefers the nearest plan file, then the nearest state', () => {
  mkdirSync(join(top, '.lockkeeper'));
  expect(resolveFrom('apps/web').cwd).toBe(top);
  writeFileSync(join(top, 'apps', 'release.plan.yaml'), '');
  expect(resolveFrom('apps/web').cwd).toBe(join(top, 'apps'));
});

it('resolves explicit paths from the starting folder', () => {
  expect(resolveFrom('apps/web', { plan: '../other.yaml', stateDir: '../state' })).toMatchObject({
    cwd: top,
    invocation: { plan: 'apps/other.yaml', stateDir: join(top, 'apps', 'state') },
  });
});

it.each([
  ['apps', 'apps/release.plan.yaml'],
  ['apps', './release.plan.yaml'],
  ['apps/web', '../release.plan.yaml'],
  ['apps/web', 'absolute'],
])('in %s, --plan %s counts as given', (folder, typed) => {
  const file = join(top, 'apps', 'release.plan.yaml');
  writeFileSync(file, '');
  const { cwd, invocation } = resolveFrom(folder, { plan: typed === 'absolute' ? file : typed });
  expect(join(cwd, chosenPlan(invocation) ?? 'none')).toBe(file);
  expect(chosenPlan(resolveFrom(folder).invocation)).toBeUndefined();
});

it('takes the default file’s other spelling from the project folder too', () => {
  writeFileSync(join(top, 'apps', 'release.plan.yml'), '');
  expect(resolveFrom('apps/web', { plan: 'release.plan.yml' })).toMatchObject({
    cwd: join(top, 'apps'),
    invocation: { plan: 'release.plan.yml' },
  });
});

it('runs a first init in the starting folder', () => {
  expect(resolveFrom('apps/web', { command: 'init' }).cwd).toBe(join(top, 'apps', 'web'));
});

it('uses the starting folder outside a repository', () => {
  rmSync(join(top, '.git'), { recursive: true });
  expect(resolveFrom('apps/web').cwd).toBe(join(top, 'apps', 'web'));
});
