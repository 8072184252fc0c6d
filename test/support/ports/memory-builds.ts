/** The shared builds of the in-memory tool runner. They follow their lists with the real code, one step at a time. */
import { advanceBuild, codeBuildPace, openBuild, type SharedBuild } from '../../../shared/iac/jobs/serve-build.ts';
import type { Clock } from '../../../shared/ports/clock.ts';
import type { Objects } from '../../../shared/ports/objects.ts';
import type { ToolJobRequest, ToolJobState } from '../../../shared/ports/tool-runner.ts';

export interface MemoryBuild extends SharedBuild {
  readonly timeoutMs: number;
  state: ToolJobState;
  stopsIn?: number;
}

/** The runner's part: the jobs in its builds, and its current settings. */
export interface BuildMachine {
  readonly objects: Objects;
  readonly clock: Pick<Clock, 'now'>;
  settings(): { readonly timeless: boolean; readonly startMs: number; readonly fitInBuild: number };
  begin(build: MemoryBuild, token: string): void;
  hasEnded(build: MemoryBuild, token: string): boolean;
  /** Ends the jobs that are still running when their build ends. */
  endJobs(build: MemoryBuild): void;
}

export const newBuild = ({ token, purpose, timeoutMs }: ToolJobRequest, id: string, now: number): MemoryBuild => ({
  ...openBuild({ token, purpose }, id, now),
  timeoutMs,
  state: 'running',
});

export function endBuild(machine: BuildMachine, build: MemoryBuild | undefined, state: ToolJobState): void {
  if (build?.state !== 'running') return;
  build.state = state;
  machine.endJobs(build);
}

export async function stepBuild(machine: BuildMachine, build: MemoryBuild): Promise<void> {
  const { timeless, startMs, fitInBuild } = machine.settings();
  const now = machine.clock.now();
  if (build.stopsIn !== undefined && build.stopsIn-- <= 0) endBuild(machine, build, 'stopped');
  if (!timeless && now - build.began > build.timeoutMs) endBuild(machine, build, 'timed-out');
  if (build.state !== 'running' || now - build.began < startMs) return;
  const host = {
    objects: machine.objects,
    pace: codeBuildPace,
    isEnding: false,
    admit: async () => build.jobs.filter(({ at }) => at === 'running').length < fitInBuild,
    begin: (token: string) => machine.begin(build, token),
    hasEnded: (token: string) => machine.hasEnded(build, token),
  };
  if (!(await advanceBuild(host, build, now))) endBuild(machine, build, 'succeeded');
}
