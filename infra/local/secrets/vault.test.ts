import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openVault } from './vault.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lockkeeper-vault-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

test('the secrets file becomes owner-only even if it was readable before', () => {
  const file = join(folder, 'secrets.json');
  writeFileSync(file, '{"secret":{},"parameter":{}}', { mode: 0o644 });
  openVault(file).write('secret', 'token', 'hush');
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(openVault(file).read('secret', 'token')).toBe('hush');
});

test('secrets and parameters of one name are two values', () => {
  const vault = openVault();
  vault.write('secret', 'x', 'a');
  vault.write('parameter', 'x', 'b');
  expect([vault.read('secret', 'x'), vault.read('parameter', 'x')]).toEqual(['a', 'b']);
});

test('a name like a built-in property is unknown', () => {
  expect(openVault().read('secret', 'constructor')).toBeUndefined();
});

test('a vault in memory writes no file', () => {
  // Node.js's permission model refuses every write of this process.
  function writeSecret(...file: string[]) {
    const script = `import { openVault } from '${new URL('vault.ts', import.meta.url)}';
      const vault = openVault(process.argv[1]);
      vault.write('secret', 'x', 'a');
      console.log(vault.read('secret', 'x'));`;
    const flags = ['--permission', '--allow-fs-read=*', '--input-type=module'];
    return spawnSync(process.execPath, [...flags, '--eval', script, ...file], { encoding: 'utf8', env: {} });
  }
  expect(writeSecret()).toMatchObject({ status: 0, stdout: 'a\n' });
  expect(writeSecret(join(folder, 'secrets.json')).stderr).toContain('ERR_ACCESS_DENIED');
});
