import { appendFileSync, readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';

/** Returns the `.gitignore` entry to add for the state folder, or undefined if it is already listed or outside the project. */
export function missingIgnore(cwd: string, stateDir: string): string | undefined {
  const name = stateDir.replace(/^\.\//, '').replace(/\/+$/, '');
  if (isAbsolute(name) || name.startsWith('..') || name === '') return undefined;
  const entries = readGitignore(cwd)
    .split(/\r?\n/)
    .map((line) => line.trim().replace(/^\//, '').replace(/\/$/, ''));
  return entries.includes(name) ? undefined : `${name}/`;
}

export function addIgnore(cwd: string, line: string): void {
  const text = readGitignore(cwd);
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  appendFileSync(join(cwd, '.gitignore'), `${text === '' || text.endsWith('\n') ? '' : newline}${line}${newline}`);
}

function readGitignore(cwd: string): string {
  try {
    return readFileSync(join(cwd, '.gitignore'), 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    throw error;
  }
}
