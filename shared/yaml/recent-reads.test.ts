import { expect, it, vi } from 'vitest';
import { recentReads } from './recent-reads.ts';

it('reads a file again only if its bytes or the other inputs differ', () => {
  const [recent, read] = [recentReads<object>(), vi.fn(() => ({}))];
  const first = recent(Buffer.from('a: 1'), 'plan', read);
  expect(recent(Buffer.from('a: 1'), 'plan', read)).toBe(first);
  recent(Buffer.from('a: 2'), 'plan', read);
  recent(Buffer.from('a: 1'), 'other', read);
  // Both are invalid UTF-8, and would decode to the same text.
  recent(Uint8Array.of(0xfe), 'plan', read);
  recent(Uint8Array.of(0xff), 'plan', read);
  expect(read).toHaveBeenCalledTimes(5);
});

it('keeps neither large files nor more than sixteen', () => {
  const [recent, read] = [recentReads<object>(), () => ({})];
  const large = 'x'.repeat(40_000);
  expect(recent(large, '', read)).not.toBe(recent(large, '', read));
  const first = recent('first', '', read);
  for (let n = 0; n < 16; n += 1) recent(String(n), '', read);
  expect(recent('first', '', read)).not.toBe(first);
});
