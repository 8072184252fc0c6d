import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { SendMessageCommand, SQSClient } from '@aws-sdk/client-sqs';
import { bundleFunctions, entries } from '../../../infra/bundle.ts';
import type { HandlerLoader } from '../../../infra/local/lambda/runner.ts';
import { type InstallationHarness, observerSettings, startHarness } from '../harness/harness.ts';
import { divertOutput, type FunctionLog } from '../output/function-log.ts';
import { type Journal, journaled, openJournal } from './journal.ts';
import { openTableProxy, type TableProxy } from './table-proxy.ts';

export interface Pull {
  readonly number: number;
  readonly branch: string;
  readonly sha: string;
  readonly title: string;
}

/** The harness, plus the demo's tools for observing workers and injecting faults. */
export interface DemoContext {
  readonly harness: InstallationHarness;
  readonly folder: string;
  readonly log: FunctionLog;
  readonly journal: Journal;
  readonly proxy: TableProxy;
  /** Used to duplicate and purge messages. */
  readonly linesQueue: { readonly url: string; readonly client: SQSClient };
  /** Open pull requests, by branch. */
  readonly pulls: Map<string, Pull>;
  /** Stops everything, and deletes the logs unless asked to keep them. */
  close(keepNotes: boolean): Promise<void>;
}

/** The bundle of an entry point in a build folder. */
export const bundleOf = (build: string, entry: string): string => resolve(build, 'functions', entry, 'index.mjs');

/** Starts the emulator with the bundles in `build`, or with fresh ones. */
export async function openDemo(build?: string): Promise<DemoContext> {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-demo-'));
  if (build === undefined) await bundleFunctions(join(import.meta.dirname, '../../..'), folder);
  const moduleOf = (entry: string): string => pathToFileURL(bundleOf(build ?? folder, entry)).href;
  const log = divertOutput(join(folder, 'functions.log'));
  const journal = openJournal(join(folder, 'journal.jsonl'));
  const proxy = await openTableProxy();
  const loaderOf =
    (entry: string): HandlerLoader =>
    async () =>
      journaled(journal.file, entry, (await import(moduleOf(entry))).handler);
  const harness = await startHarness({
    workerModule: new URL('line-worker.ts', import.meta.url).href,
    toolProgram: bundleOf(build ?? folder, 'tool-job'),
    environment: {
      DEMO_WORKER: moduleOf('line-worker'),
      DEMO_PROXY: proxy.url,
      DEMO_LOG: log.file,
      DEMO_JOURNAL: journal.file,
    },
    handlers: Object.fromEntries(entries.map((entry) => [entry, loaderOf(entry)])),
    log: log.note,
  });
  proxy.setTarget(String(harness.emulator.environment['AWS_ENDPOINT_URL_DYNAMODB']));
  const client = new SQSClient(observerSettings(harness.emulator, 'SQS'));
  return {
    harness,
    folder,
    log,
    journal,
    proxy,
    linesQueue: { url: String(harness.emulator.functionEnvironment('run-controller')['LINES_QUEUE_URL']), client },
    pulls: new Map(),
    async close(keepNotes) {
      client.destroy();
      await harness.stop();
      await proxy.close();
      log.restore();
      if (!keepNotes) rmSync(folder, { recursive: true, force: true });
    },
  };
}

export const sendLineMessage = ({ linesQueue: { url, client } }: DemoContext, body: string): Promise<unknown> =>
  client.send(new SendMessageCommand({ QueueUrl: url, MessageBody: body }));

/** Resolves when nothing is running and only delayed messages are queued. */
export const untilIdle = (context: DemoContext): Promise<void> =>
  context.harness.emulator.idle({ ignoreDelayed: true });
