import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createPrivateFolder } from './private-folder.ts';

const nobody = 65_534;

/** Runs as an unprivileged user, because root ignores permissions. */
function asUnprivileged<T>(does: () => T): T {
  if (process.geteuid?.() !== 0) return does();
  process.seteuid?.(nobody);
  try {
    return does();
  } finally {
    process.seteuid?.(0);
  }
}

it('a job folder is private, has a fixed name when free, and is removed despite read-only contents', () => {
  const tmp = asUnprivileged(() => mkdtempSync(join(tmpdir(), 'lockkeeper-private-')));
  onTestFinished(() => rmSync(tmp, { recursive: true, force: true }));
  asUnprivileged(() => {
    const [one, other] = [createPrivateFolder(tmp), createPrivateFolder(tmp)];
    expect(one.path.endsWith('/lockkeeper-tool')).toBe(true);
    expect(other.path).not.toBe(one.path);
    expect(statSync(one.path).mode & 0o777).toBe(0o700);
    mkdirSync(join(one.path, 'home/go/mod'), { recursive: true });
    writeFileSync(join(one.path, 'home/go/mod/file'), '');
    for (const path of ['home/go/mod', 'home/go']) chmodSync(join(one.path, path), 0o500);
    one.remove();
    other.remove();
    expect([one, other].map(({ path }) => existsSync(path))).toEqual([false, false]);
  });
});
