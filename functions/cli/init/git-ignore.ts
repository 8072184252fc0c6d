import { isAbsolute, join } from 'node:path';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import { maxBytes } from '../../../shared/input/limits.ts';
import { readFileUpTo } from '../../../shared/input/read-limited.ts';
import { appendToFile, writing } from '../../../shared/platform/write-file.ts';

/** Returns the `.gitignore` entry to add for the state folder, or undefined if it is already listed or outside the project. */
export function missingIgnore(cwd: string, stateDir: string): string | undefined {
  const name = stateDir.replace(/^\.\//, '').replace(/\/+$/, '');
  if (isAbsolute(name) || name.startsWith('..') || name === '') return undefined;
  const text = readGitignore(cwd);
  // Git cannot read UTF-16, and a line in UTF-8 would corrupt the file. The state folder also ignores itself.
  if (text.includes('\0')) return undefined;
  const entries = text.split(/\r?\n/).map((line) => line.trim().replace(/^\//, '').replace(/\/$/, ''));
  return entries.includes(name) ? undefined : `${name}/`;
}

export function addIgnore(cwd: string, line: string): void {
  const text = readGitignore(cwd);
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  writing('.gitignore', () =>
    appendToFile(join(cwd, '.gitignore'), `${text === '' || text.endsWith('\n') ? '' : newline}${line}${newline}`),
  );
}

function readGitignore(cwd: string): string {
  try {
    return readFileUpTo(join(cwd, '.gitignore'), maxBytes.projectFile).toString('utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    const message = `.gitignore cannot be read: ${(error as NodeJS.ErrnoException).code}.`;
    const hint = 'Make it a readable file, then run the command again.';
    throw new LockkeeperError({ code: 'USAGE', message, hint }, { cause: error });
  }
}
