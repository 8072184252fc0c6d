import type { JobProgress, ResourceProgress } from '../../../shared/model/iac/job-progress.ts';
import { commandLine, createCommandHarness } from './commands.ts';
import { pass } from './deliver-until.ts';
import type { Harness } from './harness.ts';
import { createStackHarness, stackLine } from './stacks.ts';

/** A secret of the run that the job was not given. */
export const otherSecret = 'CANARY-of-another-line';

export interface ReportingRun {
  readonly harness: Harness;
  readonly id: string;
  /** Has the job report this, and waits until a worker has polled it. */
  report(text: string, resources?: ResourceProgress): Promise<void>;
  wait(ms: number): Promise<void>;
  /** The job dies at its next step, after a last report of `text`. */
  crash(text?: string): void;
  /** Lets the job end normally, and the run with it. */
  finish(): Promise<void>;
}

/** A run for pull request 7 whose line `slow` is at work. */
export async function reportingRun(kind: 'stack' | 'command'): Promise<ReportingRun> {
  const { harness } = kind === 'stack' ? createStackHarness() : createCommandHarness({}, { time_limit: '3h' });
  const { runner } = harness;
  const { tool } = runner;
  let next: JobProgress | undefined;
  let state: 'works' | 'dies' = 'works';
  runner.tool = async (_work, { report }) => {
    if (next) await report?.(next);
    next = undefined;
    return state;
  };
  harness.secrets.set('OTHER', otherSecret);
  const slow = kind === 'stack' ? stackLine('slow', { a: '1' }) : commandLine('slow');
  harness.pull(7, 'one', [slow, { id: 'other', things: { token: { secret: 'env://OTHER' } } }]);
  const id = await harness.event('opened', 7, 'one');
  const wait = (ms: number): Promise<void> => pass(harness, ms);
  while (runner.began.length === 0) await wait(1000);
  return {
    harness,
    id,
    wait,
    async report(text, resources) {
      next = { output: { text, isCut: false }, resources };
      await wait(11_000);
    },
    crash(text) {
      if (text !== undefined) next = { output: { text, isCut: false } };
      state = 'dies';
    },
    async finish() {
      runner.tool = tool;
      await harness.quiet();
    },
  };
}
