import { expect, test } from 'vitest';
import { assertReadableItem, unlessDamaged } from './damaged.ts';

test('a reader can do without a damaged item, but not without one of a newer format', () => {
  const read = (format: number) => () =>
    unlessDamaged(() => assertReadableItem({ pk: 'a', sk: 'b', format }, 'The item', 1, () => false));
  expect(read(1)).not.toThrow();
  expect(read(2)).toThrow(expect.objectContaining({ code: 'RECEIPT_VERSION' }));
});
