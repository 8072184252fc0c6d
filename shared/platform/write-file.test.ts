import {
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { problemOf } from '../errors/error.ts';
import { readFileUpTo } from '../input/limits.ts';
import { readStreamUpTo } from '../input/read-bytes.ts';
import { createFile, replaceFile, writing } from './write-file.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lockkeeper-write-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const full = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
function* failsHalfWay() {
  yield 'half';
  throw full;
}

it('leaves no new file, and the old content, when the disk fills up', () => {
  writeFileSync(join(folder, 'old'), 'before');
  expect(() => writing('new', () => createFile(join(folder, 'new'), failsHalfWay()))).toThrow(
    'new cannot be written: the disk is full (ENOSPC).',
  );
  expect(() => replaceFile(join(folder, 'old'), failsHalfWay())).toThrow(full);
  expect([readdirSync(folder), readFileSync(join(folder, 'old'), 'utf8')]).toEqual([['old'], 'before']);
});

it('replaces the target of a link and keeps its permissions', () => {
  const [file, link] = [join(folder, 'file'), join(folder, 'link')];
  createFile(file, 'before', 0o640);
  symlinkSync(file, link);
  replaceFile(link, 'after');
  expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777, lstatSync(link).isSymbolicLink()]).toEqual([
    'after',
    0o640,
    true,
  ]);
});

it('never calls a full disk a bug', () => {
  expect(problemOf(full).code).toBe('WRITE_FAILED');
});

it('reads one byte past the limit of a large file or an endless stream', async () => {
  writeFileSync(join(folder, 'file'), 'abcdef');
  expect([3, 6].map((limit) => readFileUpTo(join(folder, 'file'), limit).toString())).toEqual(['abcd', 'abcdef']);
  async function* endless() {
    for (;;) yield 'abc';
  }
  expect((await readStreamUpTo(endless(), 4)).toString()).toBe('abcab');
});
