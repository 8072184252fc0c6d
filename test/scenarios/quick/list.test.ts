import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { codesIn } from '../codes-expected.ts';
import { areaOf, scenarioFiles, scenarioIn } from '../run-files.ts';
import { moveOf } from '../scenario.ts';
import { quickFiles, quickGroups } from './list.ts';

const all = scenarioFiles();

it('names only scenarios that exist, each once', () => {
  expect(quickFiles.toSorted()).toEqual(all.filter((file) => quickFiles.includes(file)));
});

it.each(Object.keys(quickGroups))('has a test file that plays the group %s', (group) => {
  expect(readFileSync(join(import.meta.dirname, `${group}.test.ts`), 'utf8')).toContain(
    `testScenarios(quickGroups.${group});`,
  );
});

it.each<[string, (file: string) => string[]]>([
  ['area', (file) => [areaOf(file)]],
  ['error code', (file) => codesIn(scenarioIn(file))],
  ['move', (file) => scenarioIn(file).steps.map((step) => moveOf(step).name)],
])('has a scenario for every %s that any scenario has', (_what, shownBy) => {
  const covered = new Set(quickFiles.flatMap(shownBy));
  const missing = all.flatMap((file) => shownBy(file).flatMap((one) => (covered.has(one) ? [] : `${one} in ${file}`)));
  expect(missing, 'add one such scenario to test/scenarios/quick/list.ts').toEqual([]);
});
