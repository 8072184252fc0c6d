/** The jobs for GitLab CI/CD, in a file that `.gitlab-ci.yml` includes. */

import { defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import { policyPath } from '../../../../shared/policy/policy.ts';
import { shellQuote } from '../../../../shared/text/shell-quote.ts';
import type { Runtime } from '../../ci/runtimes.ts';
import { gitlabJobId, gitlabPath, mergePreviewVerb, reviewName } from '../../ci/workflow-names.ts';
import {
  commandField,
  fieldStep,
  fromInputOrVariable,
  fromVariable,
  type ReadField,
  rollbackField,
} from './gitlab-fields.ts';
import { installLockkeeper } from './gitlab-install.ts';
import type { Host, SecretGroup } from './host.ts';
import { gitlabLimits } from './host-limits.ts';
import { type Entry, entryRows, header, script } from './job-text.ts';
import { timeLimitMinutes } from './job-time.ts';
import {
  environmentsOf,
  hasLastCheck,
  type Pipeline,
  soakBefore,
  type Target,
  type TargetPlan,
  upstreamOf,
  variablesOf,
} from './pipeline.ts';
import { installScript } from './programs.ts';

const token = 'LOCKKEEPER_GITLAB_TOKEN';
/** An artifact. It is never in the checkout during a run, whose stacks and commands would see it. */
const digestFile = 'lockkeeper-digest.txt';

/** A fork's code must not get the variables, even if a member starts its pipeline in this project. */
const onMergeRequest = '$CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID';
const onDefaultBranch = '$CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH';
const onPush = `${onDefaultBranch} && $CI_PIPELINE_SOURCE != "schedule"`;
const onSchedule = `${onDefaultBranch} && $CI_PIPELINE_SOURCE == "schedule"`;

/** All jobs of a target deploy below one name, so that one scope gives them its variables. */
const ciEnvironment = ({ environment }: Target, name: string): string => `lockkeeper-${environment}/${name}`;
const reviewEnvironment = ({ environment }: Target, name: string): string =>
  `lockkeeper-${reviewName(environment)}/${name}`;

const jobId = (verb: string, { environment, plans }: Target, plan?: TargetPlan): string =>
  [gitlabJobId(verb, environment), ...(plan && plans.length > 1 ? [plan.name] : [])].join(':');

const selection = ({ environment }: Target, { path }: TargetPlan): string =>
  `--env ${environment}${path === defaultPlanPath ? '' : ` --plan ${shellQuote(path)}`}`;

/** The image has Python without `venv`, and no Ruby. */
const installRuntime: Readonly<Record<Runtime, string>> = {
  python:
    "python3 -c 'import ensurepip' 2> /dev/null || { apt-get update && apt-get install -y python3-venv python3-dev; }",
  ruby: 'command -v bundle || { apt-get update && apt-get install -y ruby-full ruby-bundler; }',
};

const installTools = ({ programs, runtimes }: Target): string[] => [
  ...runtimes.map((name) => installRuntime[name]),
  ...(programs.length === 0 ? [] : [script([...installScript(programs), 'export PATH="$tools:$PATH"'])]),
];

/** A command's failure must not skip the ones after it. */
const runAll = (commands: readonly string[]): string[] =>
  commands.length === 1
    ? [...commands]
    : [script(['status=0', ...commands.map((command) => `${command} || status=$?`), 'exit "$status"'])];

const template = (source: string, stage: string): Entry => ({
  id: '.lockkeeper',
  comment: [
    'A fresh, full clone has the current policy, and the history that tells an outdated commit from a new one.',
  ],
  body: {
    stage,
    image: 'node:26',
    inherit: { default: ['tags'] },
    interruptible: false,
    variables: { GIT_STRATEGY: 'clone', GIT_DEPTH: '0', LOCKKEEPER_PACKAGE: source },
    before_script: [
      // Without it, a run would keep its state on the runner, and lose it.
      `test -n "\${LOCKKEEPER_STATE_URL:-\${LOCKKEEPER_STATE:?is not set for $CI_ENVIRONMENT_NAME. See the top of ${gitlabPath}. Only a protected branch gets a protected variable}}"`,
      ...installLockkeeper,
    ],
  },
});

const job = (id: string, comment: readonly string[], body: object): Entry => ({ id, comment, body });

/** Without it, a job gets the project's limit, which is one hour by default. */
const timeout = ({ time }: Target): object => ({ timeout: `${timeLimitMinutes(time, gitlabLimits)} minutes` });

const jobsFor = (targets: readonly Target[], jobsOf: (target: Target) => Entry | Entry[]): Entry[] =>
  targets.flatMap((target) =>
    [jobsOf(target)]
      .flat()
      .map((entry) => ({ ...entry, body: { extends: '.lockkeeper', ...timeout(target), ...entry.body } })),
  );

const chooseCommand = script([
  'header="JOB-TOKEN: $CI_JOB_TOKEN"',
  `if [ -n "\${${token}:-}" ]; then header="PRIVATE-TOKEN: $${token}"; fi`,
  'url="$CI_API_V4_URL/projects/$CI_MERGE_REQUEST_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID"',
  `answer=$(curl -fsS --retry 3 -H "$header" "$url") || answer='{}'`,
  `case $(printf %s "$answer" | node -p 'JSON.parse(fs.readFileSync(0)).state') in`,
  '  closed | merged) set -- destroy --comment ;;',
  '  *) set -- apply --wait --comment ;;',
  'esac',
  // The job stays in a train's pipeline, where GitLab may look for the environments to stop after the merge.
  `if [ "$1" = apply ] && [ "\${CI_MERGE_REQUEST_EVENT_TYPE:-}" = merge_train ]; then set -- validate; fi`,

  `if [ "$1" = apply ] && [ -f ${policyPath} ] && ! git cat-file -e "origin/$CI_DEFAULT_BRANCH:${policyPath}" 2> /dev/null; then`,
  `  echo "Previews start once ${policyPath} is merged. Until then, the plan is only validated."`,
  '  set -- validate',
  'fi',
]);

/** A plan that is valid for previews can be invalid in staging or production. */
const validateReleases = (releases: readonly Target[]): string[] =>
  releases.flatMap((target) =>
    target.plans.map((plan) => `if [ "$1" = validate ]; then lockkeeper validate ${selection(target, plan)}; fi`),
  );

function previewJobs(target: Target, releases: readonly Target[]): Entry[] {
  const name = ciEnvironment(target, '$CI_MERGE_REQUEST_IID');
  const shared = { needs: [], resource_group: name };
  const each = (command: string): string[] =>
    runAll(target.plans.map((plan) => `lockkeeper ${command} ${selection(target, plan)}`));
  const stop = jobId('stop', target);
  return [
    job(
      jobId('review', target),
      ['Applies a merge request. If it runs after the close, it destroys the preview. In a merge train, it validates.'],
      {
        rules: [{ if: onMergeRequest }],
        ...shared,
        // Polling could occupy the runner that the checks need. `needs` cannot name them, since a status may be no job.
        ...(target.checks.length > 0 && { needs: undefined, dependencies: [] }),
        environment: { name, on_stop: stop },
        script: [...installTools(target), chooseCommand, ...validateReleases(releases), ...each('"$@"')],
      },
    ),
    job(
      stop,
      ["GitLab starts this on a merge or close. It checks out the pipeline's ref, which outlives the branch."],
      {
        rules: [{ if: onMergeRequest, when: 'manual', allow_failure: true }],
        ...shared,
        environment: { name, action: 'stop' },
        script: [...installTools(target), ...each('destroy --comment')],
      },
    ),
  ];
}

/** It stays in a merge train's pipeline, which may have no other job. */
function mergePreviewJob(target: Target, plan: TargetPlan): Entry {
  const command = `lockkeeper tools merge-preview ${selection(target, plan)} --comment`;
  return job(
    jobId(mergePreviewVerb, target, plan),
    [
      `Plans what the merge would change in ${target.environment}. Every merge request can read this job's variables,`,
      'so they must be read-only. In a merge train, it only validates.',
    ],
    {
      rules: [{ if: onMergeRequest }],
      needs: [],
      environment: { name: reviewEnvironment(target, 'plan'), action: 'prepare' },
      // The command checks for the state's secret itself, so that the note says if it is missing.
      before_script: installLockkeeper,
      script: [
        `if [ "\${CI_MERGE_REQUEST_EVENT_TYPE:-}" = merge_train ]; then lockkeeper validate ${selection(target, plan)}; exit; fi`,
        `${command} --announce`,
        ...installTools(target),
        command,
      ],
    },
  );
}

/** Runs a command that asks for approval, and passes its digest on. */
const planning = (target: Target, command: string, before: readonly string[] = []): object => ({
  environment: { name: ciEnvironment(target, 'plan'), action: 'prepare' },
  script: [
    ...installTools(target),
    ...before,
    'digest=$(mktemp)',
    `${command} --digest-file "$digest" || test -s "$digest"`,
    `cp "$digest" ${digestFile}`,
  ],
  artifacts: { paths: [digestFile], expire_in: '14 days' },
});

const approve = (flags: string): string =>
  script([
    `digest=$(cat ${digestFile})`,
    `rm ${digestFile}`,
    'if [ -n "$digest" ]; then',
    `  lockkeeper approve "$digest" ${flags} --wait`,
    'else',
    '  echo "Nothing awaits approval."',
    'fi',
  ]);

const maxDelayMs = gitlabLimits.maxDelayMinutes * 60_000;

function afterSoak(soakMs = 0): object {
  if (soakMs > maxDelayMs) return { when: 'manual', allow_failure: true };
  return soakMs > 0 ? { when: 'delayed', start_in: `${Math.ceil(soakMs / 60_000)} minutes` } : {};
}

const dailyFlag = 'if [ "$CI_PIPELINE_SOURCE" = schedule ]; then set -- --if-unplanned; else set --; fi';

/** It may fail, because the next job's apply judges the check. */
const checkJob = (id: string, upstream: Target, start: object): Entry =>
  job(id, [`Runs the last check of the soak, with the variables of ${upstream.environment}.`], {
    ...timeout(upstream),
    ...start,
    allow_failure: true,
    environment: { name: ciEnvironment(upstream, 'verify'), action: 'prepare' },
    script: [...installTools(upstream), `lockkeeper env clean-up --env ${upstream.environment}`],
  });

function releaseJobs(target: Target, plan: TargetPlan, { releases }: Pipeline): Entry[] {
  const lastJob = (one: Target): string => jobId(one.isProtected ? 'approve' : 'apply', one, plan);
  const upstream = upstreamOf(target, plan, releases);
  const soak = upstream && soakBefore(target, releases);
  // On most days the upstream approval has nothing to do, and nobody starts it.
  const daily = {
    if: onSchedule,
    ...(upstream?.isProtected && { needs: [{ job: jobId('plan', upstream, plan), artifacts: false }] }),
  };
  const afterUpstream = {
    rules: [{ if: onPush, ...afterSoak(soak) }, daily],
    ...(upstream ? { needs: [{ job: lastJob(upstream), artifacts: false }] } : { dependencies: [] }),
  };
  const checks =
    upstream && hasLastCheck(upstream) ? [checkJob(jobId('verify', target, plan), upstream, afterUpstream)] : [];
  const start = checks[0]
    ? { rules: [{ if: onDefaultBranch }], needs: [{ job: checks[0].id, artifacts: false }] }
    : afterUpstream;
  const shared = { resource_group: ciEnvironment(target, plan.name) };
  const environment = { name: ciEnvironment(target, 'release') };
  const apply = `${dailyFlag}\nlockkeeper apply ${selection(target, plan)} --wait "$@"`;
  if (!target.isProtected)
    return [
      ...checks,
      job(lastJob(target), [], { ...start, ...shared, environment, script: [...installTools(target), apply] }),
    ];
  const first = jobId('plan', target, plan);
  // An optional job would not hold back the environment that follows.
  const isOptional = !releases.some(({ after }) => after?.environment === target.environment);
  return [
    ...checks,
    job(first, [`Plans ${target.environment}. The plan is in this job's log.`], {
      ...start,
      ...shared,
      ...planning(target, apply),
    }),
    job(lastJob(target), ['Starting this job approves exactly that plan, and applies it.'], {
      rules: [
        { if: onPush, when: 'manual', allow_failure: isOptional },
        { if: onSchedule, when: 'manual', allow_failure: true },
      ],
      needs: [first],
      ...shared,
      environment,
      script: [...installTools(target), approve(selection(target, plan))],
    }),
  ];
}

/** They have no resource group, so that they need not wait for a release that waits for its checks. */
function rollbackJobs(target: Target, plan: TargetPlan, read: ReadField): Entry[] {
  const flags = read(rollbackField);
  const id = jobId('rollback', target, plan);
  const rules = [{ if: onPush, when: 'manual', allow_failure: true }];
  const environment = { name: ciEnvironment(target, 'release') };
  const planFlag = target.plans.length > 1 || plan.path !== defaultPlanPath ? ` --plan ${plan.name}` : '';
  const command = `lockkeeper tools dispatch "rollback${planFlag} ${flags.text}" --env ${target.environment}`;
  const comment = [`Returns ${target.environment} to its previous release. Flags such as --to go in ${flags.name}.`];
  const start = { rules, needs: [], ...flags.keys };
  if (!target.isProtected)
    return [job(id, comment, { ...start, environment, script: [...installTools(target), ...flags.steps, command] })];
  return [
    job(id, comment, { ...start, ...planning(target, command, flags.steps) }),
    job(
      jobId('approve-rollback', target, plan),
      ['Starting this job approves exactly that rollback, and applies it.'],
      {
        rules,
        needs: [id],
        environment,
        script: [...installTools(target), approve(selection(target, plan))],
      },
    ),
  ];
}

/** They have no resource group, because `cancel` must not wait for its run. */
function commandJobs(target: Target, { previews, releases }: Pipeline, read: ReadField): Entry[] {
  const typed = read(commandField);
  const id = jobId('run', target);
  const isAmong = (targets: readonly Target[]): boolean =>
    targets.some((one) => one.environment === target.environment);
  const conditions = [...(isAmong(previews) ? [onMergeRequest] : []), ...(isAmong(releases) ? [onDefaultBranch] : [])];
  const rules = conditions.map((condition) => ({ if: condition, when: 'manual', allow_failure: true }));
  const comment = [`Runs the command in ${typed.name}, such as "resource recreate migrate".`];
  // The leading space keeps the text from being read as a flag.
  const command = `lockkeeper tools dispatch " ${typed.text}" --env ${target.environment}`;
  const name = ciEnvironment(target, isAmong(releases) ? 'release' : 'command');
  const environment = { name, action: 'prepare' };
  const start = { rules, needs: [], ...typed.keys };
  if (!target.isProtected)
    return [
      job(id, comment, {
        ...start,
        environment,
        script: [...installTools(target), ...typed.steps, `${command} --comment`],
      }),
    ];
  return [
    job(id, comment, { ...start, ...planning(target, `${command} --reviewed`, typed.steps), environment }),
    job(jobId('approve-run', target), ["Starting this job approves exactly that command's plan, and applies it."], {
      rules,
      needs: [id],
      environment: { name },
      script: [...installTools(target), approve(`--env ${target.environment}`)],
    }),
  ];
}

function scheduledJob(verb: string, target: Target, comment: string, commands: readonly string[]): Entry {
  return job(jobId(verb, target), [comment], {
    rules: [{ if: onSchedule }],
    needs: [],
    environment: { name: ciEnvironment(target, 'schedule'), action: 'prepare' },
    script: [
      ...installTools(target),
      ...runAll(commands.map((one) => `lockkeeper ${one} --env ${target.environment}`)),
    ],
  });
}

const pushJobs = (pipeline: Pipeline, read: ReadField): Entry[] => [
  ...jobsFor(pipeline.releases, (target) => target.plans.flatMap((plan) => releaseJobs(target, plan, pipeline))),
  ...jobsFor(pipeline.releases, (target) => target.plans.flatMap((plan) => rollbackJobs(target, plan, read))),
];

function sizeSteps(pipeline: Pipeline): string[] {
  const commands = pipeline.releases.flatMap((target) => commandJobs(target, pipeline, fromVariable));
  const count = pushJobs(pipeline, fromVariable).length + commands.length;
  const { maxJobs } = gitlabLimits;
  return count > maxJobs
    ? [
        `A merge starts a pipeline with ${count} jobs, and GitLab.com’s Free tier allows ${maxJobs}. Use fewer plans, or a paid tier.`,
      ]
    : [];
}

function text(pipeline: Pipeline, source: string, stageName: string, read: ReadField): string {
  const { previews, mergePreviews, releases } = pipeline;
  const expiry = 'Removes idle previews, and those whose stop job never ran.';
  const drift = ['drift --all-plans --fail-on-drift --text', 'env clean-up'];
  const entries = [
    template(source, stageName),
    ...jobsFor(previews, (target) => previewJobs(target, releases)),
    ...jobsFor(mergePreviews, (target) => target.plans.map((plan) => mergePreviewJob(target, plan))),
    ...pushJobs(pipeline, read),
    ...jobsFor(previews, (target) => scheduledJob('clean-up', target, expiry, ['env clean-up --comment'])),
    ...jobsFor(releases, (target) => scheduledJob('drift', target, 'Fails if it finds drift.', drift)),
    ...jobsFor(environmentsOf(pipeline), (target) => commandJobs(target, pipeline, read)),
  ];
  // The jobs do not name their variables, so the list shows when the plan has come to need another.
  const needed = secretGroups(pipeline).map(({ environment, secrets }) => `#   ${environment}: ${secrets.join(', ')}`);
  const rows = [...header('`lockkeeper init --ci gitlab`'), '# CI/CD variables, by environment scope:', ...needed];
  return script([...rows, ...entries.flatMap((entry) => ['', ...entryRows(entry)])]);
}

function secretGroups({ previews, mergePreviews, releases }: Pipeline): SecretGroup[] {
  const targets = Map.groupBy([...previews, ...releases], (target) => ciEnvironment(target, '*'));
  const groups = [...targets].map(([environment, group]): SecretGroup => {
    const isPreview = group.some((target) => previews.includes(target));
    return {
      environment,
      role: group.some(({ isProtected }) => isProtected) ? 'production' : 'preview',
      protection: isPreview ? 'not protected' : 'protected',
      secrets: [
        ...variablesOf(...group),
        ...(isPreview || group.some(({ checks }) => checks.length > 0) ? [token] : []),
      ],
    };
  });
  const reviews = mergePreviews.map(
    (target): SecretGroup => ({
      environment: reviewEnvironment(target, '*'),
      role: 'review',
      protection: 'not protected, so only read-only credentials',
      secrets: [...variablesOf(target), token],
    }),
  );
  return [...groups, ...reviews];
}

function otherSteps({ previews, mergePreviews, releases, defaultBranch }: Pipeline): string[] {
  const approved = releases.filter(({ isProtected }) => isProtected).map((target) => ciEnvironment(target, 'release'));
  const protect =
    `Protect the branch ${defaultBranch}. Whoever may merge to it can approve, unless you also protect ` +
    `the environment ${approved.join(' and ')}.`;
  return [
    ...(previews.length + mergePreviews.length > 0
      ? [
          `For ${token}, give a service account the Reporter role and a token with the api scope. A project access token also works, but needs Premium on GitLab.com. Never use a person's token: every merge request can read it.`,
        ]
      : []),
    ...(previews.length > 0 && mergePreviews.length > 0
      ? [`Use one account's ${token} in every scope, so that all jobs edit one note.`]
      : []),
    ...(releases.some(({ checks }) => checks.length > 0)
      ? [`For \`wait_for\`, releases need ${token} with the read_api scope. Put the awaited jobs in an earlier stage.`]
      : []),
    ...releases
      .filter((target) => soakBefore(target, releases) > maxDelayMs)
      .map(
        ({ environment }) =>
          `GitLab cannot delay a job for the soak of ${environment}. Afterwards, start its job by hand or wait for the daily schedule.`,
      ),
    ...(approved.length > 0 ? [protect] : []),
    `Under Build > Pipeline schedules, add a daily schedule for ${defaultBranch}. It needs no variables.`,
  ];
}

const maskStep = `GitLab cannot mask a value with whitespace, such as a JSON key, or with fewer than ${gitlabLimits.minMaskedLength} characters. Make those visible: Lockkeeper still hides secrets in its own output.`;

/**
 * @param stage the pipeline stage that gets the jobs.
 * @param hasInputs whether the project's GitLab is known to have job inputs.
 */
export const gitlab = (stage: string, hasInputs: boolean): Host => ({
  path: gitlabPath,
  sourceKey: 'package',
  limits: gitlabLimits,
  secretsStep:
    'Under the project’s Settings > CI/CD > Variables, add these variables, masked and not expanded, for each environment scope. Clear "Protect variable" where it says not protected:',
  text: (pipeline, source) => text(pipeline, source, stage, hasInputs ? fromInputOrVariable : fromVariable),
  secretGroups,
  otherSteps: (pipeline) => [maskStep, ...otherSteps(pipeline), fieldStep(hasInputs), ...sizeSteps(pipeline)],
});
