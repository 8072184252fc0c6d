import { afterEach, expect, test, vi } from 'vitest';
import { type Emulator, startEmulator } from '../emulator.ts';
import { sendTo } from '../sample-clients.fixture.ts';
import { functionNamed, jobsFor, templateOf } from '../sample-template.fixture.ts';
import { advanceClock, offsetMs, setAlarm } from './clock.ts';

const day = 86_400_000;

let emulator: Emulator | undefined;
afterEach(() => emulator?.stop());

test('advancing the clock moves the current date forward only, and leaves given dates alone', () => {
  const tomorrow = Date.now() + day;
  advanceClock(day);
  advanceClock(-day);
  for (const now of [Date.now(), Date.parse(new Date().toISOString())]) expect(now).toBeGreaterThanOrEqual(tomorrow);
  expect(new Date(0).toISOString()).toBe('1970-01-01T00:00:00.000Z');
});

test('an alarm rings once when the clock passes its time, unless it was cancelled', () => {
  const ring = vi.fn();
  setAlarm(Date.now() + 2 * day, ring);
  setAlarm(Date.now() + day, ring)();
  advanceClock(day);
  expect(ring).not.toHaveBeenCalled();
  advanceClock(day);
  advanceClock(day);
  expect(ring).toHaveBeenCalledOnce();
});

test('idle skips to a redelivery, but never moves the clock while messages are being delivered', async () => {
  const worker = vi.fn(async (): Promise<void> => undefined);
  const template = templateOf(functionNamed('Worker'), jobsFor('Worker', { batchSize: 1 }));
  const running = await startEmulator({ template, handlers: { worker: async () => worker }, skipWaits: true });
  emulator = running;
  const offset = offsetMs();
  for (let sent = 0; sent < 20; sent++) await sendTo(running, 'Jobs', 'job').then(() => running.idle());
  expect([worker.mock.calls.length, offsetMs(), await running.nextDue()]).toEqual([20, offset, Infinity]);

  worker.mockRejectedValueOnce(new Error('first try'));
  await sendTo(running, 'Jobs', 'job');
  await running.idle();
  expect(worker).toHaveBeenCalledTimes(22);
  expect(offsetMs()).toBeGreaterThan(offset);
});
