import { expect, test } from 'vitest';
import { literalValue } from '../params/created-fields.ts';
import { readResponse } from './action/response.ts';
import { captureItem } from './list-item/restore.ts';
import type { ItemRecall } from './list-item/spec.ts';
import { captureFields } from './resource/restore.ts';
import type { ResourceSpec } from './resource/spec.ts';

const item = { quota: { bytes: 2 ** 63 } };

test('a rounded number is not saved for a restore', () => {
  const fields = [{ field: '/quota', tree: literalValue(1) }];
  const spec = { update: { sendsFields: true }, match: [], fields, recall: {} } as unknown as ResourceSpec;
  expect(captureFields(spec, { item: { quota: 2 }, id: '1' })).toBeDefined();
  expect(captureFields(spec, { item, id: '1' })).toBeUndefined();
  expect(captureItem({} as ItemRecall, { name: 'a', held: item })).toBeUndefined();
});

test('a rounded number is not an output', () => {
  expect(() => readResponse({ outputs: { size: literalValue('/quota/bytes') } }, item)).toThrow('too large');
});
