/** Stacks that depend on each other, in a repository with `approve_on_pull_request`. */

import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';
import { answer, throughAws } from './approvals.ts';
import { commitOf, type Harness } from './harness.ts';
import { enableReviewOnce, reviewedPull } from './review-once.ts';

type Files = Readonly<Record<string, string>>;

export interface Chain {
  /** Releases a commit to production, with bob's approval of each stage. */
  release(lines: readonly object[], files?: Files): Promise<void>;
  /** Pushes to the pull request, and returns its merge preview. */
  preview(lines: readonly object[], files?: Files): Promise<{ run: Run; report: RunReport; conclusion: unknown }>;
  /** Merges the last push, and returns its release once that has ended or waits. */
  merge(): Promise<Run>;
}

export function openChain(harness: Harness, production: object = {}): Chain {
  const { code, clock } = harness;
  const settings = { plan_on_pull_request: true, stacks: {}, drift: { show: ['*'] }, ...production };
  const repository = enableReviewOnce(harness, settings);
  harness.secrets.set('READ_TOKEN', 'read-only-token');
  Object.assign(code.host, { treeId: async () => 'the same files' });
  let pushes = 0;
  let last: { lines: readonly object[]; files: Files } = { lines: [], files: {} };
  function write(commit: string, files: Files): void {
    clock.advance(1000);
    for (const [path, text] of Object.entries(files)) code.commit(commitOf(commit), path, text);
  }
  async function push(commit: string): Promise<Run> {
    const id = await harness.push(commit);
    await harness.quiet();
    return harness.run(id);
  }
  return {
    async release(lines, files = {}) {
      write('base', files);
      repository.commit('base', lines);
      let run = await push('base');
      for (let stage = 0; run.phase === 'awaiting' && stage < lines.length; stage += 1)
        run = await answer(harness, run, 'approve', throughAws('bob'));
      if (run.outcome !== 'complete') throw new Error(JSON.stringify(await harness.report(run.id)));
    },
    async preview(lines, files = {}) {
      const head = `head ${++pushes}`;
      last = { lines, files };
      write(head, files);
      harness.pull(reviewedPull, head, lines);
      await harness.event('synchronize', reviewedPull, head);
      await harness.quiet();
      const item = harness.memory.each().find((one) => one['item'] === 'run' && one['commit'] === commitOf(head));
      if (!item) throw new Error('The pull request has no merge preview.');
      const run = decodeRun(item);
      const check = code.checks.get(`${commitOf(head)} lockkeeper / production after merge`);
      return { run, report: await harness.report(run.id), conclusion: check?.conclusion };
    },
    merge() {
      write('one', last.files);
      repository.merge('ann', last.lines);
      return push('one');
    },
  };
}
