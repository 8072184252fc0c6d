import { expect, it, onTestFinished, vi } from 'vitest';
import { askedRun } from '../../../test/support/ports/people.ts';
import { openWorkbench } from '../../../test/support/ports/workbench.ts';
import type { Progress } from '../model/context.ts';
import type { RecoverableSession } from '../model/session.ts';
import { finishSuperseded, pollRun } from './poll-run.ts';

it('waits until a superseded run has closed its approval request', async () => {
  const bench = openWorkbench();
  const older = await askedRun(bench, [{ id: 'a', things: { a: '1' } }]);
  bench.clock.advance(1_000);
  const newer = await bench.command({ commit: 'one', environment: 'production', scope: 'main' });
  for (let message = bench.queues.take(); message; message = (await bench.run(older.id)).stopping ? undefined : bench.queues.take())
    await bench.deliver(message);
  expect(await bench.run(older.id)).toMatchObject({ phase: 'awaiting', stopping: { cause: 'superseded' } });

  // The remaining messages are delivered only once the command is waiting.
  const progress = { show: () => void bench.quiet() } as unknown as Progress;
  const sessions = { current: () => ({ holds: false, store: bench.world() }) } as unknown as RecoverableSession;
  await finishSuperseded(sessions, [older.id, newer], { progress, signal: new AbortController().signal });
  expect(await bench.run(older.id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
});

it('counts only the lines of the phase that it names', async () => {
  // With the clock stopped, only a phase change can refresh the count.
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const bench = openWorkbench();
  const run = await bench.release(7, 'one', [{ id: 'a', things: { a: '1' } }]);
  const store = bench.world();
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
  await pollRun(sessions, run.id, { progress: { show, clear: vi.fn() }, signal: new AbortController().signal, everyMs: 0 });
  expect(show.mock.calls).toEqual([
    ['Applying', `1 of 1 line, run ${run.id.slice(0, 8)}`],
    ['Finishing', `run ${run.id.slice(0, 8)}`],
  ]);
});
