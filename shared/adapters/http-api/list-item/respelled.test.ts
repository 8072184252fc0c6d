import { expect, test } from 'vitest';
import { withoutItem } from './collection.ts';
import { findRepeated } from './parent.ts';
import type { ItemRecall } from './spec.ts';

const recall = { name: '10.0.0.1/32' } as ItemRecall;

test('only an item that every write has added is the line’s own', () => {
  expect(findRepeated(recall, [], ['theirs', '10.0.0.1', '10.0.0.1'], 2)?.name).toBe('10.0.0.1');
  expect(findRepeated(recall, [], ['theirs'], 1)).toBeUndefined();
  expect(findRepeated(recall, ['theirs'], ['theirs', 'theirs'], 2)).toBeUndefined();
});

test('copies of an item that was already there are removed, and the item stays', () => {
  const after = ['10.0.0.1', 'theirs', '10.0.0.1', '10.0.0.1'];
  expect(findRepeated(recall, after.slice(0, 2), after, 2)?.name).toBe('10.0.0.1');
  expect(withoutItem(after, recall, '10.0.0.1', 1)).toEqual(['10.0.0.1', 'theirs']);
  expect(withoutItem('a,b,a', { shape: 'delimited' }, 'a', 1)).toBe('a,b');
});
