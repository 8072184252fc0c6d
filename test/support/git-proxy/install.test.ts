import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

const run = (...flags: string[]) =>
  JSON.parse(
    execFileSync(process.execPath, [...flags, 'calls.fixture.ts'], { cwd: import.meta.dirname, encoding: 'utf8' }),
  );

test('git gives the same output and errors through the helpers, which end with their parent', () => {
  const { isProxied, outcomes } = run();
  expect([isProxied, outcomes]).toEqual([
    false,
    expect.arrayContaining(['a later value\n', expect.objectContaining({ code: 3 })]),
  ]);
  expect(run('--import=./install.ts')).toEqual({ isProxied: process.platform === 'linux', outcomes });
});
