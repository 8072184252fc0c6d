import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const isThere = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};

test('a build is killed when the emulator process dies (P9)', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-killed-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const file = join(folder, 'job.mjs');
  writeFileSync(file, 'setInterval(() => {}, 1000);');
  const emulator = spawn(process.execPath, [join(import.meta.dirname, 'killed.fixture.ts'), file], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [said] = (await once(emulator.stdout, 'data')) as [Buffer];
  const build = Number(said.toString());
  expect(isThere(build)).toBe(true);
  emulator.kill('SIGKILL');
  await once(emulator, 'exit');
  await expect.poll(() => isThere(build)).toBe(false);
});
