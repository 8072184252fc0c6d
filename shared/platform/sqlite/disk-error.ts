import { accessSync, constants, statfsSync } from 'node:fs';
import { dirname } from 'node:path';
import { diskFault } from '../../errors/disk-fault.ts';
import { LockkeeperError } from '../../errors/error.ts';

/** Primary result codes: https://sqlite.org/rescode.html */
const [readOnly, ioError, full, cannotOpen] = [8, 10, 13, 14];

/** Returns STATE_FOLDER if the disk made SQLite fail. */
export function diskError(file: string, cause: unknown): LockkeeperError | undefined {
  const result = ((cause as { readonly errcode?: number }).errcode ?? 0) & 0xff;
  if (![readOnly, ioError, full, cannotOpen].includes(result)) return undefined;
  const fault =
    diskFault(result === full ? { code: 'ENOSPC' } : probe(dirname(file))) ??
    (result === cannotOpen ? undefined : (cause as Error).message);
  if (fault === undefined) return undefined;
  const hint =
    'Free some space or make the folder writable, then run the command again. It first finishes any interrupted run.';
  return new LockkeeperError({ code: 'STATE_FOLDER', message: `Cannot write to ${file}: ${fault}.`, hint }, { cause });
}

/** SQLite hides the system's error behind "disk I/O error" or "unable to open database file". */
function probe(folder: string): unknown {
  try {
    accessSync(folder, constants.W_OK);
    const { bavail, bsize } = statfsSync(folder);
    // The index of the write-ahead log grows by 32 KiB.
    return bavail * bsize < 32 * 1024 ? { code: 'ENOSPC' } : undefined;
  } catch (error) {
    return error;
  }
}
