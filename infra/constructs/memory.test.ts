import { expect, test } from 'vitest';
import { kindsByType } from '../local/resources/kinds.ts';
import type { Endpoints } from '../local/template/endpoints.ts';
import { templateSchema } from '../local/template/template.ts';
import { modelOf } from '../local/template/template-model.ts';
import { synthesizeTemplate, type Template } from '../template.ts';
import { ENTRY_METADATA } from './entry-function.ts';
import { checkMemoryCap } from './settings.ts';
import { awsTiming } from './timing.ts';

const template = synthesizeTemplate({ timing: awsTiming, console: true });
const full = {
  'github-webhook': 512,
  'slack-interaction': 1024,
  'cli-api': 1024,
  schedule: 512,
  'run-controller': 2048,
  'line-worker': 1024,
  'dead-letter': 512,
  console: 1024,
};
const within = (cap: number): object =>
  Object.fromEntries(Object.entries(full).map(([entry, size]) => [entry, Math.min(size, cap)]));

function sizesIn(from: Template, parameters: Record<string, string> = {}): object {
  const functions = modelOf(templateSchema.parse(from), kindsByType, {} as Endpoints, parameters).resources.filter(
    ({ type }) => type === 'AWS::Lambda::Function',
  );
  return Object.fromEntries(
    functions.map(({ metadata, properties }) => [metadata[ENTRY_METADATA], properties['MemorySize']]),
  );
}

test('the functions have their full size by default', () => {
  expect(sizesIn(template)).toEqual(full);
});

test.each([512, 1024, 2048])('the parameter caps every function at %i MB', (cap) => {
  expect(sizesIn(template, { MaxFunctionMemory: String(cap) })).toEqual(within(cap));
});

test('the prop replaces the parameter, and keeps the logical ids', () => {
  const fixed = synthesizeTemplate({ timing: awsTiming, console: true, maxFunctionMemory: 512 });
  expect(sizesIn(fixed)).toEqual(within(512));
  expect(fixed.Parameters).not.toHaveProperty('MaxFunctionMemory');
  expect(fixed.Outputs?.['MaxFunctionMemory']).toEqual({ Value: '512' });
  expect(Object.keys(fixed.Resources)).toEqual(Object.keys(template.Resources));
});

test.each([511, 0, 10_241, 600.5, Number.NaN, '512', null])('a cap of %s is refused', (cap) => {
  expect(() => checkMemoryCap(cap, 'cap')).toThrow('from 512 to 10240');
});
