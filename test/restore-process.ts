/** A Vitest setup file. An emulator leaves the clock ahead, so the next test file would disagree with its own servers and commands. */
import { afterAll } from 'vitest';
import { clockOffset } from '../infra/local/process/clock.ts';
// It sets credentials for good, so every file gets them, whichever ran before.
import './contract/endpoints.ts';

const before = { Date, now: Date.now, fetch, env: process.env, write: process.stdout.write };

afterAll(() => {
  Atomics.store(clockOffset, 0, 0n);
  globalThis.Date = before.Date;
  Date.now = before.now;
  // Only a failed test leaves these replaced.
  globalThis.fetch = before.fetch;
  process.env = before.env;
  process.stdout.write = before.write;
});
