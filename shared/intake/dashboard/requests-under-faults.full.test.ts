import { expect } from 'vitest';
import { mayFail, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import {
  effectOn,
  onMain,
  readRequest,
  released,
  type ShownCheckbox,
  showRow,
  submitRequest,
} from './dashboard.fixture.ts';

const plan = [{ id: 'a', things: { x: '1' } }];

let box: ShownCheckbox;

/** Sets up a row with drift. */
async function first(harness: Harness): Promise<void> {
  onMain(harness, 'one', plan);
  await released(harness, 'one');
  harness.provider.edit('x', 'by hand');
  box = (await showRow(harness, { drift: [{ id: 'a', effects: [effectOn('x', '1', 'by hand')] }] })).repair;
}

/** One request must produce exactly one run and one visible result. */
async function repaired(harness: Harness): Promise<void> {
  const sk = await submitRequest(harness, box);
  await runUntilIdle(harness);
  for (let times = 0; times < 4 && (await readRequest(harness, sk)).state !== 'done'; times += 1) await harness.sweep();
  const request = await readRequest(harness, sk);
  const runs = harness.memory
    .items()
    .filter(({ sk: key, options }) => key === 'META' && (options as { ticked?: object } | undefined)?.ticked);
  expect(runs.map(({ id }) => id)).toEqual([request.started]);
  if (mayFail(harness) && request.state !== 'done') return expect(request.say).toBeDefined();
  expect(request.state).toBe('done');
  expect(harness.provider.names()).toEqual(['x=1']);
}

sweepFaults(
  'ticked and repaired once, wherever one fault falls (I7, I10, I11)',
  { 'a tick of drift': [repaired] },
  { first },
);
