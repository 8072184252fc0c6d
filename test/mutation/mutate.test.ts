import { expect, test } from 'vitest';
import { type Edit, insertBefore, moveBefore, replace, setCondition, setValue, skip } from './edits.ts';
import { applyEdit } from './mutate.ts';

const source = `// Multi-byte text must not shift offsets: ’ → 🔒
function withdraw(balance, amount) {
  // mutation-point: check
  if (amount > balance) return 'refused';
  // mutation-point: subtract
  const rest = balance - amount;
  // mutation-point: result
  // Another comment.
  return { rest };
}`;
const renamed = source
  .replaceAll('balance', 'a')
  .replaceAll('amount', 'b')
  .replaceAll('rest', 'c')
  .replace('{ c }', '{\n rest: c,\n}');

test.each<[Edit[], unknown]>([
  [[], 'refused'],
  [[skip('check')], { rest: -2 }],
  [[setCondition('check', '!($$)'), setValue('subtract', '$1')], { rest: 5 }],
  [[replace('check', '$_ > $target', '$$ * 2')], { rest: -2 }],
  [[skip('check'), replace('result', '{ rest: $value }', '$value')], -2],
  [[moveBefore('subtract', 'check'), insertBefore('check', 'return {{subtract}};')], -2],
])('%j has the same effect after renaming and reformatting', (edits, expected) => {
  for (const text of [source, renamed])
    expect(new Function(`${edits.reduce(applyEdit, text)}; return withdraw(3, 5);`)()).toEqual(expected);
});

test.each<[string, Edit, string]>([
  ['found 0', skip('missing'), source],
  ['found 2', skip('check'), source + source],
  ['no condition', setCondition('result', 'true'), source],
  ['no value', setValue('check', 'true'), source],
  ['no parameter 2', setValue('result', '$2'), source],
  ['0 matches', replace('check', '$_ < $_', 'true'), source],
  ['2 matches', replace('check', '$_ > $_', 'true'), source.replace('if (', 'if (amount > 0 && ')],
])('rejects an edit that does not fit: %s', (message, edit, text) => {
  expect(() => applyEdit(text, edit)).toThrow(message);
});
