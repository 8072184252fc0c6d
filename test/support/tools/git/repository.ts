import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Files by path. A text that starts with `#!` is executable. A submodule is given by its URL, relative to the repository. */
export type Files = Readonly<
  Record<string, string | Buffer | { readonly link: string } | { readonly submodule: string }>
>;

const settings = [
  'user.name=Test',
  'user.email=test@example.invalid',
  'commit.gpgsign=false',
  'protocol.file.allow=always',
].flatMap((one) => ['-c', one]);

export const gitBytes = (folder: string, ...args: string[]): Buffer =>
  execFileSync('git', ['-C', folder, ...settings, ...args], { stdio: 'pipe' });
export const git = (folder: string, ...args: string[]): string =>
  gitBytes(folder, ...args)
    .toString('utf8')
    .trim();

/** A folder that is removed after the test. Concurrent tests pass their own hook. */
export function scratchFolder(afterTest = onTestFinished): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'lockkeeper-repository-')));
  afterTest(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

export function writeFiles(folder: string, files: Files): void {
  for (const [path, content] of Object.entries(files)) {
    const at = join(folder, path);
    mkdirSync(dirname(at), { recursive: true });
    if (typeof content === 'string' || Buffer.isBuffer(content))
      writeFileSync(at, content, { mode: content.indexOf('#!') === 0 ? 0o755 : 0o644 });
    else if ('link' in content) symlinkSync(content.link, at);
    else git(folder, 'submodule', 'add', content.submodule, path);
  }
}

/** Commits files, in a new repository if there is none, and returns the commit. */
export function commitFiles(folder: string, files: Files): string {
  mkdirSync(folder, { recursive: true });
  git(folder, 'init', '--initial-branch=main');
  writeFiles(folder, files);
  git(folder, 'add', '--all');
  git(folder, 'commit', '--allow-empty', '--message=step');
  return git(folder, 'rev-parse', 'HEAD');
}

export function cloneOf(origin: string, folder: string): string {
  git(origin, 'clone', '--recurse-submodules', origin, folder);
  return folder;
}
