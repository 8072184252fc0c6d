import { join } from 'node:path';
import { defineConfig } from 'vitest/config';

/**
 * The recorders that use the test harnesses, which need Vitest. Run them once per release, on its unchanged product:
 * `RELEASE=<commit> npx vitest run --config test/upgrade/released/vitest.config.ts`.
 */
export default defineConfig({
  root: join(import.meta.dirname, '../../..'),
  test: {
    include: ['test/upgrade/released/record-{kinds,installation,secrets,stores,cluster}.ts'],
    experimental: { viteModuleRunner: false, nodeLoader: false },
    fileParallelism: false,
    testTimeout: 1_200_000,
  },
});
