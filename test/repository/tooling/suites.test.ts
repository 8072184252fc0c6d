import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { areaNames, areas } from '../../night/areas.ts';
import { filesMatching, nightAreaOf, slowPatterns, storyPatterns, suiteOf } from '../../suites.ts';

const root = join(import.meta.dirname, '../../..');
const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { scripts: Record<string, string> };

/** The files that Vitest selects with the arguments of an npm script. */
function filesOf(script: string, area = ''): string[] {
  const args = scripts[script]?.split('vitest run ')[1]?.split(' ') ?? [];
  const listed = execFileSync(
    process.execPath,
    ['node_modules/vitest/vitest.mjs', 'list', '--filesOnly', ...args, '--json'],
    { cwd: root, encoding: 'utf8', env: { ...process.env, LOCKKEEPER_NIGHT_AREA: area } },
  );
  return (JSON.parse(listed) as { file: string }[]).map(({ file }) => relative(root, file));
}

let quick: string[];
let full: string[];
let night: string[];
beforeAll(() => {
  [quick, full, night] = [filesOf('test'), filesOf('test:full'), filesOf('test:night')];
});

test('every test file runs in exactly one of npm test, test:full and test:night', () => {
  const all = globSync('**/*.test.{ts,mts,js,mjs}', {
    cwd: root,
    exclude: ['node_modules', 'dist*', 'cdk.out', 'coverage'],
  });
  expect([...quick, ...full, ...night].sort()).toEqual(all.sort());
});

test('every file of the night runs in exactly one area, and no area is empty', () => {
  const byArea = areaNames.map((area) => filesOf('test:night', area));
  expect(byArea.flat().sort()).toEqual(night.toSorted());
  expect(areaNames.filter((_, at) => byArea[at]?.length === 0)).toEqual([]);
});

test('all scenarios, and a story each for Terraform, PostgreSQL, the browser and the installation, run before a merge', () => {
  expect(night.filter((file) => file.startsWith('test/scenarios/'))).toEqual([]);
  expect(full).toEqual(
    expect.arrayContaining([
      'functions/tool-job/terraform/real.full.test.ts',
      'test/e2e/postgres/story.full.test.ts',
      'test/e2e/ui/console.full.test.ts',
      'test/e2e/webhooks.test.ts',
    ]),
  );
});

test('npm run test:searches runs every file that draws a sample', () => {
  const draws = /\b(searchSize|isDrawn|sweepFaults)\(/;
  const sampled = [...quick, ...full, ...night].filter((file) => draws.test(readFileSync(join(root, file), 'utf8')));
  expect(sampled).toContain('test/simulation/interleaving/interleave.test.ts');
  expect(filesOf('test:searches')).toEqual(expect.arrayContaining(sampled));
});

test('npm test includes an end-to-end release and the upgrade tests', () => {
  expect(quick).toEqual(expect.arrayContaining(['test/e2e/cli.test.ts', 'test/upgrade/upgrade.test.ts']));
});

test('a new file runs in npm test unless it is named *.full.test.ts', () => {
  expect(['shared/new.test.ts', 'shared/new.full.test.ts'].map(suiteOf)).toEqual(['quick', 'full']);
});

test('a new slow file runs at night if an area has its folder', () => {
  const files = ['functions/tool-job/kubernetes/new.full.test.ts', 'functions/tool-job/new.full.test.ts'];
  expect(files.map(suiteOf)).toEqual(['night', 'night']);
  expect(files.map(nightAreaOf)).toEqual(['kubernetes', 'stacks']);
});

test('every pattern of the suites and areas matches a file', () => {
  const ofAreas = Object.values(areas).flatMap(({ tests, covers }) => [...tests, ...covers]);
  const patterns = [...slowPatterns, ...storyPatterns, ...ofAreas];
  expect(patterns.filter((pattern) => filesMatching([pattern]).length === 0)).toEqual([]);
});
