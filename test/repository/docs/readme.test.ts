import { expect, onTestFinished, test } from 'vitest';
import { playForLeaks } from '../../scenarios/play.ts';
import { scenarioSchema } from '../../scenarios/scenario.ts';
import { openCloud } from '../../support/harness/cloud.ts';
import { fencesOf } from './fences.ts';

const example = (language: string): string => fencesOf('README.md').find(({ info }) => info === language)?.body ?? '';

/** Replaces times, ids and digests, which vary between runs. */
const normalize = (text: string): string =>
  text
    .replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d/g, 'TIME')
    .replaceAll(/\b[0-9a-f]{7,64}\b/g, 'ID')
    .trim();

test('the README shows the real output of its plan', async () => {
  const cloud = await openCloud();
  onTestFinished(() => cloud.stop());
  const [prompt = '', ...shown] = example('console').split('\n');
  const scenario = scenarioSchema.parse({
    name: 'The plan in the README requests approval',
    host: 'machine',
    plan: example('yaml'),
    steps: [
      { main: true, unheard: true },
      { command: prompt.replace('$ lockkeeper ', ''), expect: { exit: 2 } },
    ],
  });

  const { leaks, fixture } = await playForLeaks(cloud, scenario, new Map());
  const printed = fixture.printed.find((text) => !text.startsWith('{"')) ?? '';
  expect(leaks).toEqual([]);
  // A line with only an ellipsis marks omitted output.
  for (const part of shown.join('\n').split(/^…$/m)) expect(normalize(printed), printed).toContain(normalize(part));
});
