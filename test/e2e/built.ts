/** Provides a temporary folder in which test files share build output. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';

declare module 'vitest' {
  interface ProvidedContext {
    readonly built: string;
  }
}

/** Vitest global setup. Returns the teardown function. */
export default function setup(project: TestProject): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-built-'));
  project.provide('built', folder);
  return () => rmSync(folder, { recursive: true, force: true });
}
