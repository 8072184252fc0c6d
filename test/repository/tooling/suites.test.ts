import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { filesMatching, fullPatterns, longPatterns, suiteOf } from '../../suites.ts';

const root = join(import.meta.dirname, '../../..');
const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { scripts: Record<string, string> };

/** The files that Vitest selects with the arguments of an npm script. */
function filesOf(script: string): string[] {
  const args = scripts[script]?.split('vitest run ')[1]?.split(' ') ?? [];
  const listed = execFileSync(
    process.execPath,
    ['node_modules/vitest/vitest.mjs', 'list', '--filesOnly', ...args, '--json'],
    { cwd: root, encoding: 'utf8' },
  );
  return (JSON.parse(listed) as { file: string }[]).map(({ file }) => relative(root, file));
}

let quick: string[];
let full: string[];
beforeAll(() => {
  [quick, full] = [filesOf('test'), filesOf('test:full')];
});

test('every test file runs in exactly one of npm test and npm run test:full', () => {
  const all = globSync('**/*.test.{ts,mts,js,mjs}', {
    cwd: root,
    exclude: ['node_modules', 'dist*', 'cdk.out', 'coverage'],
  });
  expect([...quick, ...full].sort()).toEqual(all.sort());
});

test('npm run test:searches runs every file that draws a sample', () => {
  const draws = /\b(searchSize|isDrawn|sweepFaults)\(/;
  const sampled = [...quick, ...full].filter((file) => draws.test(readFileSync(join(root, file), 'utf8')));
  expect(sampled).toContain('test/aws/small-account.full.test.ts');
  expect(filesOf('test:searches')).toEqual(expect.arrayContaining(sampled));
});

test('npm test includes an end-to-end release and the upgrade tests', () => {
  expect(quick).toEqual(expect.arrayContaining(['test/e2e/cli.test.ts', 'test/upgrade/upgrade.test.ts']));
});

test('a new file runs in npm test unless it is named *.full.test.ts', () => {
  expect(['shared/new.test.ts', 'shared/new.full.test.ts'].map(suiteOf)).toEqual(['quick', 'full']);
});

test('every pattern of the full suite and of the long files matches a file', () => {
  expect([...fullPatterns, ...longPatterns].filter((pattern) => filesMatching([pattern]).length === 0)).toEqual([]);
});
