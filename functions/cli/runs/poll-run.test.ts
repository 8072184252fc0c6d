import { expect, it, onTestFinished, vi } from 'vitest';
import { runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { createHarness } from '../../../test/support/harness/harness.ts';
import type { Progress } from '../model/context.ts';
import type { RecoverableSession } from '../model/session.ts';
import { finishSuperseded, pollRun } from './poll-run.ts';

it('waits until a superseded run has closed its approval request', async () => {
  const harness = createHarness();
  const older = await runAwaitingApproval(harness, [{ id: 'a', things: { a: '1' } }]);
  harness.clock.advance(1_000);
  const newer = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  for (
    let message = harness.queues.take();
    message;
    message = (await harness.run(older.id)).progress.stopping ? undefined : harness.queues.take()
  )
    await harness.deliver(message);
  expect(await harness.run(older.id)).toMatchObject({
    phase: 'awaiting',
    progress: { stopping: { cause: 'superseded' } },
  });

  // The remaining messages are delivered only once the command is waiting.
  const progress = { show: () => void harness.quiet() } as unknown as Progress;
  const sessions = { current: () => ({ holds: false, store: harness.world() }) } as unknown as RecoverableSession;
  await finishSuperseded(sessions, [older.id, newer], { progress, signal: new AbortController().signal });
  expect(await harness.run(older.id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
});

it('counts only the lines of the phase that it names', async () => {
  // With the clock stopped, only a phase change can refresh the count.
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const harness = createHarness();
  const run = await harness.release(7, 'one', [{ id: 'a', things: { a: '1' } }]);
  const store = harness.world();
  const phases = ['applying', 'settling', 'done'];
  const table: typeof store.table = {
    ...store.table,
    get: async (key) => {
      const item = await store.table.get(key);
      return item && { ...item, phase: phases.shift() ?? 'done' };
    },
  };
  const sessions = { current: () => ({ holds: false, store: { ...store, table } }) } as unknown as RecoverableSession;
  const show = vi.fn();
  await pollRun(sessions, run.id, {
    progress: { show, clear: vi.fn() },
    signal: new AbortController().signal,
    everyMs: 0,
  });
  expect(show.mock.calls).toEqual([
    ['Applying', `1 of 1 line, run ${run.id.slice(0, 8)}`],
    ['Finishing', `run ${run.id.slice(0, 8)}`],
  ]);
});
