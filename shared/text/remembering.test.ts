import { expect, test } from 'vitest';
import { remembering } from './remembering.ts';

test('computes again only what was used least recently', () => {
  const computed: string[] = [];
  const length = remembering((text) => (computed.push(text) && text.length) || undefined, 2);
  expect(['', 'bb', '', 'ccc', '', 'bb'].map(length)).toEqual([undefined, 2, undefined, 3, undefined, 2]);
  expect(computed).toEqual(['', 'bb', 'ccc', 'bb']);
});
