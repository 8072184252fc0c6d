import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterAll, expect, test } from 'vitest';
import { parseDriftFile } from '../../web-app/views/drift-file.ts';
import { openDriftInput } from './drift-input.ts';

const sample = (name: string): Buffer =>
  readFileSync(join(import.meta.dirname, '../../../test/upgrade/drift/0.1.0', name));
const [stream, document] = [sample('stream.ndjson'), sample('every-status.json')];
const cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-drift-input-'));
afterAll(() => rmSync(cwd, { recursive: true }));

test.each([
  ['a stream is shown as it arrives', stream, true],
  ['a document is shown once it ends', document, false],
])('on stdin, %s', async (_title, bytes, showsPart) => {
  const pipe = new PassThrough();
  const { name, read } = await openDriftInput('-', { cwd, stdin: () => pipe });
  expect((await read()).blocks).toEqual([]);
  pipe.write(bytes.subarray(0, -20));
  await expect.poll(async () => (await read()).blocks.length > 0).toBe(showsPart);
  expect((await read()).warnings.join()).toContain('still arriving');
  pipe.end(bytes.subarray(-20));
  await expect.poll(read).toEqual(parseDriftFile(name, bytes));
});

test.each(['', 'Error: no backend\n'])('stdin that ends after %j is an error, not a clean result', async (text) => {
  const { read } = await openDriftInput('-', { cwd, stdin: () => new PassThrough().end(text) });
  await expect.poll(() => read().catch(({ code }) => code)).toBe('DRIFT_INPUT_INVALID');
});

test('a named pipe can be viewed more than once', async () => {
  execFileSync('mkfifo', ['pipe'], { cwd });
  const { read } = await openDriftInput('pipe', { cwd });
  writeFileSync(join(cwd, 'pipe'), document);
  await expect.poll(read).toEqual(parseDriftFile('pipe', document));
  expect((await read()).blocks).not.toEqual([]);
});

test('a file is read again for each view', async () => {
  writeFileSync(join(cwd, 'file'), stream);
  const { read } = await openDriftInput('file', { cwd });
  writeFileSync(join(cwd, 'file'), document);
  expect(await read()).toEqual(parseDriftFile('file', document));
});

test.each([
  ['-', 'Nothing is piped'],
  ['missing', 'ENOENT'],
  ['.', 'EISDIR'],
])('%s is refused in a terminal', async (argument, message) => {
  await expect(
    openDriftInput(argument, { cwd, stdin: () => Object.assign(new PassThrough(), { isTTY: true }) }),
  ).rejects.toThrow(message);
});
