import { usageError } from '../../../../shared/errors/error.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import type { Mode } from '../../../../shared/model/run/mode.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { isBefore, productVersion } from '../../../../shared/runtime/version.ts';
import { recentRuns } from '../../../../shared/store/runs/latest-runs.ts';
import { Interrupted } from '../../../queries/interrupted.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { git } from '../../checkout/git/git.ts';
import { stateHome } from '../../checkout/project/state-home.ts';
import { stateUrlOf } from '../../checkout/state-variables.ts';
import type { Finding } from '../../doctor/report.ts';
import { findEarlierWorkflows } from '../../doctor/upgrade/origin.ts';
import type { Team } from '../../doctor/upgrade/team.ts';
import { upgradeOf, withUpgrade } from '../../doctor/upgrade/upgrade.ts';
import { readWorkflow, type Workflow } from '../../doctor/workflow.ts';
import type { Context } from '../../model/context.ts';
import type { CommandContext } from '../command.ts';
import { type DoctorInput, examiners } from './doctor-checks.ts';
import { checkFiles } from './doctor-files.ts';

/** Checks the repository's files and the way that it runs, and lists its upgrade steps. Changes nothing. */
export async function doctorCommand(input: DoctorInput, context: CommandContext): Promise<CommandResult> {
  if (input.sendTest && input.sim) throw usageError('--sim sends no notifications.', 'Leave out --sim or --send-test.');
  if (input.fromVersion !== undefined && isBefore(productVersion, input.fromVersion))
    throw usageError(
      `--from-version is ${input.fromVersion}, but this CLI is only ${productVersion}.`,
      'Install the version that you upgrade to, and pass the one that you come from.',
    );
  const files = checkFiles(context.cwd);
  const { policy, plans } = files;
  const hasNotify = !input.sim && (input.sendTest === true || policy.notify !== undefined);
  const notified = async (): Promise<Finding[]> =>
    hasNotify ? (await import('../../doctor/notifications.ts')).notifyFindings(input, context) : [];
  const workflow = input.installation === undefined && !input.sim ? await readWorkflow(context.cwd) : undefined;
  const mode = await modeOf(input, context, policy, workflow);
  const setup = { files, workflow, hasNotify, notified };
  const { result, mayReadState, ...seen } = await examiners[mode](input, context, setup);
  const runs = mayReadState ? await runsIn(context) : [];
  const team: Team = {
    ...{ ...seen, mode, policy, plans, workflow, runs },
    earlierWorkflows: workflow ? await findEarlierWorkflows(context.cwd, workflow, runs) : [],
    manifests: await manifestsIn(context.cwd),
    variables: context.environment,
  };
  return withUpgrade(result, upgradeOf(team, input.fromVersion, context.reader), context.reader);
}

async function modeOf(input: DoctorInput, context: Context, policy: Policy, workflow?: Workflow): Promise<Mode> {
  if (stateUrlOf(input, context.environment) !== undefined || workflow?.host === 'github') return 'postgres';
  if (input.installation !== undefined || (!input.local && policy.installation !== undefined)) return 'installation';
  if (input.local || input.sim) return 'folder';
  return workflow || (await stateHome(context.cwd, context.environment)).store === 'postgres' ? 'postgres' : 'folder';
}

async function manifestsIn(cwd: string): Promise<string[]> {
  const patterns = ['package.json', 'pyproject.toml', '.python-version'].map((name) => `:(top,glob)**/${name}`);
  const found = await git(cwd, 'ls-files', ...patterns);
  return found.ok ? found.text.split('\n').filter((path) => path !== '') : [];
}

/** The checks have reported why a state cannot be read. A role that may not read runs only gets fewer steps. */
const runsIn = ({ backend, log }: CommandContext): Promise<readonly Run[]> =>
  backend
    .read(({ store, repository }) => recentRuns(store.table, repository.id))
    .catch((error: unknown) => {
      if (error instanceof Interrupted) throw error;
      log('cannot read the runs', error);
      return [];
    });
