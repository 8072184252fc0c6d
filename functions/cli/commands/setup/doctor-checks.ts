/** What `doctor` checks in each way to run. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Problem, problemOf, usageError } from '../../../../shared/errors/error.ts';
import type { Mode } from '../../../../shared/model/run/mode.ts';
import { roleSides } from '../../../../shared/table/side.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { withAwsErrors } from '../../backends/remote/aws-problem.ts';
import { installationReader } from '../../backends/remote/remedies.ts';
import { readPolicyFile } from '../../checkout/project/policy-file.ts';
import { stateUrlOf } from '../../checkout/state-variables.ts';
import { checkGithubSettings } from '../../doctor/ci/github-settings.ts';
import { notChecked } from '../../doctor/ci/github-workflow.ts';
import type { CurrentSecrets } from '../../doctor/ci/secret-parts.ts';
import { checkStateSetting } from '../../doctor/ci/state-setting.ts';
import { awsProbes } from '../../doctor/installation/aws-probes.ts';
import { deploymentFindingsInCi } from '../../doctor/installation/github-deployments.ts';
import { localCodeHash } from '../../doctor/installation/local-build.ts';
import { runChecks } from '../../doctor/installation/run-checks.ts';
import type { NotifyCheck } from '../../doctor/notifications.ts';
import { doctorResult, type Finding, warning } from '../../doctor/report.ts';
import type { Team } from '../../doctor/upgrade/team.ts';
import type { Workflow } from '../../doctor/workflow.ts';
import { checkWorkflowFile } from '../../doctor/workflow-file.ts';
import type { Context } from '../../model/context.ts';
import type { Invocation } from '../../model/input.ts';
import { failureResult } from '../../output/problem-text.ts';
import type { CommandContext } from '../command.ts';
import type { CheckedFiles } from './doctor-files.ts';

const stateNotChecked = warning(
  'state database',
  'not checked',
  'Set LOCKKEEPER_STATE to a role’s secret to check it, and to list the steps that an upgrade still needs.',
);

const tokens = 'whether the providers accept their tokens and the plans';
const runners = 'whether GitHub has a runner and may fetch your copy of Lockkeeper';
const plansOnThisMachine = 'whether the providers accept their tokens, and whether the tools are installed';

export type DoctorInput = NotifyCheck & Pick<Invocation, 'fromVersion'>;

interface Setup {
  readonly files: CheckedFiles;
  readonly workflow: Workflow | undefined;
  readonly hasNotify: boolean;
  /** The checks that every way to run has. */
  readonly notified: () => Promise<Finding[]>;
}

interface Examined extends Pick<Team, 'deployedVersion' | 'hasFirstFolder'> {
  readonly result: CommandResult;
  readonly mayReadState: boolean;
}

export const examiners: Readonly<
  Record<Mode, (input: DoctorInput, context: CommandContext, setup: Setup) => Promise<Examined>>
> = {
  folder: examineFolder,
  postgres: examineCi,
  installation: examineInstallation,
};

/** Shows failures without changing the exit code. CI and installations run committed files, so a local error stops no run. */
const asNotes = (findings: readonly Finding[]): Finding[] => findings.map((finding) => ({ ...finding, ok: true }));

async function examineFolder(
  input: DoctorInput,
  context: CommandContext,
  { files, hasNotify, notified }: Setup,
): Promise<Examined> {
  const { checkStateFolder, isFirstFolder } = await import('../../doctor/state-folder.ts');
  if (files.findings.length === 0 && !input.sendTest && !existsSync(resolve(context.cwd, input.stateDir)))
    throw usageError(
      'doctor has nothing to check here: this folder has no plan, policy or state.',
      'Run it in your repository, add --installation <name>, or set LOCKKEEPER_STATE.',
      { verb: 'init', to: 'start a plan' },
    );
  const state = await checkStateFolder(input, context.cwd, context.backend);
  const own = [...files.findings, ...state];
  // With `notify`, scripts may rely on an exit code that reports only the notification checks.
  const findings = [...(hasNotify ? asNotes(own) : own), ...(await notified())];
  const subject = ['this repository', files.problem?.code ?? 'STATE_FOLDER'] as const;
  const isOpen = state.some(({ check, ok }) => check === 'state folder' && ok);
  const hasFirstFolder = isOpen && isFirstFolder(input, context.cwd);
  return {
    result: doctorResult(context.reader, findings, [plansOnThisMachine], subject),
    mayReadState: isOpen && !hasFirstFolder,
    hasFirstFolder,
  };
}

/** Checks the state in PostgreSQL if its secret is set, and the settings at GitHub if there is a workflow for it. */
async function examineCi(
  input: DoctorInput,
  context: Context,
  { files, workflow, notified }: Setup,
): Promise<Examined> {
  const url = stateUrlOf(input, context.environment);
  const isOnGithub = workflow?.host === 'github';
  const { state, current } =
    url === undefined ? { state: [stateNotChecked], current: {} } : await examineDatabase(url, input, context);
  let refusal: Problem | undefined;
  const atGithub = isOnGithub
    ? await checkGithubSettings(context, current).catch((error: unknown) => {
        const findings = notChecked('GitHub environments')(error);
        if (url !== undefined) return findings;
        refusal = problemOf(error);
        return findings.map((finding) => ({ ...finding, ok: false }));
      })
    : [];
  const findings = [
    ...state,
    ...(await checkStateSetting(context)),
    ...deploymentFindingsInCi(files.policy),
    ...atGithub,
    // GitLab's settings need a token that only jobs have, so only the file is checked.
    ...(workflow?.host === 'gitlab' ? [checkWorkflowFile(workflow)] : []),
    ...asNotes(files.findings),
    ...(await notified()),
  ];
  const otherSecrets = Object.keys(current).flatMap((role) =>
    roleSides.filter((side) => side !== role).map((side) => `the ${side} role’s secret`),
  );
  const limits = isOnGithub ? [...otherSecrets, tokens, runners] : ['the CI host’s settings', ...otherSecrets, tokens];
  const result = doctorResult(context.reader, findings, limits);
  return {
    // With neither the database nor GitHub checked, the command fails with the reason.
    result: refusal ? { ...result, exit: failureResult(refusal).exit, problem: refusal } : result,
    mayReadState: url !== undefined && state.every(({ ok }) => ok),
  };
}

async function examineDatabase(
  url: string,
  input: DoctorInput,
  context: Context,
): Promise<{ readonly state: readonly Finding[]; readonly current: CurrentSecrets }> {
  const { checkPostgresState, currentSecretOf } = await import('../../doctor/ci/postgres.ts');
  const state = await checkPostgresState(url, input, context);
  const isReachable = state.some(({ check, ok }) => check === 'state database' && ok);
  return { state, current: isReachable ? await currentSecretOf(url, context) : {} };
}

async function examineInstallation(
  input: DoctorInput,
  context: Context,
  { files, notified }: Setup,
): Promise<Examined> {
  let mayReadState = false;
  const more = async (): Promise<Finding[]> => {
    mayReadState = true;
    return [...asNotes(files.findings), ...(await notified())];
  };
  const result = await doctor(input, context, more);
  return { result, mayReadState, deployedVersion: result.document['version'] as string | undefined };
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
      const all = isUsable ? [...findings, ...(await more())] : findings;
      const result = doctorResult(installationReader(installation), all);
      const deployed = (await probes.cfnStack(installation))?.outputs['Version'];
      return { ...result, document: { ...result.document, ...(deployed && { version: deployed }) } };
    });
  } finally {
    probes.close();
  }
}
