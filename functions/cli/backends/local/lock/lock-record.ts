import { linkSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { diskFault } from '../../../../../shared/errors/error.ts';
import { createFile } from '../../../../../shared/platform/write-file.ts';

/** The lock holder and how to reach it. */
const recordSchema = z.object({
  pid: z.int(),
  /** ISO 8601. */
  startedAt: z.string(),
  command: z.string(),
  /** Loopback port of the holder's endpoint. */
  port: z.int(),
  /** Proves to the holder that the caller can read the folder. */
  token: z.string(),
  /** Detects pid reuse, if the OS provides it. */
  processStart: z.string().optional(),
  released: z.boolean(),
});
export type LockRecord = z.infer<typeof recordSchema>;

export interface Lock {
  readonly number: number;
  readonly record: LockRecord;
}

const nameOf = (number: number): string => `lock.${number}`;
const numberIn = (name: string): number => Number(/^lock\.(\d+)$/.exec(name)?.[1] ?? 0);

const numbersIn = (folder: string): number[] =>
  readdirSync(folder)
    .map(numberIn)
    .filter((number) => number > 0)
    .sort((a, b) => b - a);

/** The lock file with the highest number; undefined where there has never been one. */
export function readLock(folder: string): Lock | undefined {
  for (;;) {
    const [number] = numbersIn(folder);
    if (number === undefined) return undefined;
    try {
      return { number, record: recordSchema.parse(JSON.parse(readFileSync(join(folder, nameOf(number)), 'utf8'))) };
    } catch (error) {
      // A newer lock replaced this file after the directory was listed.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }
}

/**
 * Atomically creates lock file `number` and returns whether it is the highest. The highest file is never removed, so contenders that saw the
 * same holder race for one name. A contender with an older view finds a higher file and loses.
 */
export function placeLock(folder: string, { number, record }: Lock): boolean {
  const draft = draftOf(folder, record);
  try {
    linkSync(draft, join(folder, nameOf(number)));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  } finally {
    rmSync(draft);
  }
  const [highest = number, ...lower] = numbersIn(folder);
  if (highest !== number) {
    rmSync(join(folder, nameOf(number)), { force: true });
    return false;
  }
  for (const old of lower) rmSync(join(folder, nameOf(old)), { force: true });
  return true;
}

/** Marks the lock as released. The file stays so that its number is never reused. */
export function releaseLock(folder: string, { number, record }: Lock): void {
  const [file, released] = [join(folder, nameOf(number)), { ...record, released: true }];
  try {
    renameSync(draftOf(folder, released), file);
  } catch (error) {
    if (!diskFault(error)) throw error;
    // Overwriting needs no free space. The blank makes up for `true` being shorter than `false`.
    writeFileSync(file, `${JSON.stringify(released)} `, { flag: 'r+' });
  }
}

/** Writes the record to a temporary file. */
function draftOf(folder: string, record: LockRecord): string {
  const draft = join(folder, `draft.${record.pid}.${record.token}`);
  createFile(draft, JSON.stringify(record), 0o600);
  return draft;
}
