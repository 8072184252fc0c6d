import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { parsePs, processLister, psLister } from './processes.ts';

test.each([
  ['the system’s way', processLister],
  ['ps', psLister],
])('a tree is measured with its grandchildren, and without others, by %s', async (_name, lister) => {
  const hog = 'globalThis.kept = Buffer.alloc(2 ** 27, 1); console.log(process.pid); process.stdin.resume()';
  const shell = spawn('/bin/sh', ['-c', '"$0" -e "$1"; true', process.execPath, hog]);
  onTestFinished(() => void shell.stdin.end());
  const pid = Number(String((await once(shell.stdout, 'data'))[0]));
  const tree = await lister(shell.pid as number)();
  expect(tree).toMatchObject([{ pid: shell.pid }, { pid, parent: shell.pid }]);
  expect(Math.floor((tree[1]?.bytes ?? 0) / 2 ** 27)).toBe(1);
});

test('the times of macOS and Linux are read', () => {
  expect(parsePs('    1     0  12 61:02.50\n 70 1 3 1-00:01:02\n')).toEqual([
    { pid: 1, parent: 0, bytes: 12_288, cpuMs: 3_662_500 },
    { pid: 70, parent: 1, bytes: 3072, cpuMs: 86_462_000 },
  ]);
});
