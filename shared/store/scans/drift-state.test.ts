import { expect, test } from 'vitest';
import { createHarness, scopeOf } from '../../../test/support/harness/harness.ts';
import { readDriftStates, updateDriftState } from './drift-state.ts';

test('an update that loses a race builds on the winner’s state', async () => {
  const ports = createHarness().world();
  const notify = (run: string) =>
    updateDriftState(ports, scopeOf('main'), 'a', undefined, (before) => ({
      run,
      at: '2026-03-01T00:00:00.000Z',
      notified: [...(before?.notified ?? []), run],
    }));
  await Promise.all([notify('one'), notify('two')]);
  expect((await readDriftStates(ports, scopeOf('main'))).get('a')?.notified).toEqual(['one', 'two']);
});
