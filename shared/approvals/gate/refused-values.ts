/** Recognizes a value that was rejected or undone, whichever commit, line or pull request writes it again. */

import { sha256 } from '../../json/sha256.ts';
import { type Effect, isWrite, type PathEffect } from '../../model/approval/effect.ts';
import type { Hold } from '../../model/approval/hold.ts';
import type { PlannedLine } from '../../model/approval/plan-document.ts';

/** A hold is one table item. */
export const maxRefusedValues = 2000;

export const digestOf = (...parts: readonly (string | undefined)[]): string =>
  sha256(JSON.stringify(parts)).slice(0, 16);

/** Marks an effect without a value, such as a command's run. Another change can have the same one. */
const vague = '~';

/**
 * One digest for each attribute that gets a new value, or else one for the effect. Each covers only keyed fingerprints.
 */
function valuesOf({ address, action, paths, after }: Effect): string[] {
  const isNew = (path: PathEffect): boolean =>
    path.after ? path.after.mac !== path.before?.mac : path.waitsFor !== undefined;
  const changed = action === 'delete' ? [] : paths.filter(isNew);
  return changed.length > 0
    ? changed.map(({ path, after, waitsFor }) => digestOf(address, path, waitsFor ?? after?.mac))
    : [after ? digestOf(address, after.mac) : `${vague}${digestOf(address, action)}`];
}

/** Beside the effects on a stack's resources, the one that runs its tool is the same in every plan. */
function writesOf({ effects }: PlannedLine): Effect[] {
  const writes = effects.filter(isWrite);
  return writes.length > 1
    ? writes.filter(({ action, paths, after }) => action !== 'run' || after || paths.length > 0)
    : writes;
}

export const writtenValues = (lines: readonly PlannedLine[]): Set<string> =>
  new Set(lines.flatMap(writesOf).flatMap(valuesOf));

/** The holds, in any state, that refuse one of these values. */
export const refusing = (holds: readonly Hold[], values: ReadonlySet<string>): Hold[] =>
  holds.filter(({ refused }) => refused.some((value) => values.has(value)));

/** Whether a value matches, and not only what is done to a resource. */
export const isRefusedExactly = ({ refused }: Hold, values: ReadonlySet<string>): boolean =>
  refused.some((value) => !value.startsWith(vague) && values.has(value));
