import { expect, test } from 'vitest';
import { formatMemory, parseMemory } from './memory-size.ts';

test.each([
  ['4GiB', 2 ** 32, '4 GiB'],
  ['4G', 2 ** 32, '4 GiB'],
  ['4gi', 2 ** 32, '4 GiB'],
  ['1.5 GiB', 3 * 2 ** 29, '1.5 GiB'],
  ['512MiB', 2 ** 29, '512 MiB'],
  ['4GB', 4e9, '3.73 GiB'],
])('%s is %i bytes, and is shown as %s', (text, bytes, shown) => {
  expect([parseMemory(text), formatMemory(bytes)]).toEqual([bytes, shown]);
});

test.each(['', '4', '4096', '0G', '-1G', 'G', '4GiBs', '1e3M', '4,5G', '50%', '4K'])('%j is no size', (text) => {
  expect(parseMemory(text)).toBeUndefined();
});
