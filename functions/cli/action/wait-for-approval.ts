import type { Problem } from '../../../shared/errors/error.ts';
import type { CommandResult } from '../../queries/result.ts';
import type { Store } from '../../queries/view.ts';
import { remoteSession } from '../backends/remote/installation.ts';
import type { Context } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import { runResult, withTimeout } from '../output/run-result.ts';
import { awaitOutcome } from '../runs/outcome.ts';
import { defaultWaitSeconds, followRun } from '../runs/poll-run.ts';

/** Each poll is a billed AWS request, and approvers take minutes. */
const everyMs = 2_000;

/** Follows a run until it needs no more approval or the timeout passes. A stale plan's new request is awaited too. @throws Interrupted */
export async function waitForApproval(
  store: Store,
  id: string,
  invocation: Invocation,
  { reporter, signal }: Context,
): Promise<CommandResult> {
  const { waitTimeout = defaultWaitSeconds } = invocation;
  const deadline = store.clock.now() + waitTimeout * 1000;
  const sessions = remoteSession({ store });
  const polling = { progress: reporter.progress, signal, everyMs };
  for (;;) {
    const paused = await followRun(sessions, id, polling);
    const { report, timeout } = await awaitOutcome(sessions, paused, polling, invocation);
    const result = runResult(report, invocation);
    if (report.status !== 'awaiting') return timeout ? withTimeout(result, timeout) : result;
    const remainingMs = deadline - store.clock.now();
    if (remainingMs <= 0) return withTimeout(result, timeoutProblem(id, waitTimeout));
    if (result.problem) reporter.progress.show(result.problem.message);
    await store.clock.sleep(Math.min(everyMs, remainingMs));
  }
}

const timeoutProblem = (id: string, seconds: number): Problem => ({
  code: 'WAIT_TIMEOUT',
  message: `Timed out after ${seconds} s: run ${id.slice(0, 12)} is still waiting for approval, a release window or the end of a freeze.`,
  hint: 'The request stays open, and the installation applies the plan once it may. To wait longer, raise `wait-timeout`.',
});
