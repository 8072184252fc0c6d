/** Follows each kind of suggestion that a selection of the scenarios prints. The night plays them all. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { codes } from '../../../shared/errors/codes.ts';
import { type ClockedCloud, openCloud } from '../../support/harness/cloud.ts';
import { isDrawn } from '../../support/search-size.ts';
import { scenarioFiles, scenarioIn } from '../run-files.ts';
import { followScenario, kindOf } from './follow-scenario.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud('direct');
});
afterAll(() => cloud.stop());

const followed = new Set<string>();
const folder = join(import.meta.dirname, '..');

/** Playing all scenarios takes minutes. Selects each that is the first to name a code, a status or a command. A run before a merge plays half of those. */
function selectFiles(): string[] {
  const names = new RegExp(
    `\\b(${Object.keys(codes).join('|')})\\b|(status|command): [a-z-]+|lockkeeper ((run|resource|env|state|drift) )?[a-z-]+|\\borphan\\b`,
    'g',
  );
  const named = new Set<string>();
  const first = scenarioFiles().filter((file) => {
    const [text, before] = [readFileSync(join(folder, file), 'utf8'), named.size];
    for (const [name] of text.matchAll(names)) named.add(`${text.includes('host: machine')} ${name}`);
    return named.size > before || file.startsWith('advice');
  });
  return first.filter((file, at) => file.startsWith('advice') || isDrawn(at, 2));
}

it.each(selectFiles())('the advice in %s makes progress without loss', async (file) => {
  const faults = await followScenario(cloud, scenarioIn(file), kindOf, followed);
  expect(faults, faults.join('\n')).toEqual([]);
});
