import { systemClock } from '../../../shared/platform/clock.ts';
import type { CommandResult } from '../../queries/result.ts';
import { createRemoteBackend } from '../backends/remote/backend.ts';
import { awsClientSettings } from '../backends/remote/outputs.ts';
import { execute } from '../execute.ts';
import type { Context } from '../model/context.ts';
import { followProxyVariables } from '../proxy.ts';
import { type Inputs, inputError, type Step } from './inputs.ts';
import { assumeRole, fetchIdToken } from './oidc.ts';
import { waitForApproval } from './wait-for-approval.ts';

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
