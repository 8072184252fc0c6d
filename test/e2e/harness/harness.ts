/** The demo's harness, with the handlers loaded from source and their logs captured. */

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type HarnessOptions,
  type InstallationHarness,
  startHarness,
} from '../../../functions/demo/harness/harness.ts';
import { packedBuild } from '../../support/package.ts';
import { captureLogs, type Logs } from './logs.ts';

const sourceOf = (file: string): string => fileURLToPath(new URL(`../../../functions/${file}`, import.meta.url));

/** The file to start as a child process: the bundle if CI has packed one, which starts faster, or else the source. */
const programOf = (entry: string, file: string): string =>
  packedBuild ? join(packedBuild, 'functions', entry, 'index.mjs') : sourceOf(`${entry}/${file}`);

/** Loads each entry point from source. */
export const handlers: HarnessOptions['handlers'] = {
  'github-webhook': async () => (await import('../../../functions/github-webhook/handler.ts')).handler,
  'slack-interaction': async () => (await import('../../../functions/slack-interaction/handler.ts')).handler,
  'cli-api': async () => (await import('../../../functions/cli-api/handler.ts')).handler,
  'run-controller': async () => (await import('../../../functions/run-controller/handler.ts')).handler,
  'line-worker': async () => (await import('../../../functions/line-worker/handler.ts')).handler,
  'dead-letter': async () => (await import('../../../functions/dead-letter/handler.ts')).handler,
  schedule: async () => (await import('../../../functions/schedule/handler.ts')).handler,
};

const loadConsole = async () => (await import('../../../functions/console/handler.ts')).handler;

export interface EmulatorHarness extends InstallationHarness {
  /** Empty unless stdout is captured. */
  readonly logs: Pick<Logs, 'lines'>;
}

export interface EmulatorHarnessOptions extends Partial<HarnessOptions> {
  /** Runs the line worker in a process of its own. */
  readonly isolatedWorker?: boolean;
  /** False leaves stdout, where the functions log, to the caller. */
  readonly captureStdout?: boolean;
}

export async function openEmulatorHarness(options: EmulatorHarnessOptions = {}): Promise<EmulatorHarness> {
  const logs = options.captureStdout === false ? undefined : captureLogs();
  const harness = await startHarness({
    handlers: options.console ? { ...handlers, console: loadConsole } : handlers,
    toolProgram: programOf('tool-job', 'main.ts'),
    ...(options.isolatedWorker ? { workerModule: programOf('line-worker', 'handler.ts') } : {}),
    ...(logs ? { log: logs.note } : {}),
    ...options,
  });
  return { ...harness, logs: logs ?? { lines: [] }, stop: () => harness.stop().finally(logs?.restore) };
}
