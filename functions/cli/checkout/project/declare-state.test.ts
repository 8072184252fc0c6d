import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { declareState } from './declare-state.ts';

const setting = "state: { store: postgres, id: '0123' }";

test.each([
  [
    'comments',
    '# Ours\nversion: 1 # one\nchecks: always\n',
    'added',
    `# Ours\nversion: 1 # one\n${setting}\nchecks: always\n`,
  ],
  ['a BOM and CRLF', '\uFEFFversion: 1\r\n', 'added', `\uFEFFversion: 1\r\n${setting}\r\n`],
  ['an indent and no last newline', '  version: 1', 'added', `  version: 1\n  ${setting}`],
  ['an id', 'version: 1\nstate: { store: postgres, id: shop }\n', 'present', undefined],
  ['an installation', 'version: 1\nstack: Lockkeeper\n', 'skipped', undefined],
  ['JSON', '{\n"version": 1\n}', 'manual', undefined],
  ['an error', 'version: 1\nplans: [\n', 'manual', undefined],
])('a policy with %s keeps its text', async (_what, before, status, after) => {
  const cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-declare-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  execFileSync('git', ['init', '--quiet', '--template=', cwd]);
  writeFileSync(join(cwd, 'lockkeeper.yaml'), before);
  expect(await declareState({ cwd, environment: { LOCKKEEPER_STATE_REPOSITORY: 'id:0123' } })).toMatchObject({
    status,
  });
  expect(readFileSync(join(cwd, 'lockkeeper.yaml'), 'utf8')).toBe(after ?? before);
});
