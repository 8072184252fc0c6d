/** Reads from a plan's document which upstream stacks it saw with their new outputs, and which as they are today. */

import { parseOutputText } from '../../../../shared/iac/terraform/state/assumed-state.ts';
import { valueAt } from '../../../../shared/json/attribute-path.ts';
import { isMap, type Json, jsonEquals } from '../../../../shared/json/json-value.ts';
import type { ChangedStack, UpstreamGaps } from '../../../../shared/model/iac/upstream.ts';
import { dataSourcesIn, remoteState } from '../output/remote-outputs.ts';
import type { AssumedState } from './remote-states.ts';

/** An instance of a data source that the plan has read. */
export interface DataRead {
  readonly address: string;
  readonly name: string;
  readonly isRemoteState: boolean;
  /** The assumed state that it read. */
  readonly state: AssumedState | undefined;
  readonly outputs: Json | undefined;
}

export function dataReads(document: Json, states: readonly AssumedState[]): DataRead[] {
  return dataSourcesIn(document).map((value) => ({
    address: String(valueAt(value, ['address'])),
    name: String(valueAt(value, ['name'])),
    isRemoteState: valueAt(value, ['type']) === remoteState,
    state: states.find(({ file }) => file === valueAt(value, ['values', 'config', 'path'])),
    outputs: valueAt(value, ['values', 'outputs']),
  }));
}

const maxDataSources = 5;

export function seenAsToday(stacks: readonly ChangedStack[], reads: readonly DataRead[]): UpstreamGaps {
  const stale = stacks.map((stack) => ({ line: stack.line, by: reads.filter((read) => maySee(read, stack)) }));
  // An instance's key is a value.
  const addresses = new Set(
    stale.flatMap(({ by }) => by.map(({ address }) => address.replace(/\[(?:\d+|"(?:[^"\\]|\\.)*")\]/g, ''))),
  );
  return {
    today: stale.filter(({ by }) => by.length > 0).map(({ line }) => line),
    dataSources: [...addresses].slice(0, maxDataSources),
  };
}

/** A remote state that was not redirected may still be the stack's, under another address. It then has that stack's outputs. */
function maySee({ isRemoteState, state, outputs }: DataRead, { next }: ChangedStack): boolean {
  if (next === undefined) return state === undefined;
  if (!isRemoteState) return next.changesResources;
  if (state || !next.changesOutputs) return false;
  const before = Object.entries(next.before ?? {});
  if (before.length === 0) return !isMap(outputs) || Object.keys(outputs).length === 0;
  return before.every(([name, { value }]) => jsonEquals(valueAt(outputs, [name]), parseOutputText(value)));
}
