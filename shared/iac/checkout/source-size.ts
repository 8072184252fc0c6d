import { codedError, LockkeeperError } from '../../errors/error.ts';
import { formatSize } from '../../input/limits.ts';
import { maxEntries, maxUnpackedBytes } from './tar-file.ts';

/** Size limit for a commit's compressed archive, which a step holds in memory. */
export const maxSourceBytes = 64 * 1024 * 1024;

export const sourceTooLarge = (): LockkeeperError =>
  new LockkeeperError({
    code: 'SOURCE_TOO_LARGE',
    message: `The repository's files exceed ${maxSourceBytes / 1024 / 1024} MB when compressed.`,
  });

/** The largest tarball that a process takes from GitHub. Sizes are in bytes. */
export interface SourceLimits {
  readonly packed: number;
  readonly unpacked: number;
  readonly files: number;
  tooLarge(): LockkeeperError;
}

/** Sizes in MiB, for less than `below` MB of memory. At these limits the controller peaks at about 460 and 740 MB. */
const reducedLimits = [
  { below: 1024, packed: 16, unpacked: 64, files: 25_000 },
  { below: 2048, packed: 32, unpacked: 128, files: 50_000 },
] as const;

/**
 * A function that runs out of memory dies without a message, so a small one refuses what it cannot hold.
 * @param memory the function's, in MB. Undefined outside Lambda.
 */
export function sourceLimitsFor(memory: number = Number.POSITIVE_INFINITY): SourceLimits {
  const reduced = reducedLimits.find(({ below }) => memory < below);
  if (!reduced)
    return { packed: maxSourceBytes, unpacked: maxUnpackedBytes, files: maxEntries, tooLarge: sourceTooLarge };
  const [packed, unpacked] = [reduced.packed * 2 ** 20, reduced.unpacked * 2 ** 20];
  const tooLarge = (): LockkeeperError =>
    codedError(
      'SOURCE_TOO_LARGE',
      `The repository exceeds ${formatSize(packed)} packed, ${formatSize(unpacked)} unpacked or ${reduced.files} files, the limits for functions with ${memory} MB of memory.`,
      'Give the installation more memory, or mark unneeded files `export-ignore` in .gitattributes. See docs/reference/limits.md#lambda-memory.',
    );
  return { packed, unpacked, files: reduced.files, tooLarge };
}
