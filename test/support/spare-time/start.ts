/**
 * End-to-end tests often leave a core idle. Long simulations use that time: they start with the test run, at the lowest priority, and
 * their tests collect them last. Such a script gets almost no time for minutes, so it must not depend on the real clock.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { replaceFile } from '../../../shared/platform/write-file.ts';
import { spareScriptIn } from '../../isolation.ts';
import { runScript } from '../run-script.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** For each started script, the file that will hold its {@link Outcome}. */
    readonly spareScripts: Readonly<Record<string, string>> | undefined;
  }
}

export type Outcome = { readonly printed: unknown } | { readonly failure: string };

/** Vitest global setup. Starts the scripts of the selected test files. Returns the teardown function, which ends those that still run. */
export default function setup(project: TestProject): () => Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-spare-time-'));
  const scripts = project.vitest.state.getPaths().flatMap((file) => spareScriptIn(readFileSync(file, 'utf8')) ?? []);
  const files = Object.fromEntries(scripts.map((script, at) => [script, join(folder, `${at}.json`)]));
  project.provide('spareScripts', files);
  const stop = new AbortController();
  const recorded = Object.entries(files).map(([script, file]) => record(script, file, stop.signal));
  return async () => {
    stop.abort();
    await Promise.all(recorded);
    rmSync(folder, { recursive: true, force: true });
  };
}

async function record(script: string, file: string, signal: AbortSignal): Promise<void> {
  const outcome: Outcome = await runScript(script, { signal }).then(
    (printed) => ({ printed }),
    (error: unknown) => ({ failure: String(error) }),
  );
  replaceFile(file, JSON.stringify(outcome));
}
