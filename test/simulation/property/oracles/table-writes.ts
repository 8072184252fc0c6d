import type { MemoryTable } from '../../../support/ports/memory-table.ts';

export type Write = MemoryTable['writes'][number];

/** The value that a write sets for an attribute, if any. */
export function setTo(write: Write, attribute: string): unknown {
  if ('put' in write.change) return write.change.put[attribute];
  return 'set' in write.change ? write.change.set?.[attribute] : undefined;
}

/** The run that a write of a ledger line's content was made for. */
export const lastRunOf = (write: Write): string | undefined => setTo(write, 'lastRun') as string | undefined;
