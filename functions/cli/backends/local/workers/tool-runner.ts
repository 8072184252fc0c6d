import { execFile } from 'node:child_process';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { controlHeader } from '../../../../../events/control/control-codec.ts';
import type { BuildProgram } from '../../../../../infra/local/builds/build-process.ts';
import { type BuildStatus, createBuilds } from '../../../../../infra/local/builds/builds.ts';
import {
  bucketVariable,
  cacheFolderVariable,
  memoryVariable,
  purposeVariable,
  sideVariable,
  tokenVariable,
} from '../../../../../shared/iac/jobs/job-environment.ts';
import { parseToolToken } from '../../../../../shared/iac/jobs/tool-token.ts';
import { stackTool } from '../../../../../shared/iac/stack-tools.ts';
import { formatMemory } from '../../../../../shared/input/memory-size.ts';
import { definedFields } from '../../../../../shared/json/defined-fields.ts';
import { tryParseJson } from '../../../../../shared/json/json-value.ts';
import { systemClock } from '../../../../../shared/platform/clock.ts';
import type { ToolJobDetails, ToolJobState, ToolRunner } from '../../../../../shared/ports/tool-runner.ts';
import { folderStore } from '../../../../tool-job/cache/store.ts';
import type { JobEvent } from '../../../../tool-job/memory/gate.ts';
import type { Context } from '../../../model/context.ts';
import { databaseFile } from '../migration/migrate.ts';
import type { LocalStore } from '../state/store.ts';
import { openJobMemory } from './job-memory.ts';
import { jobProgram } from './job-program.ts';

export interface PostgresPlace {
  readonly url: string;
  readonly side: string;
}

const states: Readonly<Record<BuildStatus, ToolJobState>> = {
  IN_PROGRESS: 'running',
  SUCCEEDED: 'succeeded',
  FAILED: 'failed',
  STOPPED: 'stopped',
  TIMED_OUT: 'timed-out',
};

/** CodeBuild's shortest timeout, so that a job has the same time locally as in an installation. */
const minMinutes = 5;
/** How long an interrupted tool gets to save its state. */
const graceMs = 100_000;
/** Jobs that share a process. They unpack their checkouts on one thread, so a larger machine gets more processes. */
const jobsPerBuild = Math.max(8, Math.ceil(96 / availableParallelism()));

/** Runs tool jobs as child processes, which end with this process. Their mailbox is in `store.postgres` or `store.file`, or else in the folder. `store.memory` is the budget, in bytes. */
export function localToolRunner(
  folder: string,
  store: Pick<LocalStore, 'queues'> &
    Partial<Pick<LocalStore, 'clock'>> & {
      readonly postgres?: PostgresPlace | undefined;
      readonly file?: string | undefined;
      readonly memory?: number | undefined;
    },
  { environment, log }: Context,
  spawnJob?: BuildProgram,
): ToolRunner & { close(): Promise<void> } {
  /** Wakes a job's line when the job writes to its mailbox or ends, so that neither waits for the line's next poll. */
  function wake(token: string): void {
    if (parseToolToken(token) === undefined) return;
    store.queues
      .control({ ...controlHeader.toolEnded, variables: [{ name: tokenVariable, value: token }] })
      .catch((error: unknown) => log('cannot report the progress of a tool job', error));
  }
  const cache = join(folder, 'cache');
  const memory = openJobMemory({ clock: systemClock, store: folderStore(cache), budget: store.memory }, wake);
  const launch: BuildProgram = (entry, variables) => {
    const running = new Set<string>();
    /** A line is a token alone after a write to its mailbox, or a token and an event. */
    function onLine(line: string): void {
      const [token = '', json] = line.split(' ');
      const event = json && (tryParseJson(json) as JobEvent | undefined);
      if (event) note(token, event);
      else wake(line);
    }
    function note(token: string, event: JobEvent): void {
      if (event.is === 'ended') running.delete(token);
      else running.add(token);
      memory.note(token, event);
    }
    const child = (spawnJob ?? jobProgram(environment, onLine))(entry, variables);
    void child.ended.then(() => {
      for (const token of running) note(token, { is: 'ended', hasSucceeded: false });
      wake(variables[tokenVariable] ?? '');
    });
    return child;
  };
  const builds = createBuilds(launch, undefined, log, () => store.clock?.now() ?? Date.now());
  const storage = {
    ...definedFields({ [sideVariable]: store.postgres?.side }),
    [bucketVariable]: store.postgres?.url ?? store.file ?? databaseFile(folder),
    [cacheFolderVariable]: cache,
    ...(store.memory && { [memoryVariable]: formatMemory(store.memory) }),
  };
  const versions = new Map<string, Promise<string>>();
  for (const name of ['plan', 'apply'])
    builds.add({
      name,
      entry: 'tool-job',
      variables: { [purposeVariable]: name, ...storage },
      timeoutMinutes: minMinutes,
    });

  async function inspect(job: string): Promise<ToolJobDetails> {
    const build = builds.find(job);
    if (!build) return { state: 'unknown' };
    const ms = build.timeoutMinutes * 60_000;
    const exit = typeof build.exitCode === 'number' ? ` (exit code ${build.exitCode})` : '';
    const summary = `The job's process has the status ${build.status}${exit}.`;
    return {
      state: states[build.status],
      timeout: { ms, at: build.startedAt + ms },
      summary,
      token: build.variables[tokenVariable],
    };
  }

  return {
    jobsPerBuild,
    reserveMemory: memory.reserveMemory,
    async start({ token, purpose, timeoutMs }) {
      const timeoutMinutes = Math.max(minMinutes, Math.ceil(timeoutMs / 60_000));
      const build = builds.start({ project: purpose, token, variables: { [tokenVariable]: token }, timeoutMinutes });
      if (typeof build === 'string') throw new Error(`cannot start the tool job: ${build}`);
      return build.id;
    },
    installedVersion(tool) {
      const version = versions.get(tool) ?? printVersion(tool, environment['PATH']);
      versions.set(tool, version);
      return version;
    },
    inspect,
    state: async (job) => (await inspect(job)).state,
    stop: async (job) => void builds.stopBuild(job),
    close: () => builds.stop(graceMs).finally(memory.close),
  };
}

/** The first line that the tool prints about its version. Empty if it is not installed. */
function printVersion(tool: string, path: string | undefined): Promise<string> {
  const { args, env } = stackTool(tool).versionCall;
  const options = { cwd: tmpdir(), env: { ...env, PATH: path }, timeout: 10_000 };
  return new Promise((resolve) => execFile(tool, args, options, (_error, text) => resolve(text.split('\n')[0] ?? '')));
}
