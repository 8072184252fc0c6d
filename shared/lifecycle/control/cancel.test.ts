import { expect, test } from 'vitest';
import { runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { createHarness } from '../../../test/support/harness/harness.ts';
import { runKey } from '../../table/keys.ts';
import { cancelRun } from './cancel.ts';

test.each(['rolling-back', 'settling'] as const)(
  'cancelling a run that is already %s is refused (P1)',
  async (phase) => {
    const harness = createHarness('installation');
    const run = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '1' } }]);
    await harness.memory.table.write(runKey(run.id), { set: { phase } }, { is: 'always' });
    expect(await cancelRun(harness.world(), run, { name: 'kim' })).toBe('ending');
    expect((await harness.run(run.id)).progress.stopping).toBeUndefined();
  },
);
