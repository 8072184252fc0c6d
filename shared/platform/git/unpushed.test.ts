import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { gitIn } from './git.ts';
import { isUnpushed } from './unpushed.ts';

it('calls a branch unpushed only when the checkout can tell', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'unpushed-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const git = gitIn(folder, {
    settings: ['-c', 'user.name=test', '-c', 'user.email=test@example.test', '-c', 'commit.gpgsign=false'],
  });
  await git.run('init', '--bare', 'remote.git');
  await git.run('init', '-b', 'feat/x');
  await git.run('commit', '--allow-empty', '-m', 'first');
  expect(await isUnpushed(git, 'feat/x'), 'no remote').toBe(false);
  await git.run('remote', 'add', '-t', 'main', 'origin', join(folder, 'remote.git'));
  expect(await isUnpushed(git, 'feat/x'), 'single-branch clone').toBe(false);
  await git.run('remote', 'set-branches', 'origin', '*');
  expect(await isUnpushed(git, 'feat/x')).toBe(true);
  expect(await isUnpushed(git, 'other'), 'no local branch, as in CI').toBe(false);
  await git.run('push', 'origin', 'HEAD');
  expect(await isUnpushed(git, 'feat/x')).toBe(false);
});
