import { expect, it } from 'vitest';
import { openWorkbench, type Workbench } from '../../../test/support/ports/workbench.ts';

const processedLogs = ({ logged }: Workbench) =>
  logged.filter(({ message }) => message.startsWith('event processed')).map(({ message, fields }) => [message, fields?.['woken']]);

it('the log names the runs that an event started', async () => {
  const bench = openWorkbench();
  const { id } = await bench.release(7, 'one', [{ id: 'a', things: { a: '1' } }]);
  expect(processedLogs(bench)).toEqual([['event processed', [id]]]);
});

it('the log records that an event started nothing', async () => {
  const bench = openWorkbench();
  bench.pull(7, 'one', [{ id: 'a', things: { a: '1' } }]);
  // A commit with no plan file and no managed resources.
  await bench.event('synchronize', 7, 'two');
  await bench.quiet();
  expect(processedLogs(bench)).toEqual([['event processed: nothing was started', []]]);
});
