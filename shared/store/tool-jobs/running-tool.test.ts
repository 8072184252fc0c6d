import { expect, test } from 'vitest';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { pass } from '../../../test/support/harness/deliver-until.ts';
import { maintainer, scopeOf } from '../../../test/support/harness/harness.ts';
import { cancelRun } from '../../lifecycle/control/cancel.ts';
import { present } from '../../ports/table.ts';
import { ledgerKey } from '../../table/keys.ts';

const minute = 60_000;

test('cancelling a run stops the command of a line whose ledger item is damaged', async () => {
  const { harness } = createCommandHarness({}, { time_limit: '3h' });
  harness.runner.tool = () => 'works';
  harness.pull(7, 'one', [commandLine('app')]);
  const id = await harness.event('opened', 7, 'one');
  await pass(harness, 3 * minute);
  await cancelRun(harness.world(), await harness.run(id), maintainer);
  await harness.memory.table.write(ledgerKey(scopeOf(7), 'app'), { set: { entries: 7 } }, present);
  await pass(harness, 10 * minute);
  expect((await harness.run(id)).phase).toBe('done');
  expect(harness.runner.processes()).toMatchObject([{ at: 'ended' }]);
});
