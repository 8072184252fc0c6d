import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { unescape as decodePercents } from 'node:querystring';
import { retry } from '../../shared/async/retry.ts';
import { orUndefined } from '../../shared/errors/error.ts';
import { decryptObject } from '../../shared/iac/jobs/encrypted-object.ts';
import { maxToolWarnings } from '../../shared/iac/jobs/outcome-codec.ts';
import { sha256 } from '../../shared/json/sha256.ts';
import type { StateFacts } from '../../shared/model/iac/state-facts.ts';
import type {
  EncryptedObjectRef,
  JobOutcome,
  JobWork,
  ToolFailure,
  ToolFailureCause,
  ToolWarning,
} from '../../shared/model/iac/tool-work.ts';
import { openDownloadCache } from './cache/download-cache.ts';
import type { CacheStore } from './cache/store.ts';
import { openUnpackedCache, type UnpackedFolder } from './cache/unpacked.ts';
import { unpackSource } from './checkout/source.ts';
import { publicDiagnostic } from './diagnostics/public-diagnostic.ts';
import { ToolFailed } from './diagnostics/tool-failed.ts';
import { createToolLog, type ToolLog } from './diagnostics/tool-log.ts';
import type { JobContext } from './driver/driver.ts';
import { drivers } from './drivers.ts';
import { installTool } from './install/install.ts';
import { withSignInAdvice, writeSignIn } from './process/cloud-sign-in.ts';
import { detachedWarning, jobIdVariable } from './process/detached.ts';
import { sparingLoopback } from './process/loopback.ts';
import type { PrivateFolder } from './process/private-folder.ts';
import { createProcessRunner } from './process/run-tool.ts';
import { sharingAnswers } from './process/same-answer.ts';
import { type ProgressReports, reportProgress } from './report-progress.ts';

export interface JobRuntime {
  readonly folder: PrivateFolder;
  /** Reads an encrypted object from the bucket. Returns undefined if it does not exist. */
  readonly object: (name: string) => Promise<string | undefined>;
  readonly cacheStore?: CacheStore;
  readonly unpackedFolder?: UnpackedFolder | undefined;
  readonly ask?: JobContext['ask'];
  readonly progress?: Omit<ProgressReports, 'read'>;
  /** The job's `PATH`. */
  readonly path: string;
  /** Proxy and certificate variables for the commit's programs. */
  readonly inherited?: JobContext['inherited'] | undefined;
  /** Download the tool from its release site instead of using one on `PATH`. */
  readonly fetchesTool?: boolean;
  /** When the job began, RFC 3339. */
  readonly began: string;
  /** Aborts with `timed-out` or `stopped` when the tool must stop. */
  readonly ending: AbortSignal;
  readonly graceMs: number;
  readonly sleep: (ms: number) => Promise<void>;
  /** Replaces the process runner in tests. */
  readonly runs?: typeof createProcessRunner;
}

/** Runs the work and returns its outcome. Never throws, and always removes the job's folder. */
export async function executeWork(work: JobWork, runtime: JobRuntime): Promise<JobOutcome> {
  const log = createToolLog(work);
  let outcome: JobOutcome;
  const ended: string[] = [];
  try {
    outcome = await runDriver(work, runtime, log);
  } finally {
    await runtime.folder.remove((programs) => ended.push(...programs));
  }
  if (ended.length === 0) return outcome;
  const others = outcome.warnings?.slice(0, maxToolWarnings - 1) ?? [];
  return { ...outcome, warnings: [...others, detachedWarning(ended.map((name) => log.mask(name)))] };
}

async function runDriver(work: JobWork, runtime: JobRuntime, log: ToolLog): Promise<JobOutcome> {
  for (const password of proxyPasswords(runtime.inherited)) log.addSecret(password);
  const warnings: ToolWarning[] = [];
  let observed: StateFacts | undefined;
  const noted = (): Pick<JobOutcome, 'warnings' | 'observed'> => ({
    ...(warnings.length === 0 ? {} : { warnings }),
    ...(observed && { observed }),
  });
  const warn = (warning: ToolWarning): void => void warnings.push(warning);
  const observe: JobContext['observe'] = (facts) => {
    observed = facts;
  };
  const endReports = runtime.progress && reportProgress({ ...runtime.progress, read: log.live.read });
  try {
    const driver = drivers[work.tool];
    if (!driver) throw new ToolFailed({ cause: 'tool-missing', message: `No driver runs ${work.tool}.` });
    const done = await driver.run(createContext(work, runtime, { log, warn, observe }));
    return { format: 1, toolOutput: log.text(), ...noted(), ...done };
  } catch (error) {
    const failed =
      error instanceof ToolFailed
        ? error
        : new ToolFailed({
            cause: causeOf(work),
            message: 'The tool job failed unexpectedly. See the tool output for details.',
          });
    if (!(error instanceof ToolFailed))
      log.append(error instanceof Error ? (error.stack ?? error.message) : 'A value that is not an Error was thrown.');
    const diagnostics = failed.failure.diagnostics.map((one) => publicDiagnostic(one, work.root.path, log));
    const toolOutput = log.text();
    const message = withSignInAdvice(failed.failure.message, work.identities, toolOutput);
    return { format: 1, toolOutput, ...noted(), ...withoutSecrets(work, failed.failure), message, diagnostics };
  } finally {
    endReports?.();
  }
}

const proxyPasswords = (inherited: JobContext['inherited'] = {}): string[] =>
  Object.values(inherited)
    .flatMap((value) => /^[^:]*:(.+)@/.exec(value.replace(/^\w+:\/\//, ''))?.[1] ?? [])
    .flatMap((password) => [password, decodePercents(password)]);

/** Masks secrets in resource addresses, which are stored in the ledger. */
function withoutSecrets(work: JobWork, { done, notDone, ...failure }: ToolFailure): ToolFailure {
  const { mask } = createToolLog(work);
  return { ...failure, ...(done ? { done: done.map(mask) } : {}), ...(notDone ? { notDone: notDone.map(mask) } : {}) };
}

const causeOf = (work: JobWork): 'plan-failed' | 'apply-failed' =>
  work.do === 'plan' ? 'plan-failed' : 'apply-failed';

function createContext(
  work: JobWork,
  runtime: JobRuntime,
  reporting: Pick<JobContext, 'log' | 'warn' | 'observe'>,
): JobContext {
  const { folder, began, ending, graceMs, sleep, fetchesTool, cacheStore, runs = createProcessRunner } = runtime;
  const inFolder = (name: string): string => join(folder.path, name);
  const [source, home, tmp, own] = [inFolder('source'), inFolder('home'), inFolder('tmp'), inFolder('own')];
  for (const directory of [home, tmp, own]) mkdirSync(directory, { mode: 0o700 });
  const signIn = writeSignIn(work.identities ?? {}, inFolder('identity'));
  const installed = new Set<string>();
  const cache =
    cacheStore && work.cacheKey
      ? openDownloadCache({ store: cacheStore, key: work.cacheKey, staging: own, log: reporting.log, signal: ending })
      : undefined;
  const unpacked =
    runtime.unpackedFolder && work.cacheKey
      ? openUnpackedCache(runtime.unpackedFolder, { key: work.cacheKey, log: reporting.log, signal: ending })
      : undefined;
  const install: JobContext['install'] = async (program, version) =>
    void installed.add(await installTool(program, version, { folder: inFolder('tool'), ending, cache }));
  const load: JobContext['load'] = (object, cause, what) => loadVerifiedObject(object, runtime, cause, what);
  const path = (): string => [...installed, runtime.path].join(':');
  return {
    ...reporting,
    path,
    inherited: runtime.inherited ?? {},
    work,
    source,
    home,
    ending,
    folder: own,
    machine: fetchesTool ? 'temporary' : 'persistent',
    began,
    sleep,
    cache,
    unpacked,
    load,
    ask: runtime.ask ?? (async () => undefined),
    checkOut: async () => unpackSource(await load(work.source, 'source-unusable', "the commit's files"), source),
    install: fetchesTool ? install : undefined,
    runIn(cwd, variables = { ...work.environment, ...signIn }) {
      const environment = {
        ...variables,
        PATH: path(),
        HOME: home,
        TMPDIR: tmp,
        [jobIdVariable]: folder.jobId,
      };
      const run = runs({ cwd, environment, ending, graceMs, guard: folder.guard });
      return sharingAnswers(sparingLoopback(run, environment), environment.PATH);
    },
  };
}

async function loadVerifiedObject(
  reference: EncryptedObjectRef,
  runtime: JobRuntime,
  cause: ToolFailureCause,
  what: string,
): Promise<Buffer> {
  const body = await readObject(reference.object, runtime, what);
  if (body === undefined) throw new ToolFailed({ cause, message: `The stored object for ${what} is missing.` });
  const bytes = orUndefined(() => decryptObject(body, reference));
  if (bytes === undefined)
    throw new ToolFailed({ cause, message: `The stored object for ${what} was altered and cannot be decrypted.` });
  if (sha256(bytes) !== reference.sha256)
    throw new ToolFailed({
      cause,
      message: `The stored object for ${what} was altered and does not match its checksum.`,
    });
  return bytes;
}

/** An unavailable bucket is reported as `init-failed`, not as an altered object, so that the line can be retried. */
const readObject = (name: string, { object, sleep }: JobRuntime, what: string): Promise<string | undefined> =>
  retry(() => object(name), { attempts: 3, pause: (attempt) => sleep(1000 * attempt) }).catch(() => {
    throw new ToolFailed({ cause: 'init-failed', message: `Cannot read ${what} from the bucket. Nothing was run.` });
  });
