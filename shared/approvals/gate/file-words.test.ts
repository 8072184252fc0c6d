import { expect, test } from 'vitest';
import type { ActiveLine } from '../../model/config/plan.ts';
import { editedWords, hasEdit, wordsIn } from './file-words.ts';
import { changesIn } from './line-changes.ts';
import { wordMark } from './refused-values.ts';

const lines = [
  { id: 'net', adapter: 'terraform', op: 'root', provider: {}, params: { path: 'infra' } },
] as unknown as ActiveLine[];
const commit = (text: string) => ({ lines, words: new Map([['net', wordsIn([Buffer.from(text)])]]) });

const editsIn = (text: string, refused: string[]) =>
  changesIn(wordMark, lines, refused)
    .filter((one) => hasEdit(commit(text).words, one))
    .map(({ value }) => value);

const block = (name: string, body: string) => `resource "thing" "${name}" {\n${body}\n}\n`;

const script = (a: string) => `run = <<EOT\npurge --paths /*\nEOT\na = "${a}"\nb = "*/*"`;
const pair = (a: number, b: number) => block('a', `public = ${a}`) + block('b', `public = ${b}`);

test.each([
  [
    'in a resource that has been created since',
    ['', block('b', 'mode = "open"'), block('b', 'mode = "shut"'), block('b', 'mode = "open"')],
    true,
  ],
  [
    'beside another item',
    ['a = []', 'a = ["0.0.0.0/0"]', 'a = ["10.0.0.0/8"]', 'a = [\n"10.0.0.0/8",\n"0.0.0.0/0",\n]'],
    true,
  ],
  ['as null', ['n = 1\nkms = "a"', 'n = 1\nkms = null', 'n = 2\nkms = "b"', 'n = 2\nkms = null'], true],
  ['through a local', ['a = "x"', 'a = "open"', 'a = "y"', 'locals { b = "open" }\na = local.b'], true],
  [
    'beside a setting that has the word',
    ['a = true\nb = false', 'a = true\nb = true', 'a = true\nb = 0', 'a = false\nb = true'],
    true,
  ],
  ['as the removal of a setting', ['n = 1\nguard = true', 'n = 1', 'n = 2\nguard = true', 'n = 2'], true],
  [
    'as a comment',
    ['n = 1\nguard = true', 'n = 1\n# guard = true', 'n = 2\nguard = true', 'n = 3\n/* guard = true */'],
    true,
  ],
  ['after a comment has named it', ['a = "x"', 'a = "open"', 'a = "y" // never open', 'a = "open"\nn = 1'], true],
  ['below a path with a star', [script('x'), script('open'), script('y'), `${script('open')}\nn = 1`], true],
  ['as a long comment', ['guard = 1', '/*\nguard = 1\n*/', 'guard = 2', 'n = 1\n/*\nguard = 2\n*/'], true],
  ['with a hash in its text', ['a = "x"', 'a = "x #open"', 'a = "x"', 'a = "x #open"\nn = 1'], true],
  ['from another resource', [pair(1, 0), pair(0, 1), `${pair(1, 0)}n = 1`, `${pair(0, 1)}n = 2`], true],
  ['in YAML', ['hosts:\n- a', 'hosts:\n- a\n- evil', 'hosts:\n- b', 'hosts: [b, evil]'], true],
  ['in JSON', ['{"a": 1, "b": 0}', '{"a": 0, "b": 0}', '{"a": 2, "b": 0}', '{"a":0,"b":3}'], true],
  ['as another value', ['tag = "v1"', 'tag = "v2"', 'tag = "v1"', 'tag = "v3"'], false],
  [
    'as another resource',
    [block('a', 'n = 1'), block('a', 'n = 2'), block('a', 'n = 1'), block('a', 'n = 1') + block('c', 'm = 1')],
    false,
  ],
  ['after its approval', ['tag = "v1"', 'tag = "v2"', 'tag = "v2"', 'tag = "v2"\nn = 1'], false],
] as const)('a rejected edit that returns %s', (_how, [before, rejected, approved, later], isStopped) => {
  const all = editedWords(commit(before), commit(rejected));
  const refused = all.filter((one) => !editsIn(approved, all).includes(one));
  expect(editsIn(later, refused).length > 0).toBe(isStopped);
});

test('a binary file has no words, and a huge one does not hide the others', () => {
  const small = Buffer.from('a = 1');
  expect(wordsIn([Buffer.alloc(2 << 20, 'b '), Buffer.from('c = \0'), small])).toEqual(wordsIn([small]));
});
