/** Each role's secrets go to files and never to the terminal, whose output a CI host would keep. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseEnv } from 'node:util';
import { usageError } from '../../../shared/errors/error.ts';
import { createFile, replaceFile, writing } from '../../../shared/platform/write-file.ts';
import type { DatabaseRole, RoleSide } from '../../../shared/table/side.ts';
import { formatStateSecret, parseStateSecret, type StateSecret } from '../checkout/state-secret.ts';

/** Holds the value of `LOCKKEEPER_STATE`. */
export const secretFile = (folder: string, side: DatabaseRole): string => join(folder, `${side}.secret`);

/** Holds the same as `LOCKKEEPER_STATE_URL` and `LOCKKEEPER_STATE_KEY`. */
export const pairFile = (folder: string, side: RoleSide): string => join(folder, `${side}.env`);

/** A shell, `gh secret set -f` and Node.js all read this form. */
const assignment = (name: string, value: string): string => `${name}='${value}'\n`;
const urlLine = (url: string): string => assignment('LOCKKEEPER_STATE_URL', url.replaceAll("'", '%27'));

const sideFiles = ['preview.env', 'production.env', 'preview.secret', 'production.secret'];

/** Creates the folder, and keeps git from adding the files. */
export function prepareFolder(folder: string, names: readonly string[] = sideFiles): void {
  writing(folder, () => {
    const isNew = mkdirSync(folder, { recursive: true, mode: 0o700 }) !== undefined;
    const file = join(folder, '.gitignore');
    const before = existsSync(file) ? readFileSync(file, 'utf8') : '';
    const rules = isNew ? ['*'] : names.map((name) => `/${name}`);
    const lines = before.split(/\r?\n/);
    if (lines.includes('*') || rules.every((rule) => lines.includes(rule))) return;
    replaceFile(file, `${before.replace(/[^\n]$/, '$&\n')}${rules.join('\n')}\n`);
  });
}

/** @throws LockkeeperError USAGE if the file exists, since it may hold the only copy of another state's key. */
export function assertAbsent(file: string): void {
  if (existsSync(file))
    throw usageError(
      `${file} exists, and may hold the key of another state. Nothing was changed.`,
      'Move it away, or choose another folder with --output.',
    );
}

export function createPairFile(file: string, url: string, key: string): void {
  assertAbsent(file);
  writing(file, () => createFile(file, urlLine(url) + assignment('LOCKKEEPER_STATE_KEY', key), 0o600));
}

/** Keeps the key, if the file still has it. */
export function replaceUrlInFile(file: string, url: string): void {
  writing(file, () => {
    const before = existsSync(file) ? readFileSync(file, 'utf8') : '';
    replaceFile(file, urlLine(url) + before.replace(/^LOCKKEEPER_STATE_URL=.*\n?/gm, ''), 0o600);
  });
}

export function writeSecretFile(folder: string, side: DatabaseRole, secret: StateSecret): void {
  const file = secretFile(folder, side);
  prepareFolder(folder, side === 'review' ? [basename(file)] : sideFiles);
  writing(file, () => replaceFile(file, `${formatStateSecret(secret)}\n`, 0o600));
}

/** @throws LockkeeperError STATE_DATABASE if the file is damaged. */
export function readSecretFile(file: string): StateSecret | undefined {
  const text = textOf(file);
  return text ? parseStateSecret(text, file) : undefined;
}

/** The URL is empty if the file has only a key. */
export function readPairFile(file: string): StateSecret | undefined {
  const { LOCKKEEPER_STATE_URL: url = '', LOCKKEEPER_STATE_KEY: key } = parseEnv(textOf(file));
  return key ? { url, key } : undefined;
}

function textOf(file: string): string {
  try {
    return existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
  } catch (error) {
    throw usageError(
      `${file} cannot be read: ${(error as Error).message}`,
      'Make it a readable file, or move it away.',
    );
  }
}
