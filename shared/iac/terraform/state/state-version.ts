import { tryParseObject } from '../../../json/try-parse.ts';
import type { StateVersion } from '../../../model/iac/tool-work.ts';

/** Extracts lineage and serial from `state pull`. Returns undefined for empty output (no state yet) or invalid output. */
export function parseStateVersion(pulled: string): StateVersion | undefined {
  const { lineage, serial } = tryParseObject(pulled) ?? {};
  return typeof lineage === 'string' && lineage !== '' && typeof serial === 'number' && Number.isSafeInteger(serial)
    ? { lineage, serial }
    : undefined;
}

/** Two absent states count as the same. */
export const sameState = (first: StateVersion | undefined, other: StateVersion | undefined): boolean =>
  first?.lineage === other?.lineage && first?.serial === other?.serial;
