import { expect, test } from 'vitest';
import { deliverUntil } from '../../../test/support/harness/deliver-until.ts';
import { createHarness } from '../../../test/support/harness/harness.ts';
import { present } from '../../ports/table.ts';
import { openKey } from '../../table/keys.ts';

test('a line whose list of dependencies is damaged still runs after them', async () => {
  const harness = createHarness();
  harness.pull(7, 'one', [
    { id: 'a', things: { x: '1' } },
    { id: 'b', things: { y: { from: 'a.value' } } },
  ]);
  const id = await harness.event('opened', 7, 'one');
  await deliverUntil(harness, ({ queue }) => queue !== 'control');
  const { round, phase } = await harness.run(id);
  await harness.memory.table.write(openKey(id, round, phase, 'b'), { set: { after: 'a' } }, present);
  await harness.quiet();
  expect([(await harness.run(id)).outcome, harness.provider.names()]).toEqual(['complete', ['x=1', 'y=1']]);
  expect(harness.logged.filter(({ level }) => level === 'thrown')).toEqual([]);
});
