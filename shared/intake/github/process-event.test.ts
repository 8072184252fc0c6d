import { expect, it } from 'vitest';
import { createHarness, type Harness } from '../../../test/support/harness/harness.ts';

const processedLogs = ({ logged }: Harness) =>
  logged
    .filter(({ message }) => message.startsWith('event processed'))
    .map(({ message, fields }) => [message, fields?.['woken']]);

it('the log names the runs that an event started', async () => {
  const harness = createHarness();
  const { id } = await harness.release(7, 'one', [{ id: 'a', things: { a: '1' } }]);
  expect(processedLogs(harness)).toEqual([['event processed', [id]]]);
});

it('the log records that an event started nothing', async () => {
  const harness = createHarness();
  harness.pull(7, 'one', [{ id: 'a', things: { a: '1' } }]);
  // A commit with no plan file and no managed resources.
  await harness.event('synchronize', 7, 'two');
  await harness.quiet();
  expect(processedLogs(harness)).toEqual([['event processed: nothing was started', []]]);
});
