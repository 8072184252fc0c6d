/** Recognizes a value that was rejected or undone, whichever commit, line or pull request writes it again. */

import { sha256 } from '../../json/sha256.ts';
import { type Effect, isWrite } from '../../model/approval/effect.ts';
import type { Hold } from '../../model/approval/hold.ts';
import type { PlannedLine } from '../../model/approval/plan-document.ts';

/** A hold is one table item. */
export const maxRefusedValues = 2000;

const digestOf = (...parts: readonly (string | undefined)[]): string => sha256(JSON.stringify(parts)).slice(0, 16);

/** One digest for each attribute with a known value, or else one for the effect. Each covers only keyed fingerprints. */
function valuesOf({ address, action, paths, after }: Effect): string[] {
  const known = action === 'delete' ? [] : paths.filter((path) => path.after ?? path.waitsFor);
  return known.length > 0
    ? known.map(({ path, after, waitsFor }) => digestOf(address, path, waitsFor ?? after?.mac))
    : [digestOf(address, action, after?.mac)];
}

export const writtenValues = (lines: readonly PlannedLine[]): Set<string> =>
  new Set(lines.flatMap(({ effects }) => effects.filter(isWrite).flatMap(valuesOf)));

/** The holds, in any state, that refuse one of these values. */
export const refusing = (holds: readonly Hold[], values: ReadonlySet<string>): Hold[] =>
  holds.filter(({ refused }) => refused.some((value) => values.has(value)));
