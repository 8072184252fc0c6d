/**
 * Builds and billed minutes of a release of 20 small roots: the real engine and build lists, on a model of CodeBuild in
 * simulated time.
 */
import { controlHeader } from '../../../../events/control/control-codec.ts';
import { tokenVariable } from '../../../../shared/iac/jobs/job-environment.ts';
import { jobsPerBuild } from '../../../../shared/platform/aws/codebuild-runner.ts';
import { putPolicy, wake, writeDecision } from '../../../support/harness/approvals.ts';
import { createStackHarness, type StackHarness, stackLine, stacksPolicy } from '../../../support/harness/stacks.ts';
import { atMost, type Row } from '../row.ts';

/** What the model assumes: the seconds until a build's program runs, and the processor seconds of a job. */
export const buildModel = { startSeconds: 30, jobSeconds: 6, processors: 2 } as const;
const [roots, tickMs] = [20, 500];

interface Bill {
  readonly builds: number;
  readonly minutes: number;
  /** From the request to the result, without the wait for approval. */
  readonly seconds: number;
  readonly isComplete: boolean;
}

const cases = {
  apply: { chained: false, gated: false },
  'plan, approval and apply': { chained: false, gated: true },
  'apply, each root after the last': { chained: true, gated: false },
} as const;

export async function buildsPerRelease(): Promise<Row[]> {
  const rows: Row[] = [];
  for (const [name, release] of Object.entries(cases)) {
    const [own, shared] = [await measure(release, false), await measure(release, true)];
    const text = ({ builds, minutes, seconds }: Bill): string => `${builds} builds, ${minutes} min, ${seconds} s`;
    rows.push(
      atMost(`builds: ${name}`, 0.5, {
        value: Math.max(shared.builds / own.builds, shared.minutes / own.minutes),
        digits: 2,
        unit: ' ×',
        details: [`Shared builds: ${text(shared)}`, `A build per job: ${text(own)}`],
        sound: own.isComplete && shared.isComplete,
      }),
    );
  }
  return rows;
}

async function measure({ chained, gated }: (typeof cases)[keyof typeof cases], shares: boolean): Promise<Bill> {
  const self = createStackHarness();
  const { harness } = self;
  self.checksNewStates = true;
  putPolicy(harness, stacksPolicy({ share_builds: shares }));
  const playOut = modelCodeBuild(self);
  const commit = 'measured';
  const after = (number: number) => (chained && number > 0 ? { depends_on: [`r${number - 1}`] } : {});
  const lines = Array.from({ length: roots }, (_, number) => stackLine(`r${number}`, { a: commit }, after(number)));
  harness.pull(7, commit, lines);
  const id = await (gated
    ? harness.command({ commit, environment: 'production', scope: 'main' })
    : harness.event('synchronize', 7, commit));
  const parts = [await playOut(id)];
  if (gated) {
    await writeDecision(harness, await harness.run(id), 'approve');
    await wake(harness, await harness.run(id));
    parts.push(await playOut(id));
  }
  const sum = (key: keyof (typeof parts)[number]): number => parts.reduce((total, part) => total + part[key], 0);
  const isComplete = (await harness.run(id)).outcome === 'complete';
  return { builds: sum('builds'), minutes: sum('minutes'), seconds: sum('seconds'), isComplete };
}

/** Returns a function that plays a run until it ends or awaits approval, and until its builds have ended. */
function modelCodeBuild({ harness, runner }: StackHarness): (run: string) => Promise<Omit<Bill, 'isComplete'>> {
  const { clock, queues } = harness;
  runner.share(jobsPerBuild);
  Object.assign(runner, { holds: true, startMs: buildModel.startSeconds * 1000 });
  const { tool } = runner;
  const used = new Map<string, number>();
  runner.tool = (work, at) => {
    const working = runner.processes().filter((one) => one.at === 'working');
    const build = working.find(({ job }) => job === at.job)?.build;
    const rivals = build === undefined ? 1 : working.filter((one) => one.build === build).length;
    const ms = (used.get(at.job) ?? 0) + tickMs * Math.min(1, buildModel.processors / rivals);
    used.set(at.job, ms);
    return ms < buildModel.jobSeconds * 1000 ? 'works' : tool(work, at);
  };

  /** The builds that are being billed, with the token that the event at their end carries. */
  const running = (): Map<string, string> =>
    new Map([
      ...runner
        .processes()
        .flatMap(({ job, token, at, build }) => (build || at === 'ended' ? [] : [[job, token] as const])),
      ...runner.builds().flatMap(({ id, state }) => (state === 'running' ? [[id, ''] as const] : [])),
    ]);

  return async (run) => {
    const billedMs = new Map<string, number>();
    const began = clock.now();
    let seconds: number | undefined;
    for (let before = running(); seconds === undefined || before.size > 0;) {
      for (let message = queues.take(); message; message = queues.take()) await harness.deliver(message);
      if (['done', 'awaiting'].includes((await harness.run(run)).phase)) seconds ??= (clock.now() - began) / 1000;
      else if (clock.now() - began > 3 * 3_600_000) throw new Error(`run ${run} does not end`);
      before = running();
      clock.advance(tickMs);
      await runner.step();
      const now = running();
      for (const [build, value] of before) {
        billedMs.set(build, (billedMs.get(build) ?? 0) + tickMs);
        const ended = { ...controlHeader.toolEnded, variables: [{ name: tokenVariable, value }] };
        if (!now.has(build)) await queues.queues.control(ended);
      }
    }
    // CodeBuild bills each build from its submission to its end, rounded up to a minute.
    // https://aws.amazon.com/codebuild/pricing/
    const minutes = [...billedMs.values()].reduce((sum, ms) => sum + Math.ceil(ms / 60_000), 0);
    return { builds: billedMs.size, minutes, seconds: Math.round(seconds) };
  };
}
