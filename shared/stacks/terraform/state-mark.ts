import type { StateMark } from '../tool-work.ts';

/** Extracts lineage and serial from `state pull`. Returns undefined for empty output (no state yet) or invalid output. */
export function markOf(pulled: string): StateMark | undefined {
  try {
    const { lineage, serial } = JSON.parse(pulled) as { readonly lineage?: unknown; readonly serial?: unknown };
    return typeof lineage === 'string' && lineage !== '' && typeof serial === 'number' && Number.isSafeInteger(serial) ? { lineage, serial } : undefined;
  } catch {
    return undefined;
  }
}

/** Two absent states count as the same. */
export const sameState = (one: StateMark | undefined, other: StateMark | undefined): boolean =>
  one?.lineage === other?.lineage && one?.serial === other?.serial;
