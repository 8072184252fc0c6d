import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { readNeed } from '../../shared/iac/jobs/build-list.ts';
import { unknownNeed } from '../../shared/iac/jobs/memory-need.ts';
import { advanceBuild, type BuildPace, codeBuildPace, openBuild } from '../../shared/iac/jobs/serve-build.ts';
import type { MemoryNeed } from '../../shared/ports/tool-runner.ts';
import type { JobEvent, MemoryGate } from './memory/gate.ts';
import { createPrivateFolder, type PrivateFolder } from './process/private-folder.ts';
import { type RunJobOptions, runJob } from './run-job.ts';

export interface BuildTimings extends BuildPace {
  /** Time between two reads of the build's list. */
  readonly listMs: number;
}

/** An idle build gives up on a bucket that has failed for this long, ms. Its workers then see that it has ended. */
const outageMs = 60_000;

/**
 * Runs the jobs on a shared build's list in this process (P9), until the list is closed and all have ended. Each job
 * has its own mailbox, folder, time limit and process groups, so one that fails or is stopped leaves the others
 * running.
 * @param options `place.token` names the list.
 * @param gate keeps the jobs within the machine's memory. Absent if the runner has admitted them already.
 */
export async function runBuild(
  options: RunJobOptions,
  timings: Partial<BuildTimings> = {},
  gate?: MemoryGate,
): Promise<void> {
  const { place, objects, clock } = options;
  const pace = { ...codeBuildPace, listMs: 500, ...timings };
  const running = new Set<string>();
  const shutdown = new AbortController();
  let shared: PrivateFolder | undefined;
  function buildFolder(): string {
    shared ??= createPrivateFolder(options.tmp, undefined, `lockkeeper-downloads-${randomUUID()}`);
    return join(shared.path, 'unpacked');
  }
  const needs = new Map<string, MemoryNeed>();
  function onEvent(token: string, event: JobEvent): void {
    options.onEvent?.(token, event);
    void gate?.note(token, event);
  }
  const host = {
    objects,
    pace,
    isEnding: false,
    hasEnded: (token: string): boolean => !running.has(token),
    async admit(token: string, at: number): Promise<boolean> {
      if (!gate) return true;
      const need = needs.get(token) ?? (await readNeed(objects, place, at)) ?? unknownNeed(token);
      needs.set(token, need);
      return gate.admit(token, need);
    },
    begin(token: string): void {
      running.add(token);
      // A job that fails writes no result. Its worker learns of that from `exit`.
      const end = (): void => {
        running.delete(token);
        void gate?.note(token, { is: 'ended', hasSucceeded: false });
      };
      const own = { place: { ...place, token }, buildFolder, onEvent, shutdown: shutdown.signal };
      runJob({ ...options, ...own }).then(end, end);
    },
  };
  // A job that has work listens for these signals too, and stops its tool.
  const onSignal = (): void => {
    host.isEnding = true;
    shutdown.abort();
  };
  process.setMaxListeners(0).on('SIGTERM', onSignal).on('SIGINT', onSignal);
  const build = openBuild(place, place.job, clock.now());
  try {
    for (let reachedAt = clock.now(); ; await clock.sleep(pace.listMs)) {
      try {
        await gate?.review();
        if (!(await advanceBuild(host, build, clock.now()))) return;
        reachedAt = clock.now();
      } catch (error) {
        if (running.size === 0 && (host.isEnding || clock.now() - reachedAt >= outageMs)) throw error;
      }
    }
  } finally {
    process.off('SIGTERM', onSignal).off('SIGINT', onSignal);
    await shared?.remove();
  }
}
