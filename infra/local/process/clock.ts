/**
 * The emulator's clock: the machine's time plus an offset that only grows. The demo and the tests advance it to expire a lease or redeliver a
 * message without waiting. Bundled functions and the SQS emulator read `Date`, so the offset is applied there, for the whole process.
 * The CLI never advances it.
 */

/** Milliseconds ahead of the machine's time, in memory that threads can share. */
export type ClockOffset = BigInt64Array<SharedArrayBuffer>;

export const clockOffset: ClockOffset = new BigInt64Array(new SharedArrayBuffer(8));

export const offsetMs = (offset: ClockOffset = clockOffset): number => Number(Atomics.load(offset, 0));

/** Makes `Date` in this thread run ahead by `offset`. Call it once per thread. */
export function followClock(offset: ClockOffset): void {
  const machineNow = Date.now;
  const now = (): number => machineNow() + offsetMs(offset);
  Date.now = now;
  globalThis.Date = new Proxy(Date, {
    construct: (target, args, newTarget) => Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
  });
}

const alarms = new Set<() => void>();

/** Moves the clock forward by `ms`; ignores zero and less. An isolated function sees the new time from its next invocation. */
export function advanceClock(ms: number): void {
  if (ms <= 0) return;
  if (Atomics.add(clockOffset, 0, BigInt(Math.ceil(ms))) === 0n) followClock(clockOffset);
  for (const reschedule of alarms) reschedule();
}

/** Calls `ring` when the clock reaches `time` (epoch milliseconds), by itself or through `advanceClock`. Returns a function that cancels. */
export function setAlarm(time: number, ring: () => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  const cancel = (): void => {
    clearTimeout(timer);
    alarms.delete(reschedule);
  };
  const fire = (): void => {
    cancel();
    ring();
  };
  const reschedule = (): void => {
    clearTimeout(timer);
    const remaining = time - Date.now();
    if (remaining > 0) timer = setTimeout(fire, remaining);
    else fire();
  };
  alarms.add(reschedule);
  reschedule();
  return cancel;
}
