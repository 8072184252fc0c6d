import { expect, it } from 'vitest';
import { painter } from '../terminal/paint.ts';
import { wrapLines } from './wrap.ts';

it('keeps words whole and indents continuation rows', () => {
  expect(wrapLines('  error PLAN_MISSING There is no plan.\nshort', 20)).toBe(
    '  error PLAN_MISSING\n    There is no\n    plan.\nshort',
  );
  expect(wrapLines('x'.repeat(40), 20)).toBe('x'.repeat(40));
});

it('keeps commands whole and ignores unmatched backticks', () => {
  expect(wrapLines('Type `lockkeeper plan --sim` or nothing.', 14)).toBe(
    'Type\n  `lockkeeper plan --sim`\n  or nothing.',
  );
  expect(wrapLines('    lockkeeper plan --sim', 14)).toBe('    lockkeeper plan --sim');
  expect(wrapLines('a ` b c', 3)).toBe('a `\n  b\n  c');
});

it('does not count colours', () => {
  const text = `${painter(true)('bad', 'error')} PLAN_MISSING`;
  expect(wrapLines(text, 18)).toBe(text);
});

it('does not wrap without a width', () => {
  const text = 'word '.repeat(100);
  expect(wrapLines(text)).toBe(text);
});
