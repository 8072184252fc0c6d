import { lstatSync, readFileSync, readlinkSync, type Stats } from 'node:fs';
import { join } from 'node:path';
import { type Checkout, mergeCheckouts, nameGap, onlyGap, sizeGap } from '../../iac/checkout/checkout.ts';

/** How many more bytes may be read, shared by a repository and its submodules. */
export interface Budget {
  bytes: number;
}

/** Reads files and links, smallest first, so that only the largest exceed the budget. Paths that do not exist are skipped. */
export function readFiles(folder: string, paths: readonly string[], budget: Budget): Checkout {
  const found = paths.map((path) => ({ path, stats: statsOf(join(folder, path)) }));
  const sizeOf = ({ stats }: (typeof found)[number]): number => (typeof stats === 'string' ? 0 : stats.size);
  found.sort((a, b) => sizeOf(a) - sizeOf(b));
  return mergeCheckouts(found.flatMap(({ path, stats }) => readOne(folder, path, stats, budget) ?? []));
}

function readOne(folder: string, path: string, stats: Stats | string, budget: Budget): Checkout | undefined {
  if (path.includes('\uFFFD') || stats === 'ENAMETOOLONG') return onlyGap(nameGap(path));
  if (typeof stats === 'string') return ['ENOENT', 'ENOTDIR'].includes(stats) ? undefined : unreadable(path);
  if (stats.isSymbolicLink())
    return { files: [{ path, body: new Uint8Array(), link: readlinkSync(join(folder, path)) }], gaps: [] };
  if (!stats.isFile()) return undefined;
  if (stats.size > budget.bytes) return onlyGap(sizeGap(path));
  budget.bytes -= stats.size;
  try {
    const body = readFileSync(join(folder, path));
    return { files: [{ path, body, executable: (stats.mode & 0o100) !== 0 }], gaps: [] };
  } catch {
    return unreadable(path);
  }
}

const unreadable = (path: string): Checkout => onlyGap({ path, reason: 'not readable. Check its permissions.' });

/** The result of `lstat`, or its error code. */
export function statsOf(path: string): Stats | string {
  try {
    return lstatSync(path);
  } catch (error) {
    return String((error as NodeJS.ErrnoException).code);
  }
}
