import { expect } from 'vitest';
import { mayFail, rest, sweepFaults } from '../../../test/support/ports/fault-sweep.ts';
import type { Workbench } from '../../../test/support/ports/workbench.ts';
import { effectOn, onMain, readRequest, released, type ShownBox, showRow, ticks } from './dashboard.fixture.ts';

const plan = [{ id: 'a', things: { x: '1' } }];

let box: ShownBox;

/** Sets up a row with drift. */
async function first(bench: Workbench): Promise<void> {
  onMain(bench, 'one', plan);
  await released(bench, 'one');
  bench.provider.edit('x', 'by hand');
  box = (await showRow(bench, { drift: [{ id: 'a', effects: [effectOn('x', '1', 'by hand')] }] })).repair;
}

/** One request must produce exactly one run and one visible result. */
async function repaired(bench: Workbench): Promise<void> {
  const sk = await ticks(bench, box);
  await rest(bench);
  for (let times = 0; times < 4 && (await readRequest(bench, sk)).state !== 'done'; times += 1) await bench.sweep();
  const tick = await readRequest(bench, sk);
  const runs = bench.memory.items().filter(({ sk: key, options }) => key === 'META' && (options as { ticked?: object } | undefined)?.ticked);
  expect(runs.map(({ id }) => id)).toEqual([tick.started]);
  if (mayFail(bench) && tick.state !== 'done') return expect(tick.say).toBeDefined();
  expect(tick.state).toBe('done');
  expect(bench.provider.names()).toEqual(['x=1']);
}

sweepFaults('ticked and repaired once, wherever one fault falls (I7, I10, I11)', { 'a tick of drift': repaired }, { first });
