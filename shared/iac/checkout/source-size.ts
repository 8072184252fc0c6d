import { LockkeeperError } from '../../errors/error.ts';

/** Size limit for a commit's compressed archive, which a step holds in memory. */
export const maxSourceBytes = 64 * 1024 * 1024;

export const sourceTooLarge = (): LockkeeperError =>
  new LockkeeperError({
    code: 'SOURCE_TOO_LARGE',
    message: `The repository's files exceed ${maxSourceBytes / 1024 / 1024} MB when compressed.`,
  });
