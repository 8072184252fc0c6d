/** Finds the usual ways in which a test comes to depend on the machine's speed. It reads text, so it cannot find every race. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { filesMatching, testFiles } from '../../suites.ts';

const root = join(import.meta.dirname, '../../..');
const shortestHangGuardMs = 120_000;

const rules: Readonly<Record<string, RegExp>> = {
  'measures elapsed time; assert counts or simulated time':
    /performance\.now\(|process\.(hrtime|uptime|cpuUsage)|expect\(+Date\.now\(\) - /,
  'sleeps; wait for an event or use expect.poll':
    /await (setTimeout|sleep|delay|systemClock\.sleep)\(|new Promise.*setTimeout\(|import \{ setTimeout as /,
  'relies on latency; hold the request and release it': /control\.rule\(.*latencyMs/,
  'waits for one second at most; use expect.poll': /vi\.wait(For|Until)\((?!.*(timeout|, \w+\);$)).*\);$/,
};
const timeOut =
  /(?:^ {0,4}\}, |\bwithinMs(?::| =) |\b(?:runOf|runsAtRest|\w+AndRun)\(.*, (?=\d+_000\))|\{ timeout: |AbortSignal\.timeout\()(\d[\d_]+)/;

/** What is wrong with each line, except those below a `// real-time: <reason>` comment. */
function problemsIn(source: string): string[] {
  return source.split('\n').flatMap((line, index, lines) => {
    if (/\/\/ real-time: \S/.test(lines[index - 1] ?? '')) return [];
    const problems = Object.entries(rules).flatMap(([problem, pattern]) => (pattern.test(line) ? [problem] : []));
    const simulated = /\{ clock\b/.test(line);
    if (!simulated && Number(timeOut.exec(line)?.[1]?.replaceAll('_', '')) < shortestHangGuardMs)
      problems.push('has a short time-out; use the default');
    return problems.map((problem) => `${index + 1} ${problem}`);
  });
}

const problemsOf = (files: readonly string[]): string[] =>
  files.flatMap((file) => problemsIn(readFileSync(join(root, file), 'utf8')).map((problem) => `${file}:${problem}`));

test('no test measures elapsed time, sleeps or sets a short time-out', () => {
  const files = testFiles.filter((file) => join(root, file) !== import.meta.filename);
  expect(files.length).toBeGreaterThan(300);
  expect(problemsOf(files)).toEqual([]);
});

test('no harness sets a short time-out', () => {
  const files = filesMatching([
    'test/**/!(*.test).ts',
    'functions/demo/**/*.ts',
    '{functions,infra,shared}/**/*.fixture.ts',
  ]);
  // Harnesses may poll, and benchmarks may measure.
  expect(problemsOf(files).filter((problem) => problem.includes('short time-out'))).toEqual([]);
});

test.each([
  'await stage.runOf(sha, undefined, 60_000);',
  'const started = performance.now();',
  'expect(Date.now() - started).toBeLessThan(90_000);',
  'await setTimeout(50);',
  'await new Promise((resolve) => setTimeout(resolve, 20));',
  "sim.control.rule({ provider: 'neon', latencyMs: 800 });",
  'await vi.waitFor(() => expect(done).toBe(true));',
  'await stack.idle({ withinMs: 5_000 });',
  'await fetch(url, { signal: AbortSignal.timeout(150) });',
  '  }, 30_000);',
])('%s is refused', (line) => {
  expect(problemsIn(line)).toHaveLength(1);
});

test.each([
  'await retry(send, { clock, withinMs: 2500 });',
  'await clock.sleep(1_000);',
  'await expect.poll(() => done).toBe(true);',
  'await vi.waitUntil(look, { timeout: 300_000 });',
  '// real-time: the server never answers.\nAbortSignal.timeout(10);',
])('%s is allowed', (source) => {
  expect(problemsIn(source)).toEqual([]);
});
