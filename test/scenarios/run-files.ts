import { globSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { type ClockedCloud, openCloud, type Transport } from '../support/harness/cloud.ts';
import type { Scenario } from './options.ts';
import { play } from './play.ts';
import { readScenario } from './scenario.ts';

/** Sorted paths, relative to the scenarios folder. */
export const scenarioFiles = (): string[] =>
  globSync('**/*.yaml', { cwd: import.meta.dirname, exclude: ['decisions/table.yaml'] }).sort();

const parsed = new Map<string, Scenario>();

/** The scenario at one of those paths. Test files that share a process share it too, so do not change it. */
export function scenarioIn(file: string): Scenario {
  const scenario = parsed.get(file) ?? readScenario(join(import.meta.dirname, file));
  parsed.set(file, scenario);
  return scenario;
}

export const areaOf = (file: string): string => file.split('/')[0] ?? '';

export const titleOf = ({ name, rules }: Scenario): string =>
  rules.length > 0 ? `${name} (${rules.join(', ')})` : name;

/** Registers a test for each scenario. */
export function testScenarios(files: readonly string[], transport?: Transport): void {
  let cloud: ClockedCloud;
  beforeAll(async () => {
    cloud = await openCloud(transport);
  });
  afterAll(() => cloud.stop());

  for (const file of files)
    describe(file, () => {
      const scenario = scenarioIn(file);
      it(titleOf(scenario), () => play(cloud, scenario));
    });
}
