import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { createCallReporter } from './call-reporter.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function setUp() {
  const [redactor, send] = [createRedactor(), vi.fn()];
  redactor.register('canary-5e1f');
  return {
    send,
    reporter: createCallReporter(
      { redactor, reporter: { note: vi.fn(), progress: { show: vi.fn(), clear: vi.fn() } } },
      send,
    ),
  };
}

it('sends each change once, repeats a long step, and stops at the end', () => {
  const { reporter, send } = setUp();
  for (const step of ['Planning', 'Planning', 'Applying']) reporter.progress.show(step);
  vi.advanceTimersByTime(10_000);
  reporter.end();
  reporter.progress.show('Finishing');
  vi.advanceTimersByTime(10_000);
  expect(send.mock.calls.flat()).toEqual(
    ['Planning', 'Applying', 'Applying'].map((message, index) => ({ progress: index + 1, message })),
  );
});

it('[SEC-175] masks secrets and URL passwords in progress and notes', () => {
  const { reporter, send } = setUp();
  const [text, masked] = ['canary-5e1f postgres://app:hunter22@db', '[REDACTED] postgres://app:[REDACTED]@db'];
  reporter.progress.show('Waiting', text);
  reporter.note(text);
  expect(send).toHaveBeenCalledWith({ progress: 1, message: `Waiting: ${masked}` });
  expect(reporter.end()).toEqual([masked]);
});
