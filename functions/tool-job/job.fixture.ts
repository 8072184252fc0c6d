import { createHash, randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import type { z } from 'zod';
import { packedFiles } from '../../shared/iac/checkout/tar-file.ts';
import { encryptObject } from '../../shared/iac/jobs/encrypted-object.ts';
import { type Mailbox, mailboxKey } from '../../shared/iac/jobs/mailbox.ts';
import { stackResult } from '../../shared/iac/jobs/outcome-codec.ts';
import { readProgress } from '../../shared/iac/jobs/progress-report.ts';
import { readStateReport, sendAnswer } from '../../shared/iac/jobs/state-report.ts';
import { advanceToolJob, type ToolJobProgress, type ToolRecordStore } from '../../shared/iac/jobs/tool-job.ts';
import { readHello, readOutcome, requestCancel, sendInput } from '../../shared/iac/jobs/worker-mailbox.ts';
import type { JobProgress } from '../../shared/model/iac/job-progress.ts';
import { stateId } from '../../shared/model/iac/state-facts.ts';
import type {
  EncryptedObjectRef,
  JobOutcome,
  JobResult,
  JobWork,
  StackPlan,
  ToolOutcome,
  ToolWork,
} from '../../shared/model/iac/tool-work.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import type { Objects } from '../../shared/ports/objects.ts';
import type { ToolJobState, ToolRunner } from '../../shared/ports/tool-runner.ts';
import { encryptionKey } from '../../shared/secrets/keys.ts';
import { memoryObjects } from '../../test/support/ports/memory-objects.ts';
import { type JobTimings, runJob } from './run-job.ts';

/** Acts as the worker for real tool jobs, with a bucket and a folder for state. */
export interface JobFixture {
  /** Outlives the jobs: local backends keep their states in it. */
  readonly folder: string;
  readonly objects: Objects;
  /** Puts a commit's files into the bucket. */
  source(files: Readonly<Record<string, string>>): Promise<EncryptedObjectRef>;
  /** Puts a saved plan into the bucket. */
  saved(plan: StackPlan): Promise<EncryptedObjectRef>;
  /** Runs one job to its outcome. `meanwhile` is called once the job has its input. */
  job(
    work: ToolWork,
    meanwhile?: (ends: {
      cancel(): Promise<void>;
      accept(): Promise<void>;
      reports(): Promise<JobProgress[]>;
    }) => void | Promise<void>,
    pathOptions?: PathOptions,
  ): Promise<ToolOutcome>;
  /** Like `job`, for any kind of job. `result` validates what its driver returns. */
  run<R extends JobResult>(
    work: JobWork,
    result: z.ZodType<R>,
    meanwhile?: Parameters<JobFixture['job']>[1],
    pathOptions?: PathOptions,
  ): Promise<JobOutcome<R>>;
  /** Like `run`, but started, polled and read by the engine's own steps. */
  advance<R extends JobResult>(work: JobWork, result: z.ZodType<R>): Promise<ToolJobProgress<R>>;
  /** Job folders that were not removed. */
  leftBehind(): string[];
}

/**
 * A line's `timeout` for a test that expects the cluster to finish. The job adds up its pauses, which this fixture
 * shortens, so ten minutes pass in about ten seconds. A namespace can take longer to go.
 */
export const patientTimeoutMs = 36_000_000;

const key = encryptionKey('k'.repeat(40), randomBytes);

/** Extends or replaces the job's `PATH`. */
interface PathOptions {
  readonly programs?: readonly string[];
  readonly path?: string;
  readonly inherited?: Readonly<Record<string, string>>;
}

export interface JobFixtureOptions {
  readonly times?: Partial<JobTimings>;
  /** Where unpacked downloads are kept: as on a user's machine, or as in a shared build. Both use `cache` in the fixture's folder. */
  readonly unpacks?: 'locally' | 'in a build' | undefined;
}

export function openJobFixture({ times = {}, unpacks }: JobFixtureOptions = {}): JobFixture {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-jobs-'));
  const tmp = join(folder, 'jobs');
  mkdirSync(tmp);
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const { objects } = memoryObjects();
  let count = 0;

  async function put(object: string, bytes: Uint8Array): Promise<EncryptedObjectRef> {
    const { body, opens } = encryptObject(object, bytes, randomBytes);
    await objects.put(object, body, { ifAbsent: true });
    return opens;
  }

  const run: JobFixture['run'] = async (
    work,
    result,
    meanwhile,
    { programs = [], path = process.env['PATH'] ?? '', inherited = {} } = {},
  ) => {
    const box = { purpose: work.do === 'plan' ? 'plan' : 'apply', token: `token-${++count}` } as const;
    const end = { objects, keys: { sealing: key } };
    const ran = runJob({
      place: { ...box, bucket: 'bucket', job: `job-${count}` },
      objects,
      random: randomBytes,
      clock: { ...systemClock, sleep: (ms) => systemClock.sleep(Math.min(ms, 20)) },
      path: [...programs, path].join(':'),
      inherited,
      tmp,
      times: { lookMs: 20, graceMs: 300_000, ...times },
      ...(unpacks === 'locally' && { cacheFolder: join(folder, 'cache') }),
      ...(unpacks === 'in a build' && { buildFolder: () => join(folder, 'cache', 'unpacked') }),
    });
    for (;;) {
      const hello = await readHello(end, box);
      if (hello !== undefined && hello !== 'closed') {
        await sendInput(end, box, hello, work);
        break;
      }
      await systemClock.sleep(5);
    }
    async function accept(): Promise<void> {
      const found = await vi.waitUntil(() => readStateReport(objects, box), { timeout: 300_000, interval: 10 });
      await sendAnswer(objects, box, { expects: stateId(found) });
    }
    await meanwhile?.({
      accept,
      reports: () => reportsOf(objects, box),
      cancel: async () => void (await requestCancel(end, box, systemClock.now())),
    });
    await ran;
    const outcome = await readOutcome(end, box, result);
    if (outcome === undefined || outcome === 'unreadable') throw new Error('the job has not answered');
    return outcome;
  };

  const advance: JobFixture['advance'] = async (work, result) => {
    let [state, ran] = ['running' as ToolJobState, Promise.resolve()];
    const tools: ToolRunner = {
      async start({ token, purpose }) {
        const place = { token, purpose, bucket: 'bucket', job: 'job' };
        const [clock, path] = [systemClock, process.env['PATH'] ?? ''];
        ran = runJob({
          place,
          objects,
          random: randomBytes,
          clock,
          path,
          tmp,
          times: { lookMs: 20, graceMs: 300_000 },
        }).then(() => {
          state = 'succeeded';
        });
        return place.job;
      },
      state: async () => state,
      inspect: async () => ({ state }),
      stop: async () => undefined,
    };
    const ports = { tools, objects, keys: { sealing: key }, clock: systemClock, timing: { leaseTtl: 60_000 } };
    const of = { run: 'a'.repeat(32), round: 1, phase: 'applying' } as const;
    let store: ToolRecordStore = {
      found: undefined,
      of,
      order: 0,
      save: async (found) => (store = { ...store, found }),
      saveAbandoned: () => Promise.reject(new Error('there is no earlier job')),
    };
    for (;;) {
      const progress = await advanceToolJob(ports, store, {
        purpose: 'apply',
        timeLimitMs: work.timeoutMs,
        work: async () => work,
        result,
      });
      if (!('later' in progress)) return ran.then(() => progress);
      await systemClock.sleep(5);
    }
  };

  return {
    folder,
    objects,
    advance,
    source: (files) =>
      put(
        `sources/${++count}`,
        packedFiles(Object.entries(files).map(([path, text]) => ({ path, body: Buffer.from(text) }))),
      ),
    saved(plan) {
      if (plan.saved === undefined) throw new Error('nothing was saved');
      return put(`plans/${plan.saved.sha256}`, Buffer.from(plan.saved.bytes, 'base64'));
    },
    job: (work, meanwhile, pathOptions) => run(work, stackResult, meanwhile, pathOptions),
    run,
    leftBehind: () => readdirSync(tmp),
  };
}

/** Every progress report that a job has sent, oldest first. */
async function reportsOf(objects: Objects, box: Mailbox): Promise<JobProgress[]> {
  const name = mailboxKey(box, 'progress');
  const reports = (await objects.versions(name)).toReversed().map(async ({ version }) => {
    const get = (wanted: string) => objects.get(wanted, wanted === name ? version : undefined);
    const report = await readProgress({ objects: { ...objects, get }, keys: { sealing: key } }, box);
    if (!report) throw new Error('the job sent an invalid report');
    return report;
  });
  return Promise.all(reports);
}

/** Default work for the root module in `stack`. */
export const workOn = (source: EncryptedObjectRef, more: Partial<ToolWork> = {}): ToolWork => ({
  format: 1,
  do: 'plan',
  tool: 'terraform',
  root: { path: 'stack', varFiles: [] },
  source,
  variables: {},
  secretVariables: [],
  environment: {},
  mask: [],
  lock: true,
  drift: true,
  show: [],
  fingerprintKey: { id: 'a1b2c3d4', key: createHash('sha256').update('a key').digest('base64') },
  timeoutMs: 600_000,
  ...more,
});
