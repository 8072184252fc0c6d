import { canonicalJson } from '../../../json/canonical-json.ts';
import type { Teardown } from '../../../model/ledger/command-entry.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import type { ScriptReader, Scripts } from './destroy-scripts.ts';
import { isSameValues, openValues, type SealedValues } from './values.ts';

/** A teardown with what it takes to compare it. */
export interface OpenedTeardown {
  readonly teardown: Teardown;
  readonly given: SealedValues;
  readonly scripts: Scripts;
}

const none: SealedValues = { variables: {}, outputs: {} };

/** @param read absent if the scripts are not worth a download. */
export const openTeardown = async (
  ports: WorkerPorts,
  teardown: Teardown,
  read?: ScriptReader,
): Promise<OpenedTeardown> => ({
  teardown,
  given: openValues(ports, teardown) ?? none,
  scripts: (await read?.(teardown)) ?? new Map(),
});

/** `similar`: it shares a value or the command, but has another target. */
export type Likeness = 'same' | 'similar' | 'other';

export interface Comparison {
  /** The line is in some plan of the teardown's scope. Only there can it be a new name of the removed line. */
  readonly isSameScope: boolean;
  readonly read: ScriptReader;
  /** The label of the removed line, which shows its `run` command. */
  readonly ownLabel: string;
}

/** Both would run the same command with the same values, so one run does for both. */
export function isSameTeardown(ports: WorkerPorts, a: Teardown, b: Teardown): boolean {
  if (canonicalJson(a.destroy) !== canonicalJson(b.destroy)) return false;
  if (a.sealed === b.sealed) return true;
  const [ofA, ofB] = [openValues(ports, a), openValues(ports, b)];
  return !!ofA && !!ofB && isSameValues(ofA.variables, ofB.variables) && isSameValues(ofA.outputs, ofB.outputs);
}

/** Where a teardown keeps its line's `target`, among its sealed variables. */
export const targetPath = 'target';

export const declaredTarget = ({ variables }: SealedValues): string | undefined =>
  variables[targetPath]?.value || undefined;
