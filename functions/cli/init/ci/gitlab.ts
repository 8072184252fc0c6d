/** The jobs for GitLab CI/CD, in a file that `.gitlab-ci.yml` includes. */

import { defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import { policyPath } from '../../../../shared/policy/policy-file.ts';
import { shellQuote } from '../../../../shared/text/shell-quote.ts';
import type { Runtime } from '../../ci/runtimes.ts';
import { commandVariable, gitlabJobId, gitlabPath } from '../../ci/workflow-names.ts';
import type { Host, SecretGroup } from './host.ts';
import { type Entry, entryRows, header, script } from './job-text.ts';
import {
  environmentsOf,
  hasLastCheck,
  type Pipeline,
  type Stage,
  type StagePlan,
  soakBefore,
  upstreamOf,
  variablesOf,
} from './pipeline.ts';
import { installScript } from './programs.ts';

const token = 'LOCKKEEPER_GITLAB_TOKEN';
const rollbackFlags = 'ROLLBACK_FLAGS';
/** An artifact. It is never in the checkout during a run, whose stacks and commands would see it. */
const digestFile = 'lockkeeper-digest.txt';

/** A fork's code must not get the variables, even if a member starts its pipeline in this project. */
const onMergeRequest = '$CI_MERGE_REQUEST_IID && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID';
const onDefaultBranch = '$CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH';
const onPush = `${onDefaultBranch} && $CI_PIPELINE_SOURCE != "schedule"`;
const onSchedule = `${onDefaultBranch} && $CI_PIPELINE_SOURCE == "schedule"`;

/** All jobs of a stage deploy below one name, so that one scope gives them its variables. */
const ciEnvironment = ({ environment }: Stage, name: string): string => `lockkeeper-${environment}/${name}`;

const jobId = (verb: string, { environment, plans }: Stage, plan?: StagePlan): string =>
  [gitlabJobId(verb, environment), ...(plan && plans.length > 1 ? [plan.name] : [])].join(':');

const target = ({ environment }: Stage, { path }: StagePlan): string =>
  `--env ${environment}${path === defaultPlanPath ? '' : ` --plan ${shellQuote(path)}`}`;

/** The image has Python without `venv`, and no Ruby. */
const installRuntime: Readonly<Record<Runtime, string>> = {
  python:
    "python3 -c 'import ensurepip' 2> /dev/null || { apt-get update && apt-get install -y python3-venv python3-dev; }",
  ruby: 'command -v bundle || { apt-get update && apt-get install -y ruby-full ruby-bundler; }',
};

const installTools = ({ programs, runtimes }: Stage): string[] => [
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
    image: 'node:24',
    inherit: { default: ['tags'] },
    interruptible: false,
    variables: { GIT_STRATEGY: 'clone', GIT_DEPTH: '0', LOCKKEEPER_PACKAGE: source },
    before_script: [
      // Without it, a run would keep its state on the runner, and lose it.
      `test -n "\${LOCKKEEPER_STATE_URL:-\${LOCKKEEPER_STATE:?is not set for $CI_ENVIRONMENT_NAME. See the top of ${gitlabPath}}}"`,
      'prefix=$(mktemp -d)',
      'npm install --prefix "$prefix" --no-audit --no-fund "$LOCKKEEPER_PACKAGE"',
      'export PATH="$prefix/node_modules/.bin:$PATH"',
    ],
  },
});

const job = (id: string, comment: readonly string[], body: object): Entry => ({
  id,
  comment,
  body: { extends: '.lockkeeper', ...body },
});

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
const validateReleases = (releases: readonly Stage[]): string[] =>
  releases.flatMap((stage) =>
    stage.plans.map((plan) => `if [ "$1" = validate ]; then lockkeeper validate ${target(stage, plan)}; fi`),
  );

function previewJobs(stage: Stage, releases: readonly Stage[]): Entry[] {
  const name = ciEnvironment(stage, '$CI_MERGE_REQUEST_IID');
  const shared = { needs: [], resource_group: name };
  const each = (command: string): string[] =>
    runAll(stage.plans.map((plan) => `lockkeeper ${command} ${target(stage, plan)}`));
  const stop = jobId('stop', stage);
  return [
    job(
      jobId('review', stage),
      ['Applies a merge request. If it runs after the close, it destroys the preview. In a merge train, it validates.'],
      {
        rules: [{ if: onMergeRequest }],
        ...shared,
        // Polling could occupy the runner that the checks need. `needs` cannot name them, since a status may be no job.
        ...(stage.checks.length > 0 && { needs: undefined, dependencies: [] }),
        environment: { name, on_stop: stop },
        script: [...installTools(stage), chooseCommand, ...validateReleases(releases), ...each('"$@"')],
      },
    ),
    job(
      stop,
      ["GitLab starts this on a merge or close. It checks out the pipeline's ref, which outlives the branch."],
      {
        rules: [{ if: onMergeRequest, when: 'manual', allow_failure: true }],
        ...shared,
        environment: { name, action: 'stop' },
        script: [...installTools(stage), ...each('destroy --comment')],
      },
    ),
  ];
}

/** Runs a command that asks for approval, and passes its digest on. */
const planning = (stage: Stage, command: string): object => ({
  environment: { name: ciEnvironment(stage, 'plan'), action: 'prepare' },
  script: [
    ...installTools(stage),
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

/** GitLab refuses a whole pipeline that delays a job for more than a week. */
const maxDelayMs = 7 * 86_400_000;

function afterSoak(soakMs = 0): object {
  if (soakMs > maxDelayMs) return { when: 'manual', allow_failure: true };
  return soakMs > 0 ? { when: 'delayed', start_in: `${Math.ceil(soakMs / 60_000)} minutes` } : {};
}

const dailyFlag = 'if [ "$CI_PIPELINE_SOURCE" = schedule ]; then set -- --if-unplanned; else set --; fi';

/** It may fail, because the next job's apply judges the check. */
const checkJob = (id: string, upstream: Stage, start: object): Entry =>
  job(id, [`Runs the last check of the soak, with the variables of ${upstream.environment}.`], {
    ...start,
    allow_failure: true,
    environment: { name: ciEnvironment(upstream, 'verify'), action: 'prepare' },
    script: [...installTools(upstream), `lockkeeper env clean-up --env ${upstream.environment}`],
  });

function releaseJobs(stage: Stage, plan: StagePlan, { releases }: Pipeline): Entry[] {
  const lastJob = (one: Stage): string => jobId(one.isProtected ? 'approve' : 'apply', one, plan);
  const upstream = upstreamOf(stage, plan, releases);
  const soak = upstream && soakBefore(stage, releases);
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
    upstream && hasLastCheck(upstream) ? [checkJob(jobId('verify', stage, plan), upstream, afterUpstream)] : [];
  const start = checks[0]
    ? { rules: [{ if: onDefaultBranch }], needs: [{ job: checks[0].id, artifacts: false }] }
    : afterUpstream;
  const shared = { resource_group: ciEnvironment(stage, plan.name) };
  const environment = { name: ciEnvironment(stage, 'release') };
  const apply = `${dailyFlag}\nlockkeeper apply ${target(stage, plan)} --wait "$@"`;
  if (!stage.isProtected)
    return [
      ...checks,
      job(lastJob(stage), [], { ...start, ...shared, environment, script: [...installTools(stage), apply] }),
    ];
  const first = jobId('plan', stage, plan);
  // An optional job would not hold back the environment that follows.
  const isOptional = !releases.some(({ after }) => after?.environment === stage.environment);
  return [
    ...checks,
    job(first, [`Plans ${stage.environment}. The plan is in this job's log.`], {
      ...start,
      ...shared,
      ...planning(stage, apply),
    }),
    job(lastJob(stage), ['Starting this job approves exactly that plan, and applies it.'], {
      rules: [
        { if: onPush, when: 'manual', allow_failure: isOptional },
        { if: onSchedule, when: 'manual', allow_failure: true },
      ],
      needs: [first],
      ...shared,
      environment,
      script: [...installTools(stage), approve(target(stage, plan))],
    }),
  ];
}

/** They have no resource group, so that they need not wait for a release that waits for its checks. */
function rollbackJobs(stage: Stage, plan: StagePlan): Entry[] {
  const id = jobId('rollback', stage, plan);
  const rules = [{ if: onPush, when: 'manual', allow_failure: true }];
  const environment = { name: ciEnvironment(stage, 'release') };
  const planFlag = stage.plans.length > 1 || plan.path !== defaultPlanPath ? ` --plan ${plan.name}` : '';
  const command = `lockkeeper tools dispatch "rollback${planFlag} \${${rollbackFlags}:-}" --env ${stage.environment}`;
  const comment = [
    `Returns ${stage.environment} to its previous release. Set ${rollbackFlags} for flags such as --to.`,
  ];
  const start = { rules, needs: [] };
  if (!stage.isProtected)
    return [job(id, comment, { ...start, environment, script: [...installTools(stage), command] })];
  return [
    job(id, comment, { ...start, ...planning(stage, command) }),
    job(jobId('approve-rollback', stage, plan), ['Starting this job approves exactly that rollback, and applies it.'], {
      rules,
      needs: [id],
      environment,
      script: [...installTools(stage), approve(target(stage, plan))],
    }),
  ];
}

/** They have no resource group, because `cancel` must not wait for its run. */
function commandJobs(stage: Stage, { previews, releases }: Pipeline): Entry[] {
  const id = jobId('run', stage);
  const isAmong = (stages: readonly Stage[]): boolean => stages.some((one) => one.environment === stage.environment);
  const conditions = [...(isAmong(previews) ? [onMergeRequest] : []), ...(isAmong(releases) ? [onDefaultBranch] : [])];
  const rules = conditions.map((condition) => ({ if: condition, when: 'manual', allow_failure: true }));
  const comment = [`Runs the command in the job variable ${commandVariable}, such as "resource recreate migrate".`];
  // The leading space keeps the text from being read as a flag.
  const command = `lockkeeper tools dispatch " \${${commandVariable}:-}" --env ${stage.environment}`;
  const name = ciEnvironment(stage, isAmong(releases) ? 'release' : 'command');
  const environment = { name, action: 'prepare' };
  if (!stage.isProtected)
    return [
      job(id, comment, { rules, needs: [], environment, script: [...installTools(stage), `${command} --comment`] }),
    ];
  return [
    job(id, comment, { rules, needs: [], ...planning(stage, `${command} --reviewed`), environment }),
    job(jobId('approve-run', stage), ["Starting this job approves exactly that command's plan, and applies it."], {
      rules,
      needs: [id],
      environment: { name },
      script: [...installTools(stage), approve(`--env ${stage.environment}`)],
    }),
  ];
}

function scheduledJob(verb: string, stage: Stage, comment: string, commands: readonly string[]): Entry {
  return job(jobId(verb, stage), [comment], {
    rules: [{ if: onSchedule }],
    needs: [],
    environment: { name: ciEnvironment(stage, 'schedule'), action: 'prepare' },
    script: [...installTools(stage), ...runAll(commands.map((one) => `lockkeeper ${one} --env ${stage.environment}`))],
  });
}

function text(pipeline: Pipeline, source: string, stageName: string): string {
  const { previews, releases } = pipeline;
  const expiry = 'Removes idle previews, and those whose stop job never ran.';
  const drift = ['drift --all-plans --fail-on-drift --text', 'env clean-up'];
  const entries = [
    template(source, stageName),
    ...previews.flatMap((stage) => previewJobs(stage, releases)),
    ...releases.flatMap((stage) => stage.plans.flatMap((plan) => releaseJobs(stage, plan, pipeline))),
    ...releases.flatMap((stage) => stage.plans.flatMap((plan) => rollbackJobs(stage, plan))),
    ...previews.map((stage) => scheduledJob('clean-up', stage, expiry, ['env clean-up --comment'])),
    ...releases.map((stage) => scheduledJob('drift', stage, 'Fails if it finds drift.', drift)),
    ...environmentsOf(pipeline).flatMap((stage) => commandJobs(stage, pipeline)),
  ];
  // The jobs do not name their variables, so the list shows when the plan has come to need another.
  const needed = secretGroups(pipeline).map(({ environment, secrets }) => `#   ${environment}: ${secrets.join(', ')}`);
  const rows = [...header('`lockkeeper init --ci gitlab`'), '# CI/CD variables, by environment scope:', ...needed];
  return script([...rows, ...entries.flatMap((entry) => ['', ...entryRows(entry)])]);
}

function secretGroups({ previews, releases }: Pipeline): SecretGroup[] {
  const stages = Map.groupBy([...previews, ...releases], (stage) => ciEnvironment(stage, '*'));
  return [...stages].map(([environment, group]) => {
    const isPreview = group.some((stage) => previews.includes(stage));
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
}

function otherSteps({ previews, releases, defaultBranch }: Pipeline): string[] {
  const approved = releases.filter(({ isProtected }) => isProtected).map((stage) => ciEnvironment(stage, 'release'));
  const protect =
    `Protect the branch ${defaultBranch}. Whoever may merge to it can approve, unless you also protect ` +
    `the environment ${approved.join(' and ')}.`;
  return [
    ...(previews.length > 0
      ? [
          `For ${token}, give a service account the Reporter role and a token with the api scope. A project access token also works, but needs Premium on GitLab.com. Never use a person's token: every merge request can read it.`,
        ]
      : []),
    ...(releases.some(({ checks }) => checks.length > 0)
      ? [`For \`wait_for\`, releases need ${token} with the read_api scope. Put the awaited jobs in an earlier stage.`]
      : []),
    ...releases
      .filter((stage) => soakBefore(stage, releases) > maxDelayMs)
      .map(
        ({ environment }) =>
          `GitLab cannot delay a job for the soak of ${environment}. Afterwards, start its job by hand or wait for the daily schedule.`,
      ),
    ...(approved.length > 0 ? [protect] : []),
    `Under Build > Pipeline schedules, add a daily schedule for ${defaultBranch}.`,
  ];
}

/** @param stage the pipeline stage that gets the jobs. */
export const gitlab = (stage: string): Host => ({
  path: gitlabPath,
  sourceKey: 'package',
  secretsStep:
    'Under Settings > CI/CD > Variables, add these variables, masked and not expanded, for each environment scope:',
  text: (pipeline, source) => text(pipeline, source, stage),
  secretGroups,
  otherSteps,
});
