import { expect, test } from 'vitest';
import { askedRun } from '../../../test/support/ports/people.ts';
import { openWorkbench } from '../../../test/support/ports/workbench.ts';
import { runKey } from '../../table/keys.ts';
import { cancelRun } from './cancel.ts';

test.each(['rolling-back', 'settling'] as const)('cancelling a run that is already %s is refused (P1)', async (phase) => {
  const bench = openWorkbench('deployed');
  const run = await askedRun(bench, [{ id: 'a', things: { x: '1' } }]);
  await bench.memory.table.write(runKey(run.id), { set: { phase } }, { is: 'always' });
  expect(await cancelRun(bench.world(), run, { name: 'kim' })).toBe('ending');
  expect((await bench.run(run.id)).stopping).toBeUndefined();
});
