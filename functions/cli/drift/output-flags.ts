import { accessSync, constants, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type LockkeeperError, usageError } from '../../../shared/errors/error.ts';
import { writeError } from '../../../shared/platform/write-file.ts';
import type { DriftInput } from '../model/input.ts';

/** Rejects conflicting formats and an unwritable output file before the read starts. @throws LockkeeperError USAGE */
export function checkOutputFlags(
  { stream, text, json, output, format }: Pick<DriftInput, 'stream' | 'text' | 'json' | 'output' | 'format'>,
  cwd: string,
): void {
  const named = [
    stream ? '--stream' : format === 'chant' ? '--format chant' : '',
    text ? '--text' : '',
    json ? '--json' : '',
  ].filter((flag) => flag !== '');
  if (named.length > 1) throw usageError(`${named.join(' and ')} cannot be combined.`, 'Choose one output format.');
  if (output !== undefined) assertWritable(resolve(cwd, output), output);
}

function assertWritable(path: string, name: string): void {
  try {
    accessSync(dirname(path), constants.W_OK | constants.X_OK);
  } catch (error) {
    throw unwritable(name, error);
  }
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw unwritable(name, { code: 'it is a folder' });
}

export const unwritable = (name: string, error: unknown): LockkeeperError =>
  writeError(name, error, 'Name another file with -o.');
