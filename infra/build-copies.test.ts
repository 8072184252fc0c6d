import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, globSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { copyBuild, removeUnusedCopies } from './build-copies.ts';

/** Replaces `dist` with a CLI that loads its only chunk when stdin ends. */
function rebuild(root: string, version: number): void {
  const dist = join(root, 'dist');
  rmSync(dist, { recursive: true, force: true });
  mkdirSync(join(dist, 'cli'), { recursive: true });
  writeFileSync(
    join(dist, 'cli/main.mjs'),
    `console.error('ready'); process.stdin.resume().on('end', () => import('./${version}.mjs'));`,
  );
  writeFileSync(join(dist, `cli/${version}.mjs`), `console.log('build ${version}');`);
  utimesSync(join(dist, 'cli/main.mjs'), version, version);
  copyBuild(root, dist);
  removeUnusedCopies(root);
  // A real builder exits here.
  for (const file of globSync(join(root, `*/users/${process.pid}`))) rmSync(file);
}

test('a running command keeps its chunks through rebuilds, and its copy is removed after it has ended', async () => {
  const root = mkdtempSync(join(tmpdir(), 'lockkeeper-rebuild-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const launcher = join(root, 'functions/cli/lockkeeper.mjs');
  cpSync(join(import.meta.dirname, '../functions/cli/lockkeeper.mjs'), launcher);
  const copies = (): string[] => globSync('dist.*', { cwd: root }).sort();
  rebuild(root, 1);
  const running = spawn(process.execPath, [launcher]);
  onTestFinished(() => void running.kill());
  await once(running.stderr, 'data');

  rebuild(root, 2);
  rebuild(root, 3);
  expect(copies()).toEqual(['dist.copy-1000', 'dist.copy-3000']);
  expect(execFileSync(process.execPath, [launcher], { stdio: 'pipe', encoding: 'utf8' })).toBe('build 3\n');
  running.stdin.end();
  const [output] = await Promise.all([running.stdout.toArray(), once(running, 'close')]);
  expect(output.join('')).toBe('build 1\n');

  rebuild(root, 4);
  expect(copies()).toEqual(['dist.copy-4000']);
});
