import type { RunLine } from '../../../model/run/lines/run-line.ts';
import type { Run } from '../../../model/run/run.ts';

/** One sentence for each unfinished line that waits for its tool's lock or for a `destroy` command. The holder's name comes from the backend: escape it. */
export const lockWaits = (lines: readonly RunLine[]): string[] =>
  lines.flatMap(({ spec, result, lockWait }) =>
    result || lockWait?.holder === undefined ? [] : [`Line ${spec.id} is waiting: ${lockWait.holder}.`],
  );

/** Names the run that a starting run waits for, as in `run 3f2a9c81e4d0`. */
export function runAhead({ timers: { leaseWait }, round, phase }: Run): string | undefined {
  const holder = leaseWait?.round === round && leaseWait.phase === phase ? leaseWait.holder : undefined;
  return holder && `run ${holder.slice(0, 12)}`;
}
