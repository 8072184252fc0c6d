import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { SQSClient } from '@aws-sdk/client-sqs';
import { bundleFunctions, entries } from '../../../infra/bundle.ts';
import { pollerAgent } from '../../../infra/local/data-plane/request-counts.ts';
import type { HandlerLoader } from '../../../infra/local/lambda/runner.ts';
import { type House, openHouse } from '../house.ts';
import { divertOutput, type FunctionLog } from './function-log.ts';
import { type Journal, journaled, openJournal } from './journal.ts';
import { openRoad, type Road } from './road.ts';

export interface Pull {
  readonly number: number;
  readonly branch: string;
  readonly sha: string;
  readonly title: string;
}

/** The harness, plus the demo's tools for observing workers and injecting faults. */
export interface StoryWorld {
  readonly house: House;
  readonly folder: string;
  readonly log: FunctionLog;
  readonly journal: Journal;
  readonly road: Road;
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
export async function openStory(build?: string): Promise<StoryWorld> {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-story-'));
  if (build === undefined) await bundleFunctions(join(import.meta.dirname, '../../..'), folder);
  const moduleOf = (entry: string): string => pathToFileURL(bundleOf(build ?? folder, entry)).href;
  const log = divertOutput(join(folder, 'functions.log'));
  const journal = openJournal(join(folder, 'journal.jsonl'));
  const road = await openRoad();
  const loaderOf =
    (entry: string): HandlerLoader =>
    async () =>
      journaled(journal.file, entry, (await import(moduleOf(entry))).handler);
  const house = await openHouse({
    isolatedWorker: true,
    workerModule: new URL('line-worker.ts', import.meta.url).href,
    toolProgram: bundleOf(build ?? folder, 'tool-job'),
    environment: { STORY_WORKER: moduleOf('line-worker'), STORY_ROAD: road.url, STORY_LOG: log.file, STORY_JOURNAL: journal.file },
    handlers: Object.fromEntries(entries.map((entry) => [entry, loaderOf(entry)])),
    log: log.note,
  });
  road.leadTo(String(house.stack.environment['AWS_ENDPOINT_URL_DYNAMODB']));
  const client = new SQSClient({
    endpoint: String(house.stack.environment['AWS_ENDPOINT_URL_SQS']),
    region: String(house.stack.environment['AWS_REGION']),
    credentials: { accessKeyId: 'local', secretAccessKey: 'local' },
    customUserAgent: pollerAgent,
  });
  return {
    house,
    folder,
    log,
    journal,
    road,
    linesQueue: { url: String(house.stack.functionEnvironment('run-controller')['LINES_QUEUE_URL']), client },
    pulls: new Map(),
    async close(keepNotes) {
      client.destroy();
      await house.stop();
      await road.close();
      log.restore();
      if (!keepNotes) rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** Resolves when nothing is running and only delayed messages are queued. */
export const quiet = (world: StoryWorld): Promise<void> => world.house.stack.idle({ ignoreDelayed: true });
