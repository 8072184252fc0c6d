import { expect, test } from 'vitest';
import { findRepeated } from './respelled.ts';
import type { ItemRecall } from './spec.ts';

const recall = { name: '10.0.0.1/32' } as ItemRecall;

test('only a new item that every write has added is the line’s own', () => {
  expect(findRepeated(recall, [], ['theirs', '10.0.0.1', '10.0.0.1'], 2)?.name).toBe('10.0.0.1');
  expect(findRepeated(recall, [], ['theirs'], 1)).toBeUndefined();
  expect(findRepeated(recall, ['theirs'], ['theirs', 'theirs'], 2)).toBeUndefined();
});
