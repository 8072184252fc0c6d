import assert from 'node:assert';
import type { Stored } from '../../../shared/json/codec.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';

/** Oracles read the same items after every step. The in-memory table's are frozen. */
const decoded = new WeakMap<Stored, Run>();

/** Decodes a run item that the test knows to exist. */
export function storedRun(item: Stored | undefined): Run {
  assert(item, 'The run does not exist.');
  const run = decoded.get(item) ?? decodeRun(item);
  if (Object.isFrozen(item)) decoded.set(item, run);
  return run;
}

export const approvalRequestOf = (run: Run) => run.approval.request ?? assert.fail('The run requested no approval.');
