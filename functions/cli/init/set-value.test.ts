import { expect, test } from 'vitest';
import { setValue } from './set-value.ts';

test.each([
  ['a missing block', 'v: 1\n', 'v: 1\na:\n  b: true\n'],
  ['no newline at the end', 'v: 1', 'v: 1\na:\n  b: true'],
  ['comments', 'a:\n    x: 1 # one\n    # two\nz: 2\n', 'a:\n    x: 1 # one\n    b: true\n    # two\nz: 2\n'],
  ['a nested last value', 'a:\n  x:\n    - 1\n    - 2\nz: 2\n', 'a:\n  x:\n    - 1\n    - 2\n  b: true\nz: 2\n'],
  ['Windows and a byte-order mark', '\uFEFFv: 1\r\n', '\uFEFFv: 1\r\na:\r\n  b: true\r\n'],
  ['empty braces', 'a: {} # why\n', 'a: { b: true } # why\n'],
  ['braces', 'a: { x: 1, }\n', 'a: { x: 1, b: true, }\n'],
  ['JSON', '{"v": 1}', '{"v": 1, a: { b: true }}'],
  ['another value', 'a:\n  b: false # off\n', 'a:\n  b: true # off\n'],
  ['an empty value', 'a:\nz: 2\n', 'a: { b: true }\nz: 2\n'],
  ['a list in block style', 'a:\n  b:\n  - 1\n  - 2\n  c: 3\n', 'a:\n  b:\n    true\n  c: 3\n'],
])('a value is set in a file with %s', (_, before, after) => {
  expect(setValue(before, ['a', 'b'], true)).toBe(after);
});

test.each([
  ['share it with another key', 'a: &both { x: 1 }\nz: *both\n'],
  ['lose what an alias gives', 'z: &both { x: 1 }\na: *both\n'],
  ['hide what a merge key gives', 'z: &base { a: { x: 1 } }\n<<: *base\n'],
])('a value is not set if that would %s', (_, text) => {
  expect(setValue(text, ['a', 'b'], true)).toBeUndefined();
});
