import { beforeAll, expect, test } from 'vitest';
import { runScript } from '../../support/run-script.ts';
import { survivors, variants } from './variants.ts';

let found: Readonly<Record<string, readonly string[]>>;

beforeAll(async () => {
  found = await runScript('test/simulation/model/run-variants.ts');
});

test.each(variants.map((variant) => [variant.name, variant] as const))('%s: the model finds it', (name, variant) => {
  expect(found[name]?.[0]).toMatch(variant.breaks);
});

test.each(survivors.map(({ name, because }) => [name, because] as const))('%s: no violation, because %s', (name) => {
  expect(found[name]).toEqual([]);
});
