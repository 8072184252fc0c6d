import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import setup from './start.ts';

/** Starts the script as a run does whose selected files are its test and another. */
function start(source: string) {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-spare-test-'));
  const script = join(folder, 'script.mjs');
  const tests = [join(folder, 'a.test.ts'), join(folder, 'b.test.ts')] as const;
  writeFileSync(script, source);
  writeFileSync(tests[0], `await collect${'Script'}('${script}');`);
  writeFileSync(tests[1], '');
  const provided: Record<string, string> = {};
  const teardown = setup({
    vitest: { state: { getPaths: () => tests } },
    provide: (_name: string, files: object) => Object.assign(provided, files),
  } as never);
  onTestFinished(async () => {
    await teardown();
    rmSync(folder, { recursive: true });
  });
  expect(Object.keys(provided)).toEqual([script]);
  return { file: String(provided[script]), teardown };
}

async function outcomeOf(source: string) {
  const { file } = start(source);
  await expect.poll(() => existsSync(file)).toBe(true);
  return JSON.parse(readFileSync(file, 'utf8'));
}

test('records what a script prints', async () => {
  expect(await outcomeOf('console.log(\'{"states":3}\');')).toEqual({ printed: { states: 3 } });
});

test('records a failure with its message, even after valid output', async () => {
  const outcome = await outcomeOf("console.log('{}'); throw new Error('no rest');");
  expect(outcome).toEqual({ failure: expect.stringContaining('no rest') });
});

test('ends a script that no test has waited for', async () => {
  const { file, teardown } = start('setInterval(() => {}, 1000);');
  await teardown();
  expect(existsSync(join(file, '..'))).toBe(false);
});
