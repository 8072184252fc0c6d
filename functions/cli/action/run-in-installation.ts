import type { Problem } from '../../../shared/errors/error.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import type { Store } from '../../queries/reader.ts';
import type { CommandResult } from '../../queries/result.ts';
import { createRemoteBackend } from '../backends/remote/backend.ts';
import { remoteSession } from '../backends/remote/installation.ts';
import { awsClientSettings } from '../backends/remote/outputs.ts';
import { execute } from '../execute.ts';
import type { Context } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import { runResult, withTimeout } from '../output/run-result.ts';
import { followProxyVariables } from '../proxy.ts';
import { awaitOutcome } from '../runs/outcome.ts';
import { defaultWaitSeconds, followRun } from '../runs/poll-run.ts';
import { type Inputs, inputError, type Step } from './inputs.ts';
import { assumeRole, fetchIdToken } from './oidc.ts';

/** Signs in and runs the command. Passes the plan to `print` before waiting for its approval. @throws LockkeeperError, Interrupted */
export async function runInInstallation(
  { inputs, invocation }: Step,
  installation: string,
  context: Context,
  print: (result: CommandResult) => void,
): Promise<CommandResult> {
  followProxyVariables(context.environment, context.reporter.note);
  await signIn(inputs, context);
  const result = await execute(inputs.command, invocation, context);
  const { report } = result;
  if (report?.status !== 'awaiting' || inputs['if-approval-required'] !== 'wait') return result;
  print(result);
  return createRemoteBackend(installation, context).read(({ store }) =>
    waitForApproval(store, report.run, invocation, context),
  );
}

/** Sets the variables of this process, where the AWS SDK reads them. Later steps do not see them. */
export async function signIn(
  { 'aws-region': region, 'role-to-assume': role, 'role-duration-seconds': seconds }: Inputs,
  context: Context,
): Promise<void> {
  if (region !== undefined) process.env['AWS_REGION'] = region;
  if (role === undefined) return;
  if (awsClientSettings(process.env).region === undefined)
    throw inputError('aws-region', 'required with `role-to-assume`, unless AWS_REGION is set');
  // The SDK would prefer the job's profile to the role's credentials.
  delete process.env['AWS_PROFILE'];
  Object.assign(
    process.env,
    await assumeRole({ role, seconds, token: await fetchIdToken(context, systemClock) }, context),
  );
}

/** Each poll is a billed AWS request, and approvers take minutes. */
const everyMs = 2_000;

/** Follows a run until it needs no more approval or the timeout passes. A stale plan's new request is awaited too. @throws Interrupted */
async function waitForApproval(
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
