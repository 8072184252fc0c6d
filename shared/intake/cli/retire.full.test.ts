import { expect } from 'vitest';
import { controlFormat } from '../../../events/control/control-format.ts';
import { recordRetirement } from '../../../functions/cli-api/command.ts';
import { mayFail, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import { commandKey } from '../../table/keys.ts';

let command = '';

/** Records the command for a deleted repository that has a preview. Its message is not delivered yet. */
async function first(harness: Harness): Promise<void> {
  await harness.release(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  harness.code.repository = { id: '9000' };
  ({ command } = await recordRetirement(
    harness.world(),
    { requestId: 'r'.repeat(26), repository: 'acme/storefront', action: 'destroy' },
    'admin',
  ));
}

sweepFaults(
  'retire, wherever one fault falls (P6)',
  {
    'each scope is destroyed by one run': async (harness) => {
      harness.queues.deliver({
        queue: 'control',
        at: harness.clock.now(),
        message: { format: controlFormat.wake, run: command, group: 'acme/storefront' },
      });
      await runUntilIdle(harness);
      const items = harness.memory.items();
      expect(items.find(({ pk }) => pk === commandKey(command).pk)).toMatchObject({ status: 'done' });
      expect(items.filter((item) => item['item'] === 'run' && item['intent'] === 'destroy')).toHaveLength(1);
      if (!mayFail(harness)) expect(harness.provider.names()).toEqual([]);
    },
  },
  { mode: 'installation', first },
);
