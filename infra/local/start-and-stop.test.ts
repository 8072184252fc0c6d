import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

test('nothing keeps the process alive after a stop', async () => {
  const child = spawn(process.execPath, [join(import.meta.dirname, 'start-and-stop.fixture.ts')], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  child.stdout.resume();
  onTestFinished(() => void child.kill());
  expect(await once(child, 'exit')).toEqual([0, null]);
});
