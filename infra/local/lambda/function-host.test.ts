import type { Context } from 'aws-lambda';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FunctionTimedOut } from './context.ts';
import { createFunctionHost, type FunctionHost } from './function-host.ts';
import { type HandlerLoader, inProcess } from './runner.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function hostOf(load: HandlerLoader): FunctionHost {
  const host = createFunctionHost(
    () => inProcess(load, {}),
    () => ({}),
    {},
    () => undefined,
  );
  host.declare({
    id: 'Worker',
    entry: 'worker',
    name: 'worker',
    arn: 'arn',
    timeoutMs: 2000,
    memoryMb: 128,
    variables: {},
  });
  return host;
}

const remainingTime = async (_: unknown, context: Context): Promise<number> => context.getRemainingTimeInMillis();
const hang = (): Promise<never> => new Promise(() => undefined);

test('an invocation has its whole time-out after an initialisation that took longer than that', async () => {
  const host = hostOf(async () => {
    await vi.advanceTimersByTimeAsync(60_000);
    return remainingTime;
  });
  expect(await host.invoke('worker', {})).toBe(2000);
});

test('an invocation fails at its time-out, and not before', async () => {
  const host = hostOf(async () => hang);
  const result = host.invoke('worker', {}).catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(1999);
  expect(host.running()).toBe(1);
  await vi.advanceTimersByTimeAsync(1);
  expect(await result).toBeInstanceOf(FunctionTimedOut);
});

test('an initialisation that hangs fails with an error of its own', async () => {
  const result = hostOf(hang).invoke('worker', {}).catch(String);
  await vi.runAllTimersAsync();
  expect(await result).toContain('worker did not initialise within 900 seconds');
});

test('a failed initialisation is retried by the next invocation, and a successful one is not repeated', async () => {
  const load = vi.fn<HandlerLoader>().mockRejectedValueOnce(new Error('broken')).mockResolvedValue(remainingTime);
  const host = hostOf(load);
  await expect(host.invoke('worker', {})).rejects.toThrow('broken');
  await host.initialize('worker');
  expect(await host.invoke('worker', {})).toBe(2000);
  expect(load).toHaveBeenCalledTimes(2);
});
