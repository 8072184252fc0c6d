import type { RunLine } from '../../../model/run/lines/run-line.ts';
import type { Run } from '../../../model/run/run.ts';

/** One sentence for each unfinished line that waits for its tool's lock or for a `destroy` command. The holder's name comes from the backend: escape it. */
export const lockWaits = (lines: readonly RunLine[]): string[] =>
  lines.flatMap(({ spec, result, lockWait }) =>
    result || lockWait?.holder === undefined || lockWait.forMemory
      ? []
      : [`Line ${spec.id} is waiting: ${lockWait.holder}.`],
  );

const mostNamed = 3;

/** One sentence for all unfinished lines that wait for memory, which can be most of a plan. */
export function memoryWait(lines: readonly RunLine[]): string | undefined {
  const waiting = lines.filter(({ result, lockWait }) => !result && lockWait?.forMemory);
  const ids = waiting.map(({ spec }) => spec.id);
  const named = ids.length > mostNamed ? `${ids.length} lines` : `Lines ${ids.join(', ')}`;
  const subject = ids.length === 1 ? `Line ${ids[0]} is` : `${named} are`;
  return waiting[0] && `${subject} waiting: ${waiting[0].lockWait?.holder}.`;
}

/** Names the run that a starting run waits for, as in `run 3f2a9c81e4d0`. */
export function runAhead({ timers: { leaseWait }, round, phase }: Run): string | undefined {
  const holder = leaseWait?.round === round && leaseWait.phase === phase ? leaseWait.holder : undefined;
  return holder && `run ${holder.slice(0, 12)}`;
}
