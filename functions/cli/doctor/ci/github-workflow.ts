/** Whether GitHub would start the workflow, and whether it still fits the plans. */

import { parse } from 'yaml';
import { z } from 'zod';
import type { Step } from '../../../../shared/errors/advice.ts';
import { adviceOf, LockkeeperError, orUndefined } from '../../../../shared/errors/error.ts';
import { storeSettings } from '../../../../shared/secrets/reference.ts';
import { isStateVariable } from '../../checkout/state-variables.ts';
import { githubPath, reviewName } from '../../ci/workflow-names.ts';
import type { SettingsApi } from '../../github-settings/api.ts';
import { type NeededEnvironment, tokenOwner, workflowText } from '../../github-settings/workflow-needs.ts';
import { sourceIfUnedited, withChecksum } from '../../init/ci/checksum.ts';
import { eventTypes, github } from '../../init/ci/github.ts';
import { environmentsOf, type Pipeline, pipelineOf, variablesOf } from '../../init/ci/pipeline.ts';
import { readProject } from '../../init/ci/project.ts';
import { type Finding, failure, passed, warning } from '../report.ts';
import { checkWorkflowFile } from '../workflow-file.ts';
import { triggerFindings } from './github-triggers.ts';

export async function workflowFindings(
  api: SettingsApi,
  needs: readonly NeededEnvironment[],
  cwd: string,
): Promise<Finding[]> {
  const text = workflowText(cwd, githubPath);
  const findings = await Promise.all([
    checkActions(api, text).catch(notChecked('GitHub Actions')),
    checkWorkflow(api, text).catch(notChecked('GitHub workflow')),
    checkFit(api, needs, text, cwd).catch(notChecked('plans')),
  ]);
  return findings.flat();
}

/** Not everyone who may use the state may read the repository's settings. An invalid policy would stop the jobs too. */
export const notChecked =
  (check: string) =>
  (error: unknown): Finding[] => {
    if (!(error instanceof LockkeeperError)) throw error;
    const { code, message, at } = error.problem;
    const advice = adviceOf(error.problem);
    const says = at ? `${at.file}:${at.line}:${at.column} ${message}` : message;
    return [
      code === 'POLICY_INVALID' ? failure(check, says, ...advice) : warning(check, `not checked: ${says}`, ...advice),
    ];
  };

const stepsShape = z.object({
  jobs: z.record(z.string(), z.object({ steps: z.array(z.object({ uses: z.string().optional() })).default([]) })),
});

function unpinnedActions(workflow: string): string[] {
  const jobs = stepsShape.safeParse(orUndefined(() => parse(workflow, { logLevel: 'error' }))).data?.jobs ?? {};
  const used = Object.values(jobs).flatMap(({ steps }) => steps.flatMap(({ uses }) => uses ?? []));
  return [...new Set(used)].filter((action) => /^[\w-][\w.-]*\/.+@(?![0-9a-f]{40}$)/i.test(action));
}

/** https://docs.github.com/en/rest/actions/permissions */
async function checkActions(api: SettingsApi, workflow: string): Promise<Finding[]> {
  const check = 'GitHub Actions';
  const remedy = 'Under Settings > Actions > General, allow the actions that the workflow uses.';
  const shape = z.object({
    enabled: z.boolean(),
    allowed_actions: z.string().default('all'),
    sha_pinning_required: z.boolean().default(false),
  });
  const found = await api.find('actions/permissions', shape);
  if (!found) return [warning(check, 'not checked: GitHub does not show this setting', remedy)];
  if (!found.enabled) return [failure(check, 'turned off for this repository', remedy)];
  const unpinned = found.sha_pinning_required ? unpinnedActions(workflow) : [];
  if (unpinned.length > 0)
    return [
      failure(
        check,
        `only actions that are pinned to a full commit may run, and the workflow uses ${unpinned.join(', ')}`,
        'Use each tag’s commit instead. For Lockkeeper, pass it in --ci-source: the release’s notes print it.',
      ),
    ];
  if (found.allowed_actions === 'all') return [passed(check, 'turned on')];
  // On GitHub Enterprise Server, the organization `actions` is local.
  const usesOthers = api.address.startsWith('github.com/') && workflow.includes('uses: actions/');
  return found.allowed_actions === 'local_only' && usesOthers
    ? [failure(check, 'only the owner’s actions may run', remedy)]
    : [warning(check, 'only some actions may run, and that list was not checked', remedy)];
}

/** https://docs.github.com/en/rest/actions/workflows#get-a-workflow */
async function checkWorkflow(api: SettingsApi, text: string): Promise<Finding[]> {
  const check = 'GitHub workflow';
  const file = githubPath.split('/').at(-1);
  const found = await api.find(`actions/workflows/${file}`, z.object({ state: z.string() }));
  if (found?.state.startsWith('disabled'))
    return [failure(check, `${file} starts no job (${found.state})`, `Run \`gh workflow enable ${file}\`.`)];
  const merged = await api.find(`contents/${githubPath}`, z.object({ content: z.string().default('') }));
  if (merged && !isSameText(Buffer.from(merged.content, 'base64').toString(), text)) {
    const says = `${api.defaultBranch} has another version of ${file}, which was not checked`;
    return [warning(check, says, 'Merge your change, or pull.')];
  }
  if (merged) return [passed(check, `${file} is on ${api.defaultBranch}`)];
  const remedy = 'Merge it. Until then there are no releases, no daily clean-up and no Run workflow.';
  return [warning(check, `${file} is not on ${api.defaultBranch} yet`, remedy)];
}

async function checkFit(
  { defaultBranch }: SettingsApi,
  needs: readonly NeededEnvironment[],
  text: string,
  cwd: string,
): Promise<Finding[]> {
  const pipeline = pipelineOf(await readProject(cwd, undefined, {}));
  const expected = { defaultBranch, hasReleases: pipeline.releases.length > 0, pullRequestTypes: eventTypes(pipeline) };
  return [checkWorkflowText(text, pipeline), ...triggerFindings(text, expected), ...checkPlans(needs, pipeline)];
}

/** Only warns, because a step or another workflow may supply what is missing. */
function checkPlans(needs: readonly NeededEnvironment[], pipeline: Pipeline): Finding[] {
  const remedy: Step = {
    verb: 'init',
    flags: { ci: 'github' },
    when: 'Unless you supply that another way',
    to: 'update the workflow',
  };
  const optional = Object.values(storeSettings).flat();
  const reviews = pipeline.mergePreviews.map((stage) => ({ ...stage, environment: reviewName(stage.environment) }));
  return [...environmentsOf(pipeline), ...reviews].flatMap((stage) => {
    const { environment } = stage;
    const jobs = needs.filter((need) => tokenOwner(need) === environment);
    if (jobs.length === 0) return [warning('plans', `the workflow has no job for ${environment}`, remedy)];
    const given = [...optional, ...jobs.flatMap(({ secrets }) => secrets)];
    const missing = variablesOf(stage).filter((name) => !isStateVariable(name) && !given.includes(name.toUpperCase()));
    const says = `${environment} needs ${missing.join(', ')}, but its jobs get no such secret`;
    return missing.length > 0 ? [warning('plans', says, remedy)] : [];
  });
}

/** Git may have converted the line endings. */
const isSameText = (left: string, right: string): boolean =>
  left.replaceAll('\r\n', '\n') === right.replaceAll('\r\n', '\n');

function checkWorkflowText(text: string, pipeline: Pipeline): Finding {
  const source = sourceIfUnedited(text);
  const isCurrent = source !== undefined && isSameText(text, withChecksum(github.text(pipeline, source)));
  return checkWorkflowFile({ host: 'github', text, isEdited: source === undefined, isCurrent });
}
