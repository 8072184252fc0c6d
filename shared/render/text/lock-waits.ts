import type { RunLine } from '../../model/run/run-line.ts';

/** One sentence for each unfinished line that waits for its tool's lock. The holder's name comes from the backend: escape it. */
export const lockWaits = (lines: readonly RunLine[]): string[] =>
  lines.flatMap(({ spec, result, lockWait }) =>
    result || lockWait?.holder === undefined ? [] : [`Line ${spec.id} is waiting: ${lockWait.holder}.`],
  );
