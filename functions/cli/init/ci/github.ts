/** The workflow for GitHub Actions. */

import { usageError } from '../../../../shared/errors/error.ts';
import { policyPath } from '../../../../shared/policy/policy.ts';
import { githubPath } from '../../ci/workflow-names.ts';
import { byHand } from '../../github-settings/settings.ts';
import { commandInputs, commandJobs } from './github-commands.ts';
import { mergePreviewJob } from './github-merge-preview.ts';
import { choosesRollback, hasRollbackOption, rollbackInputs, rollbackJob } from './github-rollback.ts';
import { movedTimerNotes, soakJobs, timerSteps } from './github-soak.ts';
import {
  briefRunner,
  ciEnvironment,
  expression,
  jobId,
  literal,
  lockkeeper,
  nothingFailed,
  planEnvironment,
  prepare,
  queueStep,
  readChecks,
  releaseOutputs,
  reviewEnvironment,
  runner,
  secretName,
  selection,
} from './github-steps.ts';
import type { Host, SecretGroup } from './host.ts';
import { githubLimits } from './host-limits.ts';
import { type Entry, entryRows, header, script } from './job-text.ts';
import { environmentsOf, type Pipeline, type Target, type TargetPlan, upstreamOf, variablesOf } from './pipeline.ts';

/** Without releases, the form has no inputs for a rollback. */
function onSchedule(releases: readonly Target[]): string {
  const isBlank =
    'rollback' in rollbackInputs(releases)
      ? `!(inputs.command || inputs.digest || ${hasRollbackOption}) && !${choosesRollback}`
      : '!(inputs.command || inputs.digest)';
  return `github.event_name == 'schedule' || (github.event_name == 'workflow_dispatch' && ${isBlank})`;
}

const readPullRequest = {
  name: 'Read the pull request',
  id: 'pull',
  env: { TOKEN: expression('github.token'), NUMBER: expression('github.event.pull_request.number') },
  run: script([
    'if [ "$GITHUB_EVENT_NAME" = merge_group ]; then',
    `  printf 'sha=%s\\ncommand=validate\\n' "$GITHUB_SHA" >> "$GITHUB_OUTPUT"`,
    '  exit',
    'fi',
    'pull=$(curl -fsS --retry 3 -H "Authorization: Bearer $TOKEN" "$GITHUB_API_URL/repos/$GITHUB_REPOSITORY/pulls/$NUMBER")',
    `jq -r '"sha=" + .head.sha, "command=" + {open: "apply", closed: "destroy"}[.state]' <<< "$pull" >> "$GITHUB_OUTPUT"`,
  ]),
};

const findPolicy = {
  name: 'Look for the policy on the default branch',
  id: 'policy',
  if: "steps.pull.outputs.command == 'apply'",
  env: { BRANCH: expression('github.event.repository.default_branch') },
  run: script([
    `if [ -f ${policyPath} ] && ! git cat-file -e "origin/$BRANCH:${policyPath}" 2> /dev/null; then`,
    `  echo "::notice::Previews start once ${policyPath} is merged. Until then, the plan is only validated."`,
    '  echo command=validate >> "$GITHUB_OUTPUT"',
    'fi',
  ]),
};

/** A branch may be older than the plan file. */
const hasFile = ({ path }: TargetPlan): string => `hashFiles(${literal(path.replace(/[[*?]/g, '[$&]'))})`;

const hasWork = (plan: TargetPlan): string => `steps.pull.outputs.command == 'destroy' || ${hasFile(plan)}`;

const queueSteps = (releases: readonly Target[], action: string): object[] =>
  releases.flatMap((target) => target.plans.map((plan) => queueStep(target, plan, action)));

function previewJob(target: Target, releases: readonly Target[], action: string): Entry {
  const sha = expression('steps.pull.outputs.sha');
  const command = expression('steps.policy.outputs.command || steps.pull.outputs.command');
  const planSteps = target.plans.map((plan, index) => ({
    name: target.plans.length > 1 ? `Lockkeeper (${plan.name})` : 'Lockkeeper',
    // One plan's failure must not keep another's resources.
    if: index === 0 ? hasWork(plan) : expression(`!cancelled() && (${hasWork(plan)})`),
    ...lockkeeper(action, plan.variables, { command, ...selection(target, plan), sha, wait: true }),
  }));
  return {
    id: jobId('preview', target).replace(/^preview-preview$/, 'preview'),
    comment: [
      'Applies an open pull request and destroys a closed one. It asks GitHub which it is, so that neither a re-run',
      'nor a job that took the place of a queued one can undo a close. In a merge queue, it only validates.',
    ],
    body: {
      if: "github.event_name == 'pull_request' || github.event_name == 'merge_group'",
      ...runner(target),
      environment: ciEnvironment(target),
      permissions: { contents: 'read', 'pull-requests': 'write', ...readChecks(target) },
      concurrency: {
        group: `${ciEnvironment(target)}-pr-${expression('github.event.pull_request.number || github.sha')}`,
        'cancel-in-progress': false,
      },
      steps: [readPullRequest, ...prepare(target, sha), findPolicy, ...planSteps, ...queueSteps(releases, action)],
    },
  };
}

const approvalJobs = (releases: readonly Target[]): string[] =>
  releases.flatMap((target) => (target.isProtected ? target.plans.map((plan) => jobId('approve', target, plan)) : []));

/** The actions tab's "Run workflow" form. */
function dispatchRows(pipeline: Pipeline): string[] {
  const { releases } = pipeline;
  const options = approvalJobs(releases);
  const inputs = {
    ...commandInputs(pipeline),
    digest: { description: 'Approval: the digest of the plan.' },
    job:
      options.length > 1 ? { description: 'Approval: the job that applies it.', type: 'choice', options } : undefined,
    ...rollbackInputs(releases),
  };
  return entryRows({ id: 'workflow_dispatch', comment: [], body: { inputs } }).map((row) => `  ${row}`);
}

const formJob: Entry = {
  id: 'check-form',
  comment: ['Fails a run whose form has a field that no job reads.'],
  body: {
    if: `(inputs.command && inputs.digest) || (${choosesRollback} && (inputs.command || inputs.digest)) || (!${choosesRollback} && (${hasRollbackOption}))`,
    ...briefRunner,
    permissions: {},
    steps: [
      {
        run: script([
          'echo "::error::Part of the form was ignored. A run takes only the first of: command, digest, rollback. For a rollback, choose what to roll back."',
          'exit 1',
        ]),
      },
    ],
  },
};

function releaseJobs(target: Target, plan: TargetPlan, pipeline: Pipeline, action: string): Entry[] {
  const { releases } = pipeline;
  const idsOf = (one: Target): string[] =>
    (one.isProtected ? ['plan', 'approve'] : ['apply']).map((verb) => jobId(verb, one, plan));
  const upstream = upstreamOf(target, plan, releases);
  const [first = '', second] = idsOf(target);
  const apply = {
    command: 'apply',
    ...selection(target, plan),
    wait: true,
    'if-approval-required': 'continue',
    'if-unplanned': expression("github.event_name != 'push'"),
  };
  const starts = `github.event_name == 'push' || ${onSchedule(releases)}`;
  const soak = upstream ? soakJobs({ target, plan, upstream, needs: idsOf(upstream), starts }, pipeline, action) : [];
  const release: Entry = {
    id: first,
    comment: [
      ...(second ? [`Plans ${target.environment}. The plan is in this job's summary.`] : []),
      'The daily run acts only on a merge that started no job. It has its own group, so it cancels no queued push.',
    ],
    body: {
      needs: upstream && [...idsOf(upstream), ...soak.map(({ id }) => id)],
      if: upstream ? expression(`${nothingFailed} && (${starts})`) : starts,
      ...runner(target),
      environment: planEnvironment(target),
      permissions: { contents: 'read', ...readChecks(target) },
      concurrency: { group: `lockkeeper-${first}-${expression('github.event_name')}`, 'cancel-in-progress': false },
      outputs: second && releaseOutputs,
      steps: [...prepare(target), { id: 'release', ...lockkeeper(action, plan.variables, apply) }],
    },
  };
  const rollback = rollbackJob(target, plan, action);
  if (second === undefined) return [...soak, release, rollback];
  const digest = expression(`inputs.digest || needs.${first}.outputs.digest || needs.${rollback.id}.outputs.digest`);
  const isAwaiting = `(needs.${first}.outputs.status || needs.${rollback.id}.outputs.status) == 'awaiting' && vars.${byHand} != 'true'`;
  const isChosen = `inputs.digest && !inputs.command${approvalJobs(releases).length > 1 ? ` && inputs.job == '${second}'` : ''}`;
  const approve = { command: 'approve', ...selection(target, plan), digest, wait: true };
  const approval: Entry = {
    id: second,
    comment: [
      "Waits for the environment's reviewers, then applies exactly that plan. It has no concurrency group, because",
      'it would hold the group while it waits. Lockkeeper refuses a plan that a newer one has replaced.',
    ],
    body: {
      needs: [first, rollback.id],
      if: expression(`${nothingFailed} && (${isAwaiting} || ${isChosen})`),
      ...runner(target),
      environment: ciEnvironment(target),
      permissions: { contents: 'read', actions: 'read', ...readChecks(target) },
      steps: [...prepare(target), lockkeeper(action, plan.variables, approve)],
    },
  };
  return [...soak, release, rollback, approval];
}

function scheduledJob(
  releases: readonly Target[],
  target: Target,
  commands: readonly string[],
  comment: string,
  action: string,
): Entry {
  const steps = commands.map((command, index) => ({
    if: index > 0 ? expression('!cancelled()') : undefined,
    ...lockkeeper(action, variablesOf(target), { command, environment: target.environment }),
  }));
  const id = jobId(String(commands[0]), target);
  return {
    id,
    comment: [comment],
    body: {
      if: onSchedule(releases),
      ...runner(target),
      environment: planEnvironment(target),
      permissions: {
        contents: 'read',
        'pull-requests': commands[0] === 'clean-up' ? 'write' : 'read',
        ...readChecks(target),
      },
      concurrency: { group: `lockkeeper-${id}`, 'cancel-in-progress': false },
      steps: [...prepare(target), ...steps],
    },
  };
}

/** Empty if no job runs for a pull request. */
export const eventTypes = ({ previews, mergePreviews }: Pipeline): string[] => [
  ...(previews.length + mergePreviews.length > 0 ? ['opened', 'synchronize', 'reopened'] : []),
  ...(previews.length > 0 ? ['closed'] : []),
  ...(previews.some(({ limits }) => limits?.label) ? ['labeled', 'unlabeled'] : []),
  ...(previews.some(({ limits }) => limits?.drafts === false) ? ['ready_for_review', 'converted_to_draft'] : []),
];

/** A job's check has the job's id as its name. */
function refuseOwnJobs({ previews, releases }: Pipeline, jobs: readonly Entry[]): void {
  for (const { environment, checks } of [...previews, ...releases]) {
    const own = jobs.find(({ id }) => checks.some((name) => name.toLowerCase() === id.toLowerCase()));
    if (own)
      throw usageError(
        `\`wait_for\` of ${environment} names \`${own.id}\`, which is a job of Lockkeeper’s own workflow.`,
        'Rename your check. To wait for another environment, use `after`.',
      );
  }
}

function text(pipeline: Pipeline, action: string): string {
  const { previews, mergePreviews, releases, defaultBranch } = pipeline;
  const types = eventTypes(pipeline);
  const expiry = 'Removes idle previews, and those whose close started no job, as with a merge conflict.';
  const jobs = [
    ...previews.map((target) => previewJob(target, releases, action)),
    ...mergePreviews.flatMap((target) => target.plans.map((plan) => mergePreviewJob(target, plan, action))),
    ...releases.flatMap((target) => target.plans.flatMap((plan) => releaseJobs(target, plan, pipeline, action))),
    ...previews.map((target) => scheduledJob(releases, target, ['clean-up'], expiry, action)),
    ...releases.map((target) =>
      scheduledJob(releases, target, ['drift', 'clean-up'], 'Fails if it finds drift.', action),
    ),
    ...environmentsOf(pipeline).flatMap((target) => commandJobs(target, action)),
    ...('rollback' in rollbackInputs(releases) ? [formJob] : []),
  ];
  refuseOwnJobs(pipeline, jobs);
  return script([
    ...header('`lockkeeper init --ci github`'),
    'name: Lockkeeper',
    'on:',
    ...(types.length > 0 ? ['  pull_request:', `    types: [${types.join(', ')}]`, '  merge_group:'] : []),
    ...(releases.length > 0 ? ['  push:', `    branches: [${literal(defaultBranch.replace(/[+!]/g, '\\$&'))}]`] : []),
    '  schedule:',
    "    - cron: '23 4 * * *'",
    ...dispatchRows(pipeline),
    'permissions: {}',
    'env:',
    `  LOCKKEEPER_STATE_REPOSITORY: ${expression('vars.LOCKKEEPER_STATE_REPOSITORY')}`,
    `  LOCKKEEPER_MEMORY: ${expression('vars.LOCKKEEPER_MEMORY')}`,
    'jobs:',
    jobs.map((job) => entryRows(job).join('\n').replace(/^/gm, '  ')).join('\n\n'),
  ]);
}

/** Every job names an environment: a repository's secret would stand in for one that production lacks. */
function secretGroups({ previews, mergePreviews, releases, defaultBranch }: Pipeline): SecretGroup[] {
  const targets = Map.groupBy([...previews, ...releases], ciEnvironment);
  const groups = [...targets].flatMap(([environment, group]): SecretGroup[] => {
    const [target] = group as [Target];
    const secrets = variablesOf(...group).map(secretName);
    const protection = previews.includes(target) ? '' : `only for ${defaultBranch}`;
    if (!target.isProtected) return [{ environment, role: 'preview', protection, secrets }];
    return [
      { environment: planEnvironment(target), role: 'production', protection, secrets },
      { environment, role: 'production', protection: `${protection}, with required reviewers`, secrets },
    ];
  });
  const reviews = mergePreviews.map(
    (target): SecretGroup => ({
      environment: reviewEnvironment(target),
      role: 'review',
      protection: 'only read-only credentials',
      secrets: variablesOf(target).map(secretName),
    }),
  );
  return [...groups, ...reviews];
}

function otherSteps(pipeline: Pipeline): string[] {
  const onFree =
    'On GitHub Free, a private repository has no environment secrets. Upgrade to Team or Pro: any pull request could read a repository secret.';
  const withoutReviewers = `A private repository needs Enterprise for reviewers. Without them, the repository variable ${byHand}=true lets you approve under Run workflow.`;
  return [onFree, ...(approvalJobs(pipeline.releases).length > 0 ? [withoutReviewers] : []), ...timerSteps(pipeline)];
}

export const github: Host = {
  path: githubPath,
  sourceKey: 'action',
  limits: githubLimits,
  secretsStep: 'With `gh` signed in, it offers to create these environments and their secrets:',
  text,
  secretGroups,
  otherSteps,
  updateNotes: movedTimerNotes,
};
