import { usageError } from '../../../../shared/errors/error.ts';
import { roleSides } from '../../../../shared/table/side.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { withAwsErrors } from '../../backends/remote/aws-problem.ts';
import { installationReader } from '../../backends/remote/remedies.ts';
import { readPolicyFile } from '../../checkout/project/policy-file.ts';
import { stateUrlOf } from '../../checkout/state-variables.ts';
import { checkGithubSettings } from '../../doctor/ci/github-settings.ts';
import { notChecked } from '../../doctor/ci/github-workflow.ts';
import { checkStateSetting } from '../../doctor/ci/state-setting.ts';
import { awsProbes } from '../../doctor/installation/aws-probes.ts';
import { deploymentFindingsInCi } from '../../doctor/installation/github-deployments.ts';
import { localCodeHash } from '../../doctor/installation/local-build.ts';
import { runChecks } from '../../doctor/installation/run-checks.ts';
import type { NotifyCheck } from '../../doctor/notifications.ts';
import { doctorResult, type Finding, warning } from '../../doctor/report.ts';
import { hasGithubWorkflow } from '../../github-settings/workflow-needs.ts';
import type { Context } from '../../model/context.ts';
import type { Invocation } from '../../model/input.ts';

const stateNotChecked = warning(
  'state database',
  'not checked',
  'Set LOCKKEEPER_STATE to a role’s secret to check it.',
);

const tokens = 'whether the providers accept their tokens and the plans';
const runners = 'whether GitHub has a runner and may fetch your copy of Lockkeeper';

/** Checks the state in PostgreSQL and the workflow's settings at GitHub if there are any, and otherwise an installation. Both include notifications. */
export async function doctorCommand(input: NotifyCheck, context: Context): Promise<CommandResult> {
  if (input.sendTest && input.sim) throw usageError('--sim sends no notifications.', 'Leave out --sim or --send-test.');
  const policy = readPolicyFile(context.cwd)?.policy;
  const hasNotify = !input.sim && (input.sendTest === true || policy?.notify !== undefined);
  const notified = async (): Promise<Finding[]> =>
    hasNotify ? (await import('../../doctor/notifications.ts')).notifyFindings(input, context) : [];
  const url = stateUrlOf(input, context.environment);
  const hasWorkflow = input.installation === undefined && !input.sim && hasGithubWorkflow(context.cwd);
  if (url === undefined && !hasWorkflow) {
    const isLocal = input.installation === undefined && (input.local || policy?.installation === undefined);
    if (!isLocal) return doctor(input, context, notified);
    if (hasNotify) return doctorResult(context.reader, await notified());
    throw usageError(
      'doctor has nothing to check here. It checks an installation, a state in PostgreSQL, a GitHub workflow or notifications.',
      'Add --installation <name>, or set LOCKKEEPER_STATE.',
      { verb: 'validate', when: 'With a state folder', to: 'check the files' },
      { verb: 'plan', to: 'check the credentials too' },
    );
  }
  const setting = [...(await checkStateSetting(context)), ...deploymentFindingsInCi(policy)];
  if (url === undefined)
    return doctorResult(
      context.reader,
      [stateNotChecked, ...setting, ...(await checkGithubSettings(context)), ...(await notified())],
      [tokens, runners],
    );
  const { checkPostgresState, currentSecretOf } = await import('../../doctor/ci/postgres.ts');
  const state = await checkPostgresState(url, input, context);
  const isReachable = state.some(({ check, ok }) => check === 'state database' && ok);
  const current = isReachable ? await currentSecretOf(url, context) : {};
  const limits = [
    ...Object.keys(current).flatMap((role) =>
      roleSides.filter((side) => side !== role).map((side) => `the ${side} role’s secret`),
    ),
    tokens,
  ];
  if (!hasWorkflow)
    return doctorResult(
      context.reader,
      [...state, ...setting, ...(await notified())],
      ['the CI host’s settings', ...limits],
    );
  const github = await checkGithubSettings(context, current).catch(notChecked('GitHub environments'));
  return doctorResult(context.reader, [...state, ...setting, ...github, ...(await notified())], [...limits, runners]);
}

/** Checks an installation with the caller's credentials. Changes nothing. @param more further checks, if the stack exists. */
export async function doctor(
  { installation }: Pick<Invocation, 'installation'>,
  {
    cwd,
    environment,
    redactor,
    version,
  }: Pick<Context, 'environment' | 'redactor' | 'version'> & Partial<Pick<Context, 'cwd'>>,
  more: () => Promise<Finding[]> = async () => [],
): Promise<CommandResult> {
  if (!installation) throw usageError('doctor checks a deployed installation.', 'Add --installation <name>.');
  const probes = awsProbes(environment, redactor);
  try {
    const policy = cwd === undefined ? undefined : readPolicyFile(cwd)?.policy;
    const own = { installation, version, policy, code: localCodeHash(), now: Date.now() };
    return await withAwsErrors(async () => {
      const findings = await runChecks(probes, own, redactor.mask);
      const isUsable = findings.every(({ check, ok }) => check !== 'stack' || ok);
      return doctorResult(installationReader(installation), isUsable ? [...findings, ...(await more())] : findings);
    });
  } finally {
    probes.close();
  }
}
