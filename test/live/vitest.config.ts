import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { ciReporter } from '../ci-reporter.ts';

/** `npm run test:live`. The files end in `.live.ts`, so no other command reaches a real account. */
export default defineConfig({
  root: join(import.meta.dirname, '..', '..'),
  test: {
    include: ['test/live/*.live.ts'],
    globalSetup: ['test/live/setup.ts'],
    env: { AWS_EC2_METADATA_DISABLED: 'true' },
    reporters: ['default', ciReporter()],
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 300_000, interval: 250 } },
  },
});
