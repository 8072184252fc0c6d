/** An in-memory tool runner. Each process follows the mailbox protocol, advancing one step per state poll or `step` call. */

import { type JobMailbox, openJobMailbox } from '../../../shared/iac/jobs/job-mailbox.ts';
import { answerWaitMs, readAnswer, sendStateReport } from '../../../shared/iac/jobs/state-report.ts';
import { isBuildToken } from '../../../shared/iac/jobs/tool-token.ts';
import type { ToolFailure, ToolOutcome, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import type { Clock } from '../../../shared/ports/clock.ts';
import type { Objects } from '../../../shared/ports/objects.ts';
import type { ToolJobRequest, ToolJobState, ToolPurpose, ToolRunner } from '../../../shared/ports/tool-runner.ts';
import { copyOf } from './copy.ts';
import { keepLogs } from './keep-logs.ts';
import { type BuildMachine, endBuild, type MemoryBuild, newBuild, stepBuild } from './memory-builds.ts';

/** `dies`: the process crashes. `works`: the tool is called again at the next step. */
type FakeTool = (
  work: ToolWork,
  at: {
    readonly job: string;
    readonly token: string;
    readonly step: number;
    readonly report?: JobMailbox['sendProgress'];
  },
) => ToolEnd | Promise<ToolEnd>;
type ToolEnd = ToolOutcome | 'dies' | 'works';

export interface ToolProcess {
  readonly job: string;
  readonly token: string;
  readonly purpose: ToolPurpose;
  readonly state: ToolJobState;
  readonly at: 'started' | 'waiting' | 'working' | 'ended';
  /** The id of the shared build that it runs in. */
  readonly build?: string;
}

export interface MemoryToolRunner {
  readonly tools: ToolRunner;
  /** Default: succeeds without changes. */
  tool: FakeTool;
  /** Tools that have begun, in order. */
  readonly began: { readonly job: string; readonly token: string; readonly work: ToolWork }[];
  /** Adds a process under an id that another runner chose. */
  spawn(job: string, request: ToolJobRequest): void;
  processes(): readonly ToolProcess[];
  /** Makes the runner accept shared builds, which follow their lists as real ones do. */
  share(jobsPerBuild?: number): void;
  builds(): readonly Pick<MemoryBuild, 'id' | 'state'>[];
  /** Ends a shared build and all its processes. */
  crash(build: string): void;
  /** Every process takes a step. */
  step(): Promise<void>;
  /** How long a build takes to start its program, ms. */
  startMs: number;
  /** How many jobs a shared build has memory for. */
  fitInBuild: number;
  /** Polling does not advance processes. */
  holds: boolean;
  /** A second start of a token makes a second process, as CodeBuild does after five minutes. */
  forgets: boolean;
  /** Processes never time out. */
  timeless: boolean;
  /** Tools ignore cancel requests and must be stopped. */
  deaf: boolean;
  /** Stopping takes effect at the second step after it. */
  lingers: boolean;
  /** Takes a snapshot and returns a reusable restore function. */
  keep(): () => void;
}

interface Living {
  readonly job: string;
  readonly token: string;
  readonly purpose: ToolPurpose;
  readonly since: number;
  readonly timeoutMs: number;
  state: ToolJobState;
  at: ToolProcess['at'];
  box?: JobMailbox;
  work?: ToolWork;
  steps: number;
  /** When the job asked about its state, epoch ms. */
  asked?: number;
  stopsIn?: number;
  readonly build?: string;
}

/** How long a process waits for its work, ms. */
const longestWait = 300_000;

const stopped = (work: ToolWork): ToolFailure & { format: 1; toolOutput: string } => ({
  format: 1,
  toolOutput: '',
  did: 'failed',
  cause: 'stopped',
  message: 'The tool was asked to end.',
  diagnostics: [],
  ...(work.do === 'plan' ? {} : { done: [], notDone: [] }),
});

const nothingToDo: FakeTool = (work) =>
  work.do === 'plan'
    ? { format: 1, toolOutput: '', did: 'planned', plan: { changes: [], drift: [], outputs: {}, version: '1.11.4' } }
    : { format: 1, toolOutput: '', did: 'applied', changes: [], differs: [], outputs: {}, resources: [] };

export function memoryToolRunner(objects: Objects, clock: Pick<Clock, 'now'>): MemoryToolRunner {
  let living: Living[] = [];
  let builds: MemoryBuild[] = [];
  let count = 0;
  let random = 0;
  const began: MemoryToolRunner['began'] = [];

  const end = (process: Living, state: ToolJobState): void => {
    process.state = state;
    process.at = 'ended';
  };

  async function sayHello(process: Living): Promise<void> {
    const box = await openJobMailbox(
      {
        objects,
        job: process.build ?? process.job,
        random: (length) => Buffer.from(String(++random).padStart(length, '0')),
      },
      { purpose: process.purpose, token: process.token },
    );
    if (!box) return end(process, 'succeeded');
    process.box = box;
    process.at = 'waiting';
    process.state = 'running';
  }

  async function lookForWork(process: Living, box: JobMailbox): Promise<void> {
    const found = clock.now() - process.since > longestWait ? await box.giveUp() : await box.input();
    if (found === 'closed') return end(process, 'succeeded');
    if (found === undefined) return;
    const work = found as ToolWork;
    process.work = work;
    process.at = 'working';
    began.push({ job: process.job, token: process.token, work });
  }

  async function work(process: Living, box: JobMailbox, given: ToolWork): Promise<void> {
    const outcome =
      !runner.deaf && (await box.isCancelled())
        ? stopped(given)
        : await runner.tool(given, {
            job: process.job,
            token: process.token,
            step: process.steps++,
            report: box.sendProgress,
          });
    if (outcome === 'works') return;
    if (outcome === 'dies') return end(process, 'failed');
    if (await awaitsAnswer(process, given, outcome)) return;
    await box.sendOutcome(outcome);
    end(process, 'succeeded');
  }

  /** Asks about an unexpected state, if the work says so. With an answer that accepts it, the tool runs again at the next step. */
  async function awaitsAnswer(process: Living, given: ToolWork, outcome: ToolOutcome): Promise<boolean> {
    const found = outcome.did === 'failed' && outcome.cause === 'state-unexpected' && outcome.observed;
    if (!given.asks || !found) return false;
    if (process.asked === undefined) await sendStateReport(objects, process, found);
    process.asked ??= clock.now();
    const answer = await readAnswer(objects, process);
    if (answer === undefined) return clock.now() - process.asked < answerWaitMs;
    const { asks: _asks, deletable: _deletable, ...rest } = given;
    if (answer.expects !== undefined) process.work = { ...rest, ...answer };
    return answer.expects !== undefined;
  }

  async function stepOf(process: Living): Promise<void> {
    if (process.at === 'ended') return;
    if (process.stopsIn !== undefined && process.stopsIn-- <= 0) return end(process, 'stopped');
    if (!runner.timeless && clock.now() - process.since > process.timeoutMs) return end(process, 'timed-out');
    if (!process.build && clock.now() - process.since < runner.startMs) return;
    if (process.at === 'started') return sayHello(process);
    if (process.at === 'waiting') return lookForWork(process, process.box as JobMailbox);
    return work(process, process.box as JobMailbox, process.work as ToolWork);
  }

  const processesOf = ({ id }: MemoryBuild): Living[] => living.filter(({ build }) => build === id);

  const machine: BuildMachine = {
    objects,
    clock,
    settings: () => runner,
    begin({ id, list: { purpose }, timeoutMs }, token) {
      const process = { job: `job-${++count}`, token, purpose, timeoutMs, build: id, since: clock.now() };
      living.push({ ...process, state: 'running', at: 'started', steps: 0 });
    },
    hasEnded: (build, token) => processesOf(build).some((one) => one.token === token && one.at === 'ended'),
    endJobs(build) {
      for (const process of processesOf(build)) if (process.at !== 'ended') end(process, build.state);
    },
  };

  /** A build is one process, so its steps do not overlap. */
  let turn: Promise<unknown> = Promise.resolve();
  function pollBuild(build: MemoryBuild): Promise<unknown> {
    turn = turn.then(async () => {
      await stepBuild(machine, build);
      for (const process of processesOf(build)) await stepOf(process);
    });
    return turn;
  }

  function startBuild(request: ToolJobRequest): string {
    const known = builds.find(({ list }) => list.token === request.token);
    if (known && !runner.forgets) return known.id;
    builds.push(newBuild(request, `build-${++count}`, clock.now()));
    return `build-${count}`;
  }

  const buildOf = (job: string): MemoryBuild | undefined => builds.find(({ id }) => id === job);

  const runner: MemoryToolRunner = {
    tools: {
      async start({ token, purpose, timeoutMs }) {
        if (isBuildToken(token)) return startBuild({ token, purpose, timeoutMs });
        const known = living.find((one) => one.token === token && one.build === undefined);
        if (known && !runner.forgets) return known.job;
        const job = `job-${++count}`;
        runner.spawn(job, { token, purpose, timeoutMs });
        return job;
      },
      async state(job) {
        const process = living.find((one) => one.job === job);
        if (process && !runner.holds) await stepOf(process);
        const build = buildOf(job);
        if (build && !runner.holds) await pollBuild(build);
        return (process ?? build)?.state ?? 'unknown';
      },
      inspect: async (job) => ({ state: await runner.tools.state(job), token: buildOf(job)?.list.token }),
      async stop(job) {
        const build = buildOf(job);
        if (build && runner.lingers) build.stopsIn ??= 1;
        else endBuild(machine, build, 'stopped');
        const process = living.find((one) => one.job === job);
        if (!process || process.at === 'ended') return;
        if (runner.lingers) process.stopsIn ??= 1;
        else end(process, 'stopped');
      },
    },
    spawn: (job, request) =>
      void living.push({ job, ...request, since: clock.now(), state: 'queued', at: 'started', steps: 0 }),
    share: (jobsPerBuild = 12) => void Object.assign(runner.tools, { jobsPerBuild }),
    builds: () => builds.map(({ id, state }) => ({ id, state })),
    crash: (build) => endBuild(machine, buildOf(build), 'failed'),
    tool: nothingToDo,
    began,
    startMs: 0,
    fitInBuild: Number.POSITIVE_INFINITY,
    holds: false,
    forgets: false,
    lingers: false,
    timeless: false,
    deaf: false,
    processes: () =>
      living.map(({ job, token, purpose, state, at, build }) => ({
        job,
        token,
        purpose,
        state,
        at,
        ...(build && { build }),
      })),
    async step() {
      for (const build of builds) await stepBuild(machine, build);
      for (const process of [...living]) await stepOf(process);
    },
    keep() {
      const kept = { living: living.map((one) => ({ ...one })), count, random };
      const logs = keepLogs(began);
      const keptBuilds = copyOf(builds);
      return () => {
        builds = copyOf(keptBuilds);
        living = kept.living.map((one) => ({ ...one }));
        logs();
        ({ count, random } = kept);
      };
    },
  };
  return runner;
}
