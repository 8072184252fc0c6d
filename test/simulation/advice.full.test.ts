/** Takes every step that the end of each scenario offers, in each channel, and one of each kind that it offers on the way. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { followScenario, kindOf, type Printed } from '../scenarios/advice/follow-scenario.ts';
import { scenarioFiles, scenarioIn } from '../scenarios/run-files.ts';
import { type ClockedCloud, openCloud } from '../support/harness/cloud.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud('direct');
});
afterAll(() => cloud.stop());

const followed = new Set<string>();

it.each(scenarioFiles())('the advice in %s changes the situation without loss', async (file) => {
  const keyOf = (printed: Printed): string =>
    printed.isLast ? `${file} ${printed.suggestion.command}` : kindOf(printed);
  const faults = await followScenario(cloud, scenarioIn(file), keyOf, followed);
  expect(faults, faults.join('\n')).toEqual([]);
});
